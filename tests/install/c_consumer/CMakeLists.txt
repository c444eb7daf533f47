# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 3.25)
project(c_consumer LANGUAGES C)
find_package(braid REQUIRED COMPONENTS c)
add_executable(c_consumer consumer.c)
target_link_libraries(c_consumer PRIVATE braid::c)
