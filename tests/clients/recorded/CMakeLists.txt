# SPDX-License-Identifier: Apache-2.0
# Compares each interface with its transcripts; see README.md. Exit status 77 means skipped.
if(NOT TARGET braid OR NOT TARGET braid-sql)  # the transcripts include SQL and Parquet
  return()
endif()
set(environment BRAID_BINARY=$<TARGET_FILE:braid> BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>
  PYTHONDONTWRITEBYTECODE=1)
set(can_load_c OFF)
if(TARGET braid_c AND NOT BRAID_SANITIZE AND NOT BRAID_COVERAGE)  # Python is not instrumented
  set(can_load_c ON)
  list(APPEND environment BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>)
endif()
set(python Python3::Interpreter)
if(TARGET braid_python)
  set(python ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python)
endif()

# Further arguments name the classes or tests of the script to run.
function(braid_recorded_test name script)
  add_test(NAME recorded.${name}
    COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py ${ARGN})
  set_tests_properties(recorded.${name} PROPERTIES LABELS "process;recorded" TIMEOUT 900
    SKIP_RETURN_CODE 77 ENVIRONMENT "${environment}")
endfunction()

file(GLOB transcripts CONFIGURE_DEPENDS records/cli/*.txt)
foreach(transcript IN LISTS transcripts)
  cmake_path(GET transcript STEM area)
  braid_recorded_test(cli_${area} cli Cli.test_${area})
endforeach()
foreach(name IN ITEMS http mcp listings keys)
  braid_recorded_test(${name} ${name})
endforeach()
if(can_load_c)
  braid_recorded_test(c c)
endif()
if(TARGET braid_python)
  braid_recorded_test(python python)
  braid_recorded_test(frames python Frames)
endif()
braid_label_tests(recorded engine)
braid_label_tests(recorded server http mcp listings keys)
