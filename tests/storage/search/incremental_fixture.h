// SPDX-License-Identifier: Apache-2.0
// Documents with text, vectors and links. Searches and SPARQL results are compared with what a
// model computes from a Cypher scan of the same snapshot.
#pragma once

#include <cmath>
#include <functional>
#include <iterator>
#include <set>
#include <sstream>

#include "braid/caller.h"
#include "engine/core/handles.h"
#include "support/graph_fixture.h"

namespace braid::incremental_test {

using Rows = std::vector<std::vector<Value>>;
using Lines = std::multiset<std::string>;
/// Runs a Cypher query on a snapshot or in a transaction.
using Reader = std::function<Rows(const std::string&)>;

inline constexpr const char* kDocuments = R"(
  node Doc { k: I64 @key  n: I64  body: String? @fulltext("simple")  v: Vector(1)? }
  edge Link: Doc -> Doc)";

inline Rows rows_in(const Result<QueryResult>& result) {
  EXPECT_TRUE(result.ok()) << graph_test::text_of(result);
  return result ? result->rows : Rows();
}

inline Rows ask(const Snapshot& snapshot, const std::string& text,
                Language language = Language::kCypher) {
  QueryOptions options;
  options.language = language;
  return rows_in(snapshot.query(text, {}, options));
}

inline Reader reader_of(const Snapshot& snapshot) {
  return [snapshot](const std::string& text) { return ask(snapshot, text); };
}

inline MutateOptions writing(const std::string& branch = "main",
                             Language language = Language::kCypher) {
  MutateOptions options;
  options.branch = branch;
  options.language = language;
  options.all = true;
  return options;
}

inline std::string create_documents(int first, int last) {
  return fmt::format(
      "UNWIND range({}, {}) AS k CREATE (:Doc {{k: k, n: k % 10, "
      "body: 'w1 w' + toString(k % 7), v: [toFloat(k)]}})",
      first, last);
}

inline Graph under_rules(const Graph& graph) {
  Caller caller;
  caller.rows = std::make_shared<RowPolicy>(RowPolicy{{{"Doc", "row.n < 6"}}});
  return *graph.as(std::make_shared<Caller>(caller));
}

/// Of rows that hold strings and integers.
inline Lines lines_in(const Rows& rows) {
  Lines lines;
  for (const auto& row : rows) {
    std::string line;
    for (const Value& value : row) {
      if (!line.empty()) line += ' ';
      line += value.is<std::string>() ? *value.as<std::string>()
                                      : std::to_string(*value.as<std::int64_t>());
    }
    lines.insert(line);
  }
  return lines;
}

inline Lines solutions(const Snapshot& snapshot, const std::string& text) {
  return lines_in(ask(snapshot, text, Language::kSparql));
}

inline void expect_exact_triples(const Snapshot& snapshot) {
  const std::pair<const char*, const char*> equivalents[] = {
      {"SELECT ?k ?b { ?d braid:body ?b ; braid:k ?k }",
       "MATCH (d:Doc) WHERE d.body IS NOT NULL RETURN d.k, d.body"},
      {"SELECT ?k { ?d braid:n 3 ; braid:k ?k }", "MATCH (d:Doc {n: 3}) RETURN d.k"},
      {"SELECT ?a ?b { [ braid:k ?a ] braid:Link [ braid:k ?b ] }",
       "MATCH (a)-[:Link]->(b) WITH DISTINCT a, b RETURN a.k, b.k"},
      {"SELECT (COUNT(*) AS ?c) { ?s ?p ?o FILTER(?p = braid:Link) }",
       "MATCH (a)-[:Link]->(b) WITH DISTINCT a, b RETURN count(*)"},
      {"SELECT (COUNT(*) AS ?c) { ?s ?p braid:Doc }", "MATCH (d:Doc) RETURN count(*)"}};
  for (const auto& [sparql, cypher] : equivalents)
    EXPECT_EQ(solutions(snapshot, sparql), lines_in(ask(snapshot, cypher))) << sparql;
}

/// The BM25 score of each row of (key, text) that has the word.
inline std::map<std::int64_t, double> model_scores(const Rows& texts, const std::string& word) {
  std::map<std::int64_t, std::pair<double, double>> matches;
  double all_words = 0;
  for (const auto& row : texts) {
    std::istringstream in(*row[1].as<std::string>());
    const Lines words{std::istream_iterator<std::string>(in), std::istream_iterator<std::string>()};
    const auto length = static_cast<double>(words.size());
    all_words += length;
    if (words.contains(word))
      matches[*row[0].as<std::int64_t>()] = {static_cast<double>(words.count(word)), length};
  }
  const auto documents = static_cast<double>(texts.size());
  const auto matching = static_cast<double>(matches.size());
  std::map<std::int64_t, double> scores;
  for (const auto& [key, match] : matches) {
    const auto [count, length] = match;
    scores[key] = std::log(1 + ((documents - matching + 0.5) / (matching + 0.5))) * count * 2.2 /
                  (count + (1.2 * (0.25 + (0.75 * length * documents / all_words))));
  }
  return scores;
}

inline void expect_exact_searches(const Reader& read) {
  auto scores =
      model_scores(read("MATCH (d:Doc) WHERE d.body IS NOT NULL RETURN d.k, d.body"), "w2");
  const Rows found =
      read("CALL search.text('Doc', 'body', 'w2') YIELD node, score RETURN node.k, score");
  EXPECT_EQ(found.size(), scores.size());
  for (const auto& row : found)
    EXPECT_NEAR(*row[1].as<double>(), scores[*row[0].as<std::int64_t>()], 1e-5);
  EXPECT_EQ(
      lines_in(read(
          "CALL search.text('Doc', 'body', 'w1 w2', {mode: 'phrase'}) YIELD node RETURN node.k")),
      lines_in(read("MATCH (d:Doc) WHERE d.body CONTAINS 'w1 w2' RETURN d.k")));
  EXPECT_EQ(
      lines_in(read("CALL search.vector('Doc', 'v', [0], {limit: 5}) YIELD node RETURN node.k")),
      lines_in(read("MATCH (d:Doc) WHERE d.v IS NOT NULL RETURN d.k ORDER BY d.k LIMIT 5")));
}

inline void expect_exact(const Snapshot& snapshot, bool is_typed = true) {
  expect_exact_triples(snapshot);
  if (is_typed) expect_exact_searches(reader_of(snapshot));
}

}  // namespace braid::incremental_test
