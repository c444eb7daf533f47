# SPDX-License-Identifier: Apache-2.0
# GoogleTest programs, Python tests and their ctest entries.
if(BRAID_TESTS)
  add_library(braid_test_main OBJECT ${PROJECT_SOURCE_DIR}/tests/support/test_main.cc)
  target_link_libraries(braid_test_main PUBLIC braid_options GTest::gmock fmt::fmt)

  file(GLOB simulators CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/sim_*.cc)
  braid_group_sources(simulators simulators)
  add_library(braid_simulators STATIC ${simulators})
  target_include_directories(braid_simulators PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
  target_compile_options(braid_simulators PRIVATE $<$<CONFIG:Release>:-O2>)
  target_link_libraries(braid_simulators PUBLIC braid_log PRIVATE fmt::fmt)

  # braid_FOLDER_support: the code in tests/support/FOLDER, which needs LAYER.
  function(braid_test_support folder layer)
    file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/${folder}/*.cc)
    braid_group_sources(${folder}_support sources)
    add_library(braid_${folder}_support STATIC EXCLUDE_FROM_ALL ${sources})
    target_include_directories(braid_${folder}_support PUBLIC ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
    target_compile_options(braid_${folder}_support PRIVATE $<$<CONFIG:Release>:-O1>)
    target_link_libraries(braid_${folder}_support PUBLIC braid_${layer} PRIVATE fmt::fmt)
  endfunction()
  braid_test_support(arrow columns)
  braid_test_support(ir gq)
endif()

# braid_test(NAME [SOURCES …] [LAYERS …] [LIBS …] [LABELS …] [ENVIRONMENT …] [TIMEOUT s]
#            [ALONE] [OPTIMISED] [JOIN group])
#
# Builds a suite from SOURCES (default: every .cc file of the folder). Each file x_test.cc becomes
# the ctest entry NAME.x. An entry has LABELS, the names of its group and folder, and the label
# `threads` if x ends in "threads".
#
# With BRAID_JOINED, the suites of a group of tests/ share the program GROUP_tests, and JOIN puts a
# suite into the program of another group. Otherwise, and with ALONE, the program is NAME_test. A
# suite that replaces a system function needs ALONE. The variable `test_program` receives the name.
#
# Test code is compiled without optimisation, to save compile time. OPTIMISED compiles it
# with -O2, for a suite that is ALONE and computes much itself.
function(braid_test name)
  cmake_parse_arguments(arg "ALONE;OPTIMISED" "JOIN;TIMEOUT" "SOURCES;LAYERS;LIBS;LABELS;ENVIRONMENT" ${ARGN})
  if(NOT arg_SOURCES)
    file(GLOB arg_SOURCES CONFIGURE_DEPENDS *.cc)
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 900)
  endif()
  list(TRANSFORM arg_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  set(tests ${arg_SOURCES})
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")

  set(program ${name}_test)
  if(BRAID_JOINED AND NOT arg_ALONE)
    if(NOT arg_JOIN)
      braid_group_of(${CMAKE_CURRENT_SOURCE_DIR} arg_JOIN)
    endif()
    set(program ${arg_JOIN}_tests)
  endif()
  set(test_program ${program} PARENT_SCOPE)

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
    add_test(NAME ${entry} COMMAND ${program} --file=${path})
    set_tests_properties(${entry} PROPERTIES LABELS "${labels}" TIMEOUT ${arg_TIMEOUT})
    set_property(TEST ${entry} PROPERTY ENVIRONMENT BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR} ${arg_ENVIRONMENT})
  endforeach()

  if(NOT TARGET ${program})
    add_executable(${program})
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
    target_link_libraries(${program} PRIVATE braid_test_main braid_simulators)
    if(arg_OPTIMISED)
      target_compile_options(${program} PRIVATE $<$<CONFIG:Release>:-O2>)
    else()
      target_compile_options(${program} PRIVATE -O0)
    endif()
    braid_use_precompiled_header(${program} TEST LAYERS log ${arg_LAYERS})  # the simulators need `log`
    set_property(GLOBAL APPEND PROPERTY BRAID_TEST_PROGRAMS ${program})
  endif()
  set_property(TARGET ${program} APPEND PROPERTY BRAID_SOURCES ${arg_SOURCES})
  list(TRANSFORM arg_LAYERS PREPEND braid_)
  target_link_libraries(${program} PRIVATE ${arg_LAYERS} ${arg_LIBS})
endfunction()

# braid_compile_tests(): divides the sources of each test program into units. Call it once, after
# the last suite.
function(braid_compile_tests)
  get_property(programs GLOBAL PROPERTY BRAID_TEST_PROGRAMS)
  foreach(program IN LISTS programs)
    get_target_property(tests ${program} BRAID_SOURCES)
    set(helpers ${tests})
    list(FILTER tests INCLUDE REGEX "_test\\.cc$")
    list(FILTER helpers EXCLUDE REGEX "_test\\.cc$")
    braid_group_tests(units/${program} tests)
    braid_group_sources(units/${program}_helpers helpers)
    target_sources(${program} PRIVATE ${tests} ${helpers})
    if(BRAID_UNITY)
      # The command that joins the files belongs to this directory, and the program may not.
      add_custom_target(${program}_units DEPENDS ${tests})
      add_dependencies(${program} ${program}_units)
    endif()
  endforeach()
endfunction()

# braid_python_test(ENTRY SCRIPT [ARGS …] [LABELS …] [ENVIRONMENT …] [IMPORTS …] [TIMEOUT s]
#                   [INTERPRETER program] [PACKAGE] [MAY_SKIP] [NO_BINARY])
#
# Adds a ctest entry that runs SCRIPT with $BRAID_SOURCE_DIR and $BRAID_BINARY.
#   IMPORTS    the folders of $PYTHONPATH, relative to tests/
#   PACKAGE    the script can import the package braid, if this build has it
#   MAY_SKIP   exit status 77 means that the test was skipped
#   NO_BINARY  no $BRAID_BINARY, so tools/test need not build the program
#   LABELS     default: `process`, or none with NO_BINARY
function(braid_python_test entry script)
  cmake_parse_arguments(arg "PACKAGE;MAY_SKIP;NO_BINARY" "TIMEOUT;INTERPRETER"
    "ARGS;LABELS;ENVIRONMENT;IMPORTS" ${ARGN})
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "${entry}: unknown arguments: ${arg_UNPARSED_ARGUMENTS}")
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 900)
  endif()
  if(arg_PACKAGE AND TARGET braid_python)
    set(arg_INTERPRETER ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python)
  elseif(NOT arg_INTERPRETER)
    set(arg_INTERPRETER Python3::Interpreter)
  endif()
  if(NOT arg_NO_BINARY)
    list(PREPEND arg_ENVIRONMENT BRAID_BINARY=$<TARGET_FILE:braid>)
    if(NOT arg_LABELS)
      set(arg_LABELS process)
    endif()
  endif()
  if(arg_IMPORTS)
    list(TRANSFORM arg_IMPORTS PREPEND ${PROJECT_SOURCE_DIR}/tests/ REGEX "^[^/]")
    list(JOIN arg_IMPORTS ":" path)
    list(APPEND arg_ENVIRONMENT PYTHONPATH=${path})
  endif()
  cmake_path(ABSOLUTE_PATH script)
  add_test(NAME ${entry} COMMAND ${arg_INTERPRETER} ${script} ${arg_ARGS})
  set_property(TEST ${entry} PROPERTY LABELS ${arg_LABELS})
  set_property(TEST ${entry} PROPERTY TIMEOUT ${arg_TIMEOUT})
  set_property(TEST ${entry} PROPERTY ENVIRONMENT
    BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR} PYTHONDONTWRITEBYTECODE=1 ${arg_ENVIRONMENT})
  if(arg_MAY_SKIP)
    set_property(TEST ${entry} PROPERTY SKIP_RETURN_CODE 77)
  endif()
endfunction()

# braid_python_tests(NAME [x…] [options of braid_python_test])
#
# Each script x_test.py (default: all of the folder) becomes the ctest entry NAME.x.
function(braid_python_tests name)
  set(options ${ARGN})
  set(stems)
  while(options MATCHES "^[a-z]")
    list(POP_FRONT options stem)
    list(APPEND stems ${stem})
  endwhile()
  if(NOT stems)
    file(GLOB stems CONFIGURE_DEPENDS *_test.py)
    list(TRANSFORM stems REPLACE ".*/(.*)_test\\.py$" "\\1")
  endif()
  foreach(stem IN LISTS stems)
    braid_python_test(${name}.${stem} ${stem}_test.py ${options})
  endforeach()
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
  braid_group_of(${folder} group)
  set_property(DIRECTORY ${folder} PROPERTY LABELS ${group})
endfunction()
