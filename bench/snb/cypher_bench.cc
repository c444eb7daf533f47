// SPDX-License-Identifier: Apache-2.0
// Times the first and the warm runs of one query, for compare.py.
#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include <fmt/core.h>

#include "base/env/env.h"
#include "base/value/value_text.h"
#include "braid/graph.h"

namespace braid {
namespace {

double now_ms() { return static_cast<double>(env::real_env().clock.steady_ns()) / 1e6; }

Status measure(const char* path, double warm_ms, std::uint32_t threads, const char* text) {
  BRAID_ASSIGN(const Graph graph, Graph::open(path, {.read_only = true}));
  QueryOptions options;
  options.threads = threads;
  const double start = now_ms();
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  BRAID_ASSIGN(const PreparedStatement statement, snapshot.prepare(text, Language::kCypher));
  BRAID_ASSIGN(const QueryResult first, snapshot.query(statement, {}, options));
  const double first_ms = now_ms() - start;
  std::vector<double> times;
  const double end = now_ms() + warm_ms;
  while (times.empty() || now_ms() < end) {
    const double began = now_ms();
    BRAID_ASSIGN(const QueryResult again, snapshot.query(statement, {}, options));
    times.push_back(now_ms() - began);
    if (again.rows != first.rows) return Error(ErrorCode::internal, "two runs differ");
  }
  std::sort(times.begin(), times.end());
  std::string rows;
  columnar::append_json(rows, Value::List(first.rows.begin(), first.rows.end()));
  fmt::print("{{\"first_ms\":{},\"warm_ms\":{},\"rows\":{}}}\n", first_ms, times[times.size() / 2],
             rows);
  return Unit{};
}

}  // namespace
}  // namespace braid

int main(int argc, char** argv) {
  if (argc != 5) {
    fmt::print(stderr, "usage: cypher_bench GRAPH WARM_MS THREADS QUERY\n");
    return 2;
  }
  const auto threads = static_cast<std::uint32_t>(std::strtoul(argv[3], nullptr, 10));
  const braid::Status done =
      braid::measure(argv[1], std::strtod(argv[2], nullptr), threads, argv[4]);
  if (!done) fmt::print(stderr, "{}\n", to_string(done.error()));
  return done ? 0 : 1;
}
