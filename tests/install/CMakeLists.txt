# SPDX-License-Identifier: Apache-2.0
# Built by its own project; named here so that it counts as registered.
add_library(install_consumer OBJECT EXCLUDE_FROM_ALL consumer/consumer.cc)
target_link_libraries(install_consumer PRIVATE braid_engine)

# Installs Braid into a scratch folder and builds a program against it, by both ways.
if(BRAID_SANITIZE OR BRAID_COVERAGE)
  return()
endif()
add_test(NAME install.consumer
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/build_consumer.sh ${PROJECT_BINARY_DIR}
          ${CMAKE_CURRENT_BINARY_DIR}/scratch ${CMAKE_CXX_COMPILER} ${BRAID_DUCKDB_FOUND})
set_tests_properties(install.consumer PROPERTIES LABELS "install;extended" TIMEOUT 900 RESOURCE_LOCK build_tree)

braid_python_tests(install configure LABELS install NO_BINARY)
braid_python_tests(install deploy ARGS $<TARGET_FILE:braid> LABELS install TIMEOUT 300
  NO_BINARY)

if(TARGET braid_python)
  braid_python_test(install.serve check_serve.py ARGS ${PROJECT_SOURCE_DIR}/tests/server/bolt
    LABELS install python bolt extended PACKAGE MAY_SKIP)
endif()

if(TARGET braid-sql AND EXISTS ${cedar_library} AND EXISTS ${PROJECT_SOURCE_DIR}/studio/node_modules)
  braid_python_tests(install licenses ARGS ${PROJECT_BINARY_DIR} $<TARGET_FILE:braid>
    LABELS install slow extended MAY_SKIP NO_BINARY)
  set_tests_properties(install.licenses PROPERTIES RESOURCE_LOCK build_tree)
endif()

if(TARGET braid-sql AND CMAKE_INSTALL_LIBDIR STREQUAL lib)
  add_test(NAME install.packaging COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_packaging.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(install.packaging PROPERTIES LABELS "install;slow;extended" TIMEOUT 900
    RESOURCE_LOCK build_tree SKIP_RETURN_CODE 77)
endif()
