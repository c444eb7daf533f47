# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 3.25)
project(parent LANGUAGES CXX)
enable_testing()
include(FetchContent)
FetchContent_Declare(braid GIT_REPOSITORY "${BRAID_URL}" GIT_TAG origin/HEAD)
FetchContent_MakeAvailable(braid)
add_executable(consumer ../consumer/consumer.cc)
target_link_libraries(consumer PRIVATE braid::braid)
