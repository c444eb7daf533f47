# SPDX-License-Identifier: Apache-2.0
# Each folder here, or in a group here, with a CMakeLists.txt is one suite. No test file may lie about unbuilt:
# configuration fails when a *_test.cc of src/, or any .cc of tests/, belongs to no target.

file(GLOB suites CONFIGURE_DEPENDS */CMakeLists.txt */*/CMakeLists.txt)
list(FILTER suites EXCLUDE REGEX "/tests/install/[^/]+/CMakeLists.txt$")  # projects of their own
foreach(suite IN LISTS suites)
  cmake_path(GET suite PARENT_PATH folder)
  add_subdirectory(${folder})
  braid_label_group(${folder})
endforeach()

# Appends to `out` the absolute path of every source of every target below `directory`.
function(braid_collect_sources directory out)
  set(found)
  get_property(targets DIRECTORY ${directory} PROPERTY BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(sources ${target} SOURCES)
    get_target_property(source_dir ${target} SOURCE_DIR)
    foreach(source IN LISTS sources)
      get_filename_component(absolute "${source}" ABSOLUTE BASE_DIR ${source_dir})
      list(APPEND found ${absolute})
    endforeach()
  endforeach()
  get_property(children DIRECTORY ${directory} PROPERTY SUBDIRECTORIES)
  foreach(child IN LISTS children)
    braid_collect_sources(${child} below)
    list(APPEND found ${below})
  endforeach()
  set(${out} "${found}" PARENT_SCOPE)
endfunction()

function(braid_require_registered)
  braid_collect_sources(${PROJECT_SOURCE_DIR} registered)
  get_property(grouped GLOBAL PROPERTY BRAID_GROUPED_SOURCES)
  list(APPEND registered ${grouped})
  file(GLOB_RECURSE expected CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/src/*_test.cc ${PROJECT_SOURCE_DIR}/tests/*.cc)
  list(FILTER expected EXCLUDE REGEX "/tests/compile_fail/")  # registered by their own folder, never built
  set(lost)
  foreach(file IN LISTS expected)
    if(NOT file IN_LIST registered)
      string(REPLACE "${PROJECT_SOURCE_DIR}/" "" file ${file})
      list(APPEND lost ${file})
    endif()
  endforeach()
  if(lost)
    list(JOIN lost "\n  " lines)
    message(FATAL_ERROR "test files that no target builds:\n  ${lines}")
  endif()
endfunction()
# After everything else, also bench/, has been configured.
cmake_language(DEFER DIRECTORY ${PROJECT_SOURCE_DIR} CALL braid_require_registered)
