// SPDX-License-Identifier: Apache-2.0
// search_bench text|vectors|commits DIRECTORY ROWS
#include <cstdlib>
#include <filesystem>
#include <map>

#include <fmt/format.h>

#include "measure.h"

namespace braid::bench {

Result<Graph> indexed_graph(const std::string& directory, const char* schema, std::string rows) {
  OpenOptions open;
  open.background_projections = false;
  BRAID_ASSIGN(Graph graph, Graph::init(directory + "/graph", schema, {}, open));
  const auto build = [&]() -> Status {
    BRAID_TRY(graph.load({LoadSource::from_text("rows", std::move(rows))}));
    BRAID_TRY(graph.optimize({.compact_all = true}));
    return Unit{};
  };
  Status built = Unit{};
  fmt::print("Braid: load, compaction and index {:.1f} s\n", seconds_of([&] { built = build(); }));
  BRAID_TRY(built);
  return graph;
}

}  // namespace braid::bench

int main(int argc, char** argv) {
  const std::map<std::string, decltype(&braid::bench::bench_text)> benchmarks = {
      {"text", braid::bench::bench_text},
      {"vectors", braid::bench::bench_vectors},
      {"commits", braid::bench::bench_indexed_commits}};
  const std::size_t rows = argc == 4 ? std::strtoull(argv[3], nullptr, 10) : 0;
  std::error_code failure;
  if (rows < 100 || !benchmarks.contains(argv[1]) ||
      !std::filesystem::create_directory(argv[2], failure)) {
    fmt::print(stderr, "usage: search_bench text|vectors|commits NEW_DIRECTORY ROWS\n");
    return 2;
  }
  const braid::Status status = benchmarks.at(argv[1])(argv[2], rows);
  if (!status) fmt::print(stderr, "search_bench: {}\n", braid::to_string(status.error()));
  return status ? 0 : 1;
}
