# SPDX-License-Identifier: Apache-2.0
if(TARGET braid AND TARGET braid-ros2)
  add_test(NAME ros2.bridge COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/bridge_test.py)
  set_tests_properties(ros2.bridge PROPERTIES LABELS "process;ros2" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_ROS2=$<TARGET_FILE:braid-ros2>;PYTHONDONTWRITEBYTECODE=1")
endif()
