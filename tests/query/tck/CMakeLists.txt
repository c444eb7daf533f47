# SPDX-License-Identifier: Apache-2.0
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(tck_driver driver.cc)
target_compile_options(tck_driver PRIVATE -O0)
target_include_directories(tck_driver PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(tck_driver PRIVATE braid_engine nlohmann_json::nlohmann_json fmt::fmt)

add_test(NAME tck.conformance COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/run.py)
foreach(name IN ITEMS language later_syntax runner)
  add_test(NAME tck.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
endforeach()
set_tests_properties(tck.conformance tck.language tck.later_syntax tck.runner PROPERTIES
  LABELS "process;tck" TIMEOUT 1800 SKIP_RETURN_CODE 77
  ENVIRONMENT "BRAID_TCK_DRIVER=$<TARGET_FILE:tck_driver>;PYTHONDONTWRITEBYTECODE=1")
braid_label_tests(tck slow conformance)
if(BRAID_SANITIZE)
  add_test(NAME tck.sample COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/run.py --every 5)
  set_tests_properties(tck.sample PROPERTIES LABELS "process;tck;sanitize" TIMEOUT 1800 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_TCK_DRIVER=$<TARGET_FILE:tck_driver>;PYTHONDONTWRITEBYTECODE=1")
endif()
