# SPDX-License-Identifier: Apache-2.0
# Unity builds (docs/decisions/0018-sources-are-compiled-in-groups.md). CMake's own UNITY_BUILD
# writes absolute paths, so that two clones could not share a compiler cache.

# Large groups shorten a whole build. Small ones shorten the build after an edit.
if(CMAKE_BUILD_TYPE STREQUAL Debug AND NOT BRAID_SANITIZE)
  set(BRAID_GROUP_FILES 12)
else()
  set(BRAID_GROUP_FILES 80)
endif()

# An optimised build joins the layers of each group of src/, and the suites of each group of tests/.
set(BRAID_JOINED OFF)
if(BRAID_UNITY AND NOT CMAKE_BUILD_TYPE STREQUAL Debug)
  set(BRAID_JOINED ON)
endif()

# braid_group_of(FOLDER OUT): sets OUT to the group of src/ or tests/ in which the folder lies.
function(braid_group_of folder out)
  file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${folder})
  string(REGEX MATCH "^[a-z]+/([a-z_]+)" path ${path})
  set(${out} ${CMAKE_MATCH_1} PARENT_SCOPE)
endfunction()

# braid_assign_groups(SIZE FILE…): sets `groups` to a list of numbers, and `group_<number>` to the
# files of each. The hash of its name decides a file's group. A new file therefore changes one group,
# except when the count of files passes a multiple of SIZE.
function(braid_assign_groups size)
  list(LENGTH ARGN count)
  math(EXPR count "(${count} + ${size} - 1) / ${size}")
  set(numbers)
  foreach(file IN LISTS ARGN)
    cmake_path(GET file FILENAME name)
    string(MD5 hash ${name})
    string(SUBSTRING ${hash} 0 7 hash)
    math(EXPR number "0x${hash} % ${count}")
    list(APPEND numbers ${number})
    list(APPEND files_${number} ${file})
    set(group_${number} ${files_${number}} PARENT_SCOPE)
  endforeach()
  list(REMOVE_DUPLICATES numbers)
  set(groups ${numbers} PARENT_SCOPE)
  set_property(GLOBAL APPEND PROPERTY BRAID_GROUPED_SOURCES ${ARGN})
endfunction()

# braid_group_sources(NAME LIST): replaces the absolute paths in LIST by files that include them.
function(braid_group_sources name list)
  if(NOT BRAID_UNITY)
    return()
  endif()
  braid_assign_groups(${BRAID_GROUP_FILES} ${${list}})
  set(units)
  foreach(number IN LISTS groups)
    set(text "")
    foreach(source IN LISTS group_${number})
      file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${source})
      string(REGEX MATCH "/(.*)" path ${path})  # src/ and tests/ are include directories
      string(APPEND text "#include \"${CMAKE_MATCH_1}\"\n")
    endforeach()
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${name}_${number}.cc)
    file(CONFIGURE OUTPUT ${unit} CONTENT "${text}")
    list(APPEND units ${unit})
  endforeach()
  set(${list} ${units} PARENT_SCOPE)
endfunction()

# braid_group_tests(NAME LIST): the same for *_test.cc files, which join_tests.cmake keeps in separate
# namespaces.
function(braid_group_tests name list)
  if(NOT BRAID_UNITY)
    return()
  endif()
  braid_assign_groups(${BRAID_GROUP_FILES} ${${list}})
  set(script ${PROJECT_SOURCE_DIR}/cmake/join_tests.cmake)
  set(units)
  foreach(number IN LISTS groups)
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${name}_tests_${number}.cc)
    add_custom_command(OUTPUT ${unit} DEPENDS ${script} ${group_${number}} VERBATIM
      COMMAND ${CMAKE_COMMAND} "-DSOURCES=${group_${number}}" -DOUTPUT=${unit}
              -DBUILD_DIR=${CMAKE_BINARY_DIR} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -P ${script})
    list(APPEND units ${unit})
  endforeach()
  set(${list} ${units} PARENT_SCOPE)
endfunction()
