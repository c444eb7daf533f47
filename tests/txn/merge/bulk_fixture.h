// SPDX-License-Identifier: Apache-2.0
// Shared by the tests of bulk merges.
#pragma once

#include "support/staging_graph.h"

namespace braid::graph_test {

template <class Options>
Options for_branch(const std::string& branch) {
  Options options;
  options.branch = branch;
  return options;
}

inline Result<Receipt> put_rows(Graph graph, const std::string& branch, const std::string& text,
                                LoadMode mode = LoadMode::kMerge) {
  auto options = for_branch<LoadOptions>(branch);
  options.mode = mode;
  return graph.load(rows_of(text), options);
}

inline Result<StatementResult> run_cypher(Graph graph, const std::string& text,
                                          const std::string& branch = "main") {
  auto options = for_branch<MutateOptions>(branch);
  options.language = Language::kCypher;
  return graph.execute(text, {}, options);
}

inline std::int64_t count_matches(const Graph& graph, const std::string& pattern) {
  QueryOptions options;
  options.language = Language::kCypher;
  const auto result = graph.read()->query("MATCH " + pattern + " RETURN count(*)", {}, options);
  EXPECT_GOOD(result);
  return count_in(result).value_or(-1);
}

}  // namespace braid::graph_test
