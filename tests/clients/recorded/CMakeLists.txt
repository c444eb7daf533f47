# SPDX-License-Identifier: Apache-2.0
# Compares each interface with its transcripts; see README.md.
if(NOT TARGET braid OR NOT TARGET braid-sql)  # the transcripts include SQL and Parquet
  return()
endif()
set(environment BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>)
set(can_load_c OFF)
if(TARGET braid_c AND NOT BRAID_SANITIZE AND NOT BRAID_COVERAGE)  # Python is not instrumented
  set(can_load_c ON)
  list(APPEND environment BRAID_C_LIBRARY=$<TARGET_FILE:braid_c>)
endif()
set(options LABELS process recorded PACKAGE MAY_SKIP ENVIRONMENT ${environment})

file(GLOB transcripts CONFIGURE_DEPENDS records/cli/*.txt)
foreach(transcript IN LISTS transcripts)
  cmake_path(GET transcript STEM area)
  braid_python_test(recorded.cli_${area} cli_test.py ARGS Cli.test_${area} ${options})
endforeach()
braid_python_tests(recorded http mcp listings keys ${options})
if(can_load_c)
  braid_python_tests(recorded c ${options})
endif()
if(TARGET braid_python)
  braid_python_tests(recorded python procedures ${options})
  braid_python_test(recorded.frames python_test.py ARGS Frames ${options})
endif()
braid_label_tests(recorded engine)
braid_label_tests(recorded server http mcp listings keys)
