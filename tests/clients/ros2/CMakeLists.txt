# SPDX-License-Identifier: Apache-2.0
if(TARGET braid AND TARGET braid-ros2)
  braid_python_tests(ros2 bridge LABELS process ros2 MAY_SKIP
    ENVIRONMENT BRAID_ROS2=$<TARGET_FILE:braid-ros2>)
endif()
