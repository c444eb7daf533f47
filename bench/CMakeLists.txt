# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(braid_bench ${sources})
target_include_directories(braid_bench PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/bench)
braid_link_layers(braid_bench engine policy)
target_link_libraries(braid_bench PRIVATE fmt::fmt)

# Built on request, because it compiles hnswlib for this processor and links SQLite.
find_package(SQLite3 QUIET)
if(SQLite3_FOUND)
  add_executable(search_bench EXCLUDE_FROM_ALL search/main.cc search/text.cc search/vectors.cc)
  set_source_files_properties(search/vectors.cc PROPERTIES COMPILE_OPTIONS -march=native)
  braid_link_layers(search_bench engine)
  target_link_libraries(search_bench PRIVATE SQLite::SQLite3 fmt::fmt)
endif()

add_executable(replay_bench replay/replay.cc)
target_link_libraries(replay_bench PRIVATE braid_options)
