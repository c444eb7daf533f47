# SPDX-License-Identifier: Apache-2.0
add_executable(tck_driver driver.cc)
target_compile_options(tck_driver PRIVATE -O0)
target_include_directories(tck_driver PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(tck_driver PRIVATE braid_engine nlohmann_json::nlohmann_json fmt::fmt)

set(options TIMEOUT 1800 MAY_SKIP NO_BINARY ENVIRONMENT BRAID_TCK_DRIVER=$<TARGET_FILE:tck_driver>)
braid_python_test(tck.conformance run.py LABELS process tck slow ${options})
braid_python_tests(tck language later_syntax runner LABELS process tck ${options})
if(BRAID_SANITIZE)
  braid_python_test(tck.sample run.py ARGS --every 5 LABELS process tck sanitize ${options})
endif()
