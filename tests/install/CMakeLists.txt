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

add_test(NAME install.configure COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/configure_test.py)
set_tests_properties(install.configure PROPERTIES LABELS install TIMEOUT 900)

add_test(NAME install.deploy
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/deploy_test.py $<TARGET_FILE:braid>)
set_tests_properties(install.deploy PROPERTIES LABELS install TIMEOUT 300)

if(TARGET braid-sql AND EXISTS ${cedar_library} AND EXISTS ${PROJECT_SOURCE_DIR}/studio/node_modules)
  add_test(NAME install.licenses COMMAND Python3::Interpreter
    ${CMAKE_CURRENT_SOURCE_DIR}/licenses_test.py ${PROJECT_BINARY_DIR} $<TARGET_FILE:braid>)
  set_tests_properties(install.licenses PROPERTIES LABELS "install;slow;extended" TIMEOUT 900
    RESOURCE_LOCK build_tree SKIP_RETURN_CODE 77)
endif()

if(TARGET braid-sql AND CMAKE_INSTALL_LIBDIR STREQUAL lib)
  add_test(NAME install.packaging COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_packaging.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(install.packaging PROPERTIES LABELS "install;slow;extended" TIMEOUT 900
    RESOURCE_LOCK build_tree SKIP_RETURN_CODE 77)
endif()
