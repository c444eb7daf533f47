// SPDX-License-Identifier: Apache-2.0
// The names of a graph's types and properties, for completion and .describe.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"

namespace braid::cli {

/// One branch of a local or a remote graph.
struct BranchReader {
  std::string schema;
  std::function<Result<QueryResult>(std::string_view text, const Parameters&)> run_cypher;
};

struct GraphNames {
  std::set<std::string> node_types;
  std::set<std::string> edge_types;
  std::set<std::string> properties;
};

/// In a schemaless graph, the names in a sample of the rows.
Result<GraphNames> completion_names(const BranchReader& branch);

/// The words that `word` can be completed to. It may have a qualifier: "p.na", "p:Per".
std::vector<std::string> complete_word(std::string_view word, const GraphNames& names,
                                       Language language);

/// Lists the types if `type` is empty, and otherwise the properties of that type.
Result<QueryResult> describe_types(const BranchReader& branch, const std::string& type);

}  // namespace braid::cli
