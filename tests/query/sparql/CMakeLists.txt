# SPDX-License-Identifier: Apache-2.0
if(TARGET braid)
  # Debian installs rdflib for the system's interpreter, which may not be the first on the PATH.
  find_program(BRAID_SYSTEM_PYTHON python3 HINTS /usr/bin)
  braid_python_tests(sparql w3c LABELS process sparql MAY_SKIP
    INTERPRETER ${BRAID_SYSTEM_PYTHON})
  braid_python_tests(sparql language LABELS process sparql MAY_SKIP)
endif()
