# SPDX-License-Identifier: Apache-2.0
add_executable(braid_bench main.cc adjacency.cc churn.cc commit.cc query.cc query_data.cc raw_log.cc
  statistics.cc)
target_include_directories(braid_bench PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/bench)
target_link_libraries(braid_bench PRIVATE braid_engine braid_index fmt::fmt)
braid_program(braid_bench)
braid_lay_out(braid_bench sh -ec
  "braid_bench commit --only-clients 1 --repetitions 5 \
  && braid_bench commit --only-clients 32 --repetitions 1 \
  && braid_bench commit --only-clients 32 --branches 32 --repetitions 1")
