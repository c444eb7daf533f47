// SPDX-License-Identifier: Apache-2.0
#include "index.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "braid/graph.h"
#include "statistics.h"

namespace braid::bench {
namespace {

constexpr const char* kIndexedSchema =
    "node Item { slug: String @key  rank: I64 @index  name: String @index  code: I64 @unique }";
constexpr std::uint64_t kRowsPerLoad = 1'000'000;
constexpr std::uint64_t kWarmQueries = 200;
// A prime, so multiplying by it permutes the rows. Neighbours in an index lie far apart in the
// files.
constexpr std::uint64_t kScatter = 2'654'435'761;

struct IndexedQuery {
  const char* name;
  const char* condition;
  const char* tail;
  /// It returns this many consecutive ranks, starting at $n.
  std::int64_t rows;
};

constexpr std::array kIndexedQueries = {
    IndexedQuery{"equality", "i.rank = $n", "", 1}, IndexedQuery{"unique", "i.code = $n", "", 1},
    IndexedQuery{"range", "i.rank >= $n AND i.rank < $n + 10", "", 10},
    IndexedQuery{"prefix", "i.name STARTS WITH $prefix", "", 10},
    IndexedQuery{"ordered", "i.rank >= $n", "ORDER BY i.rank LIMIT 10", 10}};

Status make_indexed_graph(const std::string& path, std::uint64_t rows) {
  BRAID_ASSIGN(Graph graph, Graph::init(path, kIndexedSchema));
  for (std::uint64_t first = 0; first < rows; first += kRowsPerLoad) {
    std::string text;
    for (std::uint64_t i = first; i < std::min(rows, first + kRowsPerLoad); ++i) {
      text += fmt::format(
          R"({{"type":"Item","data":{{"slug":"{0:09}","rank":{1},"name":"{1:09}","code":{1}}}}})"
          "\n",
          i, i * kScatter % rows);
    }
    BRAID_TRY(graph.load({LoadSource::from_text("rows", std::move(text))}));
  }
  OptimizeOptions compaction;
  compaction.compact_all = true;
  BRAID_TRY(graph.optimize(compaction));
  return graph.close();
}

/// Returns microseconds. `tens`: the first rank to find, divided by ten.
Result<double> time_query(const Snapshot& snapshot, const IndexedQuery& query, std::uint64_t tens) {
  const std::string text =
      fmt::format("MATCH (i:Item) WHERE {} RETURN i.rank {}", query.condition, query.tail);
  const auto first = static_cast<std::int64_t>(10 * tens);
  const Parameters parameters = text.find("$prefix") == std::string::npos
                                    ? Parameters{{"n", first}}
                                    : Parameters{{"prefix", fmt::format("{:08}", tens)}};
  QueryOptions options;
  options.language = Language::kCypher;
  const auto start = std::chrono::steady_clock::now();
  BRAID_ASSIGN(const QueryResult result, snapshot.query(text, parameters, options));
  const std::chrono::duration<double, std::micro> time = std::chrono::steady_clock::now() - start;
  std::vector<std::vector<Value>> expected;
  for (std::int64_t i = 0; i < query.rows; ++i) expected.push_back({Value(first + i)});
  if (std::is_permutation(expected.begin(), expected.end(), result.rows.begin(), result.rows.end()))
    return time.count();
  return Error(ErrorCode::internal, "an indexed query returned the wrong rows").with("query", text);
}

struct LookupTimes {
  double first_us = 0;
  double warm_us = 0;
};

/// Returns medians.
Result<LookupTimes> time_lookups(const std::string& path, std::uint64_t rows,
                                 const IndexedQuery& query, std::uint64_t repetitions) {
  OpenOptions reading;
  reading.read_only = true;
  std::vector<double> first;
  std::vector<double> warm;
  for (std::uint64_t round = 0; round < repetitions; ++round) {
    BRAID_ASSIGN(const Graph graph, Graph::open(path, reading));
    BRAID_ASSIGN(const Snapshot snapshot, graph.read());
    // The first pass maps the pages and verifies their checksums.
    for (std::uint64_t i = 0; i < 2 * kWarmQueries; ++i) {
      const std::uint64_t tens =
          (1 + round * kWarmQueries + i % kWarmQueries) * kScatter % (rows / 10);
      BRAID_ASSIGN(const double us, time_query(snapshot, query, tens));
      if (i == 0) first.push_back(us);
      if (i >= kWarmQueries) warm.push_back(us);
    }
  }
  return LookupTimes{spread_of(first).median, spread_of(warm).median};
}

}  // namespace

Status bench_index(const IndexBenchOptions& options) {
  const std::string small = options.directory + "/small";
  const std::string large = options.directory + "/large";
  const std::uint64_t large_rows = options.rows * options.scale;
  std::filesystem::create_directories(options.directory);
  BRAID_TRY(make_indexed_graph(small, options.rows));
  BRAID_TRY(make_indexed_graph(large, large_rows));
  fmt::print("microseconds per query in {} and {} rows, and their ratio (target 1)\n", options.rows,
             large_rows);
  for (const IndexedQuery& query : kIndexedQueries) {
    BRAID_ASSIGN(const LookupTimes few,
                 time_lookups(small, options.rows, query, options.repetitions));
    BRAID_ASSIGN(const LookupTimes many,
                 time_lookups(large, large_rows, query, options.repetitions));
    fmt::print("{:9} warm {:7.1f} {:7.1f} {:5.2f}   first after opening {:7.0f} {:7.0f} {:5.2f}\n",
               query.name, few.warm_us, many.warm_us, many.warm_us / few.warm_us, few.first_us,
               many.first_us, many.first_us / few.first_us);
  }
  return Unit{};
}

}  // namespace braid::bench
