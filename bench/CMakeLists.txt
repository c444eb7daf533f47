# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(braid_bench ${sources})
target_include_directories(braid_bench PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/bench)
target_link_libraries(braid_bench PRIVATE braid_engine braid_index fmt::fmt)
braid_program(braid_bench)
