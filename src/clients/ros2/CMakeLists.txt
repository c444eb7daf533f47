# SPDX-License-Identifier: Apache-2.0
pkg_check_modules(cyclonedds QUIET IMPORTED_TARGET CycloneDDS>=0.10)
if(NOT cyclonedds_FOUND)
  message(STATUS "braid-ros2 is not built: it needs the shared library of Cyclone DDS")
  file(GLOB tests *_test.cc)
  add_custom_target(braid_ros2_unbuilt SOURCES ${tests})
  return()
endif()
find_package(CLI11 REQUIRED)
braid_layer(ros2 ALONE DEPS util env value config http identity json LIBS fmt::fmt PkgConfig::cyclonedds)

add_executable(braid-ros2 main.cc)
target_include_directories(braid-ros2 PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(braid-ros2 PRIVATE braid_ros2 CLI11::CLI11)
