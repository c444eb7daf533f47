# SPDX-License-Identifier: Apache-2.0
# The examples of the manual.
if(NOT TARGET braid)
  return()
endif()
set(environment BRAID_BINARY=$<TARGET_FILE:braid> BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR} CXX=${CMAKE_CXX_COMPILER}
  PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients/cli:${PROJECT_BINARY_DIR}/python PYTHONDONTWRITEBYTECODE=1)
if(TARGET braid-sql)
  list(APPEND environment BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>)
endif()

function(braid_docs_test name)
  add_test(NAME docs.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py -v ${ARGN})
  set_tests_properties(docs.${name} PROPERTIES LABELS "process;docs" TIMEOUT 900 ENVIRONMENT "${environment}")
endfunction()

braid_docs_test(cpp Cpp)
if(TARGET braid_python)
  # Naming the launcher makes tools/test build the module.
  list(APPEND environment BRAID_PYTHON=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python)
  braid_docs_test(python Python Recipes.test_python_calls)
endif()
braid_docs_test(shell Shell Skill Tutorial LanguagePages Recipes.test_commands)
