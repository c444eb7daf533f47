// SPDX-License-Identifier: Apache-2.0
// Tells a policy whether its row rules fit a graph.
// Layer: core. Threads: any.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "braid/caller.h"
#include "braid/graph.h"
#include "storage/schema/catalog.h"

namespace braid::engine {

/// The names in a condition that show further rows if they match nothing.
struct RevealingNames {
  /// As in `row.secret IS NULL`.
  std::vector<std::string> properties = {};
  /// As in `NOT row:Secret`.
  std::vector<std::string> labels = {};
  /// A message for each such value that is not in its enum, as in `row.level <> 'secrte'`.
  std::vector<std::string> mismatches = {};
};

/// What the condition of a row rule refers to.
struct RowRuleNames {
  std::vector<std::string> properties = {};
  std::vector<std::string> labels = {};
  std::vector<std::string> parameters = {};
  RevealingNames revealing = {};
  /// Its comparisons that the schema shows can never match.
  std::vector<std::string> warnings = {};
};

/// Errors: those of check_row_policy().
Result<RowRuleNames> fit_row_rule(const RowPolicy::Rule& rule, const Value::Object& parameters,
                                  const schema::Schema& types);

/// Every schema that a branch of the graph has had.
Result<std::vector<std::shared_ptr<const schema::Catalog>>> all_catalogs(const Graph& graph);

}  // namespace braid::engine
