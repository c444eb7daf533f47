# SPDX-License-Identifier: Apache-2.0
# GoogleTest programs and their ctest entries.
if(BRAID_TESTS)
  add_library(braid_test_main OBJECT ${PROJECT_SOURCE_DIR}/tests/support/test_main.cc)
  target_link_libraries(braid_test_main PUBLIC braid_options GTest::gmock fmt::fmt)

  file(GLOB simulators CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/sim_*.cc)
  add_library(braid_simulators STATIC ${simulators})
  target_include_directories(braid_simulators PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
  target_compile_options(braid_simulators PRIVATE $<$<CONFIG:Release>:-O2>)
  target_link_libraries(braid_simulators PUBLIC braid_log PRIVATE fmt::fmt)

  # braid_FOLDER_support: the code in tests/support/FOLDER, which needs LAYER.
  function(braid_test_support folder layer)
    file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/${folder}/*.cc)
    add_library(braid_${folder}_support STATIC EXCLUDE_FROM_ALL ${sources})
    target_include_directories(braid_${folder}_support PUBLIC ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
    target_compile_options(braid_${folder}_support PRIVATE $<$<CONFIG:Release>:-O1>)
    target_link_libraries(braid_${folder}_support PUBLIC braid_${layer} PRIVATE fmt::fmt)
  endfunction()
  braid_test_support(arrow columns)
  braid_test_support(ir gq)
endif()

# braid_test(NAME [SOURCES …] [LAYERS …] [LIBS …] [LABELS …] [ENVIRONMENT …] [TIMEOUT s] [OPTIMISED])
#
# Builds the program NAME_test from SOURCES (default: every .cc file of the folder). Each file
# x_test.cc becomes the ctest entry NAME.x. An entry has LABELS, the names of its group and folder,
# and the label `threads` if x ends in "threads".
#
# Test code is compiled without optimisation, to save compile time. OPTIMISED compiles it
# like the layers, for a test that computes much itself.
function(braid_test name)
  cmake_parse_arguments(arg "OPTIMISED" "TIMEOUT" "SOURCES;LAYERS;LIBS;LABELS;ENVIRONMENT" ${ARGN})
  if(NOT arg_SOURCES)
    file(GLOB arg_SOURCES CONFIGURE_DEPENDS *.cc)
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 900)
  endif()
  list(TRANSFORM arg_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  set(tests ${arg_SOURCES})
  set(helpers ${arg_SOURCES})
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER helpers EXCLUDE REGEX "_test\\.cc$")

  file(RELATIVE_PATH folders ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  string(REPLACE "/" ";" folders ${folders})
  list(POP_FRONT folders)  # src or tests
  foreach(file IN LISTS tests)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${file})
    file(RELATIVE_PATH entry ${CMAKE_CURRENT_SOURCE_DIR} ${file})
    string(REGEX REPLACE "(.*)_test\\.cc$" "${name}.\\1" entry ${entry})
    set(labels ${arg_LABELS} ${folders})
    if(entry MATCHES "threads$")
      list(APPEND labels threads)
    endif()
    add_test(NAME ${entry} COMMAND ${name}_test --file=${path})
    set_tests_properties(${entry} PROPERTIES LABELS "${labels}" TIMEOUT ${arg_TIMEOUT})
    set_property(TEST ${entry} PROPERTY ENVIRONMENT BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR} ${arg_ENVIRONMENT})
  endforeach()

  braid_group_tests(${name} tests)
  braid_group_sources(${name}_helpers helpers)
  add_executable(${name}_test ${tests} ${helpers})
  target_include_directories(${name}_test PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
  target_compile_options(${name}_test PRIVATE -iquote${CMAKE_CURRENT_SOURCE_DIR})
  list(TRANSFORM arg_LAYERS PREPEND braid_)
  target_link_libraries(${name}_test PRIVATE braid_test_main braid_simulators ${arg_LAYERS} ${arg_LIBS})
  if(NOT arg_OPTIMISED)
    target_compile_options(${name}_test PRIVATE -O0)
  endif()
endfunction()

# braid_label_tests(NAME LABEL [x…]): adds LABEL to the entries NAME.x, or to all entries of NAME.
# `slow` replaces `layer`, because CI runs that label without optimisation.
function(braid_label_tests name label)
  if(NOT BRAID_TESTS)
    return()
  endif()
  list(TRANSFORM ARGN PREPEND ${name}. OUTPUT_VARIABLE entries)
  if(NOT entries)
    get_directory_property(entries TESTS)
    list(FILTER entries INCLUDE REGEX "^${name}\\.")
  endif()
  foreach(entry IN LISTS entries)
    get_test_property(${entry} LABELS labels)
    if(label STREQUAL slow)
      list(REMOVE_ITEM labels layer)
    endif()
    set_property(TEST ${entry} PROPERTY LABELS ${labels} ${label})
  endforeach()
endfunction()

# braid_label_group(FOLDER): labels its tests with the group that it lies in, for `tools/test --since`.
function(braid_label_group folder)
  file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${folder})
  string(REGEX MATCH "^[a-z]+/([a-z_]+)" path ${path})
  set_property(DIRECTORY ${folder} PROPERTY LABELS ${CMAKE_MATCH_1})
endfunction()
