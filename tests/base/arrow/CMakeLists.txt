# SPDX-License-Identifier: Apache-2.0
# Arrow as others read and write it: Apache's own JavaScript library, from npm (tools/setup).
add_executable(arrow_interop interop.cc)
target_link_libraries(arrow_interop PRIVATE braid_arrow_support)
find_program(NODE NAMES node nodejs)
if(NOT NODE)
  set(NODE node)  # then the test fails and says so
endif()
add_test(NAME arrow_interop
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/interop.mjs $<TARGET_FILE:arrow_interop>
          ${CMAKE_CURRENT_BINARY_DIR}/scratch)
set_tests_properties(arrow_interop PROPERTIES LABELS interop TIMEOUT 600)

braid_test(arrow JOIN storage SOURCES ipc_property_test.cc LAYERS columns LIBS braid_arrow_support LABELS unit)

add_test(NAME arrow_export
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/export.mjs $<TARGET_FILE:braid>
          ${CMAKE_CURRENT_BINARY_DIR}/export_scratch)
set_tests_properties(arrow_export PROPERTIES LABELS interop TIMEOUT 600)
