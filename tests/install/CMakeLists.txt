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
set_tests_properties(install.consumer PROPERTIES LABELS install TIMEOUT 300)
