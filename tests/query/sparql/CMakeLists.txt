# SPDX-License-Identifier: Apache-2.0
if(TARGET braid)
  # Debian installs rdflib for the system's interpreter, which may not be the first on the PATH.
  find_program(BRAID_SYSTEM_PYTHON python3 HINTS /usr/bin)
  add_test(NAME sparql.w3c COMMAND ${BRAID_SYSTEM_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/w3c_test.py)
  add_test(NAME sparql.language COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/language_test.py)
  set_tests_properties(sparql.w3c sparql.language PROPERTIES LABELS "process;sparql" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
endif()
