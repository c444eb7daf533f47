// SPDX-License-Identifier: Apache-2.0
// Runs Cypher through the public API and shows its results as text.
#pragma once

#include <string>

#include "base/value/value_text.h"
#include "braid/braid.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {

inline constexpr const char* kAccounts = R"(
  node Account { k: I64 @key  owner: String? @index  balance: I64? @index }
  edge Pays: Account -> Account { amount: I64? })";

template <class Options>
Options in_cypher() {
  Options options;
  options.language = Language::kCypher;
  return options;
}

inline std::string json_of(const QueryResult& result) {
  std::string out;
  for (const std::vector<Value>& row : result.rows) columnar::append_json(out, Value(row));
  return out;
}

/// Each row as a JSON array, or the code of the error.
inline std::string run(Graph& graph, std::string_view text, const Parameters& parameters = {},
                       const MutateOptions& options = in_cypher<MutateOptions>()) {
  const auto result = graph.execute(text, parameters, options);
  return result ? json_of(result->returned) : std::string(name_of(result.error().code()));
}

}  // namespace braid::graph_test
