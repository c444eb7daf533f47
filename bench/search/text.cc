// SPDX-License-Identifier: Apache-2.0
// The ten best documents by BM25, beside SQLite FTS5; and the commit rate with search indexes.
#include <cmath>
#include <memory>
#include <random>
#include <thread>

#include <fmt/format.h>
#include <sqlite3.h>

#include "measure.h"

namespace braid::bench {
namespace {

constexpr int kQueries = 20;

/// 6 to 18 words out of 100,000, whose frequencies follow Zipf's law.
std::string document(std::mt19937_64& random) {
  std::string text;
  for (std::uint64_t words = 6 + random() % 13; words > 0; --words) {
    const double rank = std::pow(100'000, std::uniform_real_distribution()(random));
    text += fmt::format("w{} ", static_cast<int>(rank));
  }
  return text;
}

struct TextWorkload {
  const char* name;
  const char* mode;
  /// {0} is the rank of a word, {1} the next rank and {2} a hundred times that.
  const char* ours;
  const char* theirs;
  int first_rank;
};
constexpr TextWorkload kTextWorkloads[] = {
    {"rare word", "any", "w{0}", "w{0}", 20'000},
    {"common word", "any", "w{0}", "w{0}", 20},
    {"any of three", "any", "w{0} w{1} w{2}", "w{0} OR w{1} OR w{2}", 200},
    {"common and rare", "all", "w{0} w{2}", "w{0} AND w{2}", 20},
    {"phrase", "phrase", "w{0} w{1}", "\"w{0} w{1}\"", 20},
    {"prefix", "prefix", "w{0}", "w{0}*", 200}};

using SqlStatement = std::unique_ptr<sqlite3_stmt, decltype(&sqlite3_finalize)>;
SqlStatement prepare(sqlite3* database, const char* sql) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v2(database, sql, -1, &statement, nullptr) != SQLITE_OK) std::abort();
  return {statement, sqlite3_finalize};
}

std::size_t run(const SqlStatement& statement, const std::string& argument = {}) {
  sqlite3_bind_text(statement.get(), 1, argument.c_str(), -1, nullptr);
  std::size_t rows = 0;
  while (sqlite3_step(statement.get()) == SQLITE_ROW) ++rows;
  if (sqlite3_reset(statement.get()) != SQLITE_OK) std::abort();
  return rows;
}

Status compare(const TextWorkload& workload, const Snapshot& snapshot, sqlite3* database) {
  const std::string query = fmt::format(
      R"(query q($q: String) {{ match {{ $d: Doc }} return {{ $d.k }}
         order {{ bm25($d.body, $q, "{}") }} limit 10 }})",
      workload.mode);
  const auto top = prepare(database, "SELECT rowid FROM d WHERE d MATCH ? ORDER BY rank LIMIT 10");
  const auto text = [&](const char* form, int i) {
    const int rank = workload.first_rank + i;
    return fmt::format(fmt::runtime(form), rank, rank + 1, 100 * rank);
  };
  std::size_t our_rows = 0;
  std::size_t their_rows = 0;
  const auto [ours, theirs] = race(
      [&] {
        for (int i = 0; i < kQueries; ++i)
          our_rows += snapshot.query(query, {{"q", text(workload.ours, i)}})->rows.size();
      },
      [&] {
        for (int i = 0; i < kQueries; ++i) their_rows += run(top, text(workload.theirs, i));
      });
  if (our_rows != their_rows) return Error(ErrorCode::internal, "the numbers of results differ");
  fmt::print("{:<16} Braid {:8.3f} ms  FTS5 {:8.3f} ms  ratio {:.1f}\n", workload.name,
             ours * 1e3 / kQueries, theirs * 1e3 / kQueries, theirs / ours);
  return Unit{};
}

void commit_documents(Graph& graph, std::size_t count, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  for (; count > 0; --count) {
    Value::Vector vector(128);
    for (float& each : vector) each = static_cast<float>(random() % 1000);
    if (!graph.mutate("query q($b: String, $v: Vector(128)) { insert Doc { body: $b, v: $v } }",
                      {{"b", document(random)}, {"v", vector}})) {
      std::abort();
    }
  }
}

}  // namespace

Status bench_text(const std::string& directory, std::size_t rows) {
  std::mt19937_64 random(rows);
  std::vector<std::string> texts;
  std::string lines;
  for (std::size_t k = 0; k < rows; ++k) {
    lines += fmt::format(R"({{"type":"Doc","data":{{"k":{},"body":"{}"}}}})", k,
                         texts.emplace_back(document(random))) +
             "\n";
  }
  BRAID_ASSIGN(const Graph graph,
               indexed_graph(directory, "node Doc { k: I64 @key  body: String @fulltext }", lines));
  sqlite3* database = nullptr;
  sqlite3_open((directory + "/fts.db").c_str(), &database);
  const std::unique_ptr<sqlite3, decltype(&sqlite3_close)> closer(database, sqlite3_close);
  const double seconds = seconds_of([&] {
    for (const char* sql : {"PRAGMA cache_size = -1000000", "PRAGMA locking_mode = EXCLUSIVE",
                            "BEGIN", "CREATE VIRTUAL TABLE d USING fts5(body, tokenize = porter)"})
      run(prepare(database, sql));
    const SqlStatement insert = prepare(database, "INSERT INTO d VALUES (?)");
    for (const std::string& text : texts) run(insert, text);
    for (const char* sql : {"INSERT INTO d(d) VALUES ('optimize')", "COMMIT"})
      run(prepare(database, sql));
  });
  fmt::print("SQLite {}: load and optimize {:.1f} s\n", sqlite3_libversion(), seconds);
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  for (const auto& workload : kTextWorkloads) BRAID_TRY(compare(workload, snapshot, database));
  return Unit{};
}

// Each run has a new graph, so that background indexing cannot slow the other side.
Status bench_indexed_commits(const std::string& directory, std::size_t rows) {
  constexpr std::size_t kClients = 8;
  int runs = 0;
  const auto commit_all = [&](const char* schema) {
    Graph graph = *Graph::init(fmt::format("{}/{}", directory, ++runs), schema);
    std::array<std::jthread, kClients> clients;
    for (std::size_t i = 0; i < kClients; ++i)
      clients[i] = std::jthread(commit_documents, std::ref(graph), rows / kClients, i);
  };
  const auto [indexed, plain] =
      race([&] { commit_all("node Doc { body: String @fulltext  v: Vector(128) @index }"); },
           [&] { commit_all("node Doc { body: String  v: Vector(128) }"); });
  const auto commits = static_cast<double>(rows);
  fmt::print("commits per second: {:.0f} with indexes, {:.0f} without, ratio {:.2f}\n",
             commits / indexed, commits / plain, plain / indexed);
  return Unit{};
}

}  // namespace braid::bench
