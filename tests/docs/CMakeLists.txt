# SPDX-License-Identifier: Apache-2.0
# The site, the generated reference and the examples of the manual.
braid_python_test(docs.site site_test.py LABELS docs NO_BINARY MAY_SKIP)
if(NOT TARGET braid)
  return()
endif()
set(environment CXX=${CMAKE_CXX_COMPILER})
if(TARGET braid-sql)
  list(APPEND environment BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>)
endif()

braid_python_test(docs.reference ${PROJECT_SOURCE_DIR}/tools/write_reference
  ARGS --check ${PROJECT_BINARY_DIR} LABELS process docs PACKAGE)

function(braid_docs_test name)
  braid_python_test(docs.${name} examples_test.py ARGS -v ${ARGN} LABELS process docs
    IMPORTS clients/cli ${PROJECT_BINARY_DIR}/python ENVIRONMENT ${environment})
endfunction()

braid_docs_test(cpp Cpp)
if(TARGET braid_python)
  # Naming the launcher makes tools/test build the module.
  list(APPEND environment BRAID_PYTHON=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python)
  braid_docs_test(python Python Recipes.test_python_calls)
endif()
braid_docs_test(shell Shell Skill Tutorial LanguagePages Recipes.test_commands)
