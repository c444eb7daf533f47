// SPDX-License-Identifier: Apache-2.0
// Rewrites a statement into an equivalent one that the runtime can execute.
// Layer: optimizer. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "algebra/relation.h"
#include "optimizer/switches.h"
#include "schema/schema.h"

namespace braid::optimizer {

/// The most scans, lookups and expansions in one plan.
inline constexpr std::size_t kGraphOperatorsMax = 4096;

/// What the optimizer knows of the stored data.
class Statistics {
 public:
  virtual ~Statistics() = default;
  virtual double rows(TableId table) = 0;
  /// In a schemaless graph: the nodes with a label, or the edges of a type.
  virtual double rows_labelled(TableId table, const std::string& label) = 0;
  /// For a lookup in a secondary index whose expressions are all literals.
  virtual double rows_found(const algebra::IndexLookup& lookup) = 0;
  /// In a typed graph: the properties of each index.
  virtual std::vector<std::vector<std::string>> indexes(const schema::RecordType& type) = 0;
};

/// The result has no Match. Errors: `resource_limit` beyond kGraphOperatorsMax; those of
/// Budget::poll().
Result<algebra::Statement> optimize(algebra::Statement statement, const schema::Schema& schema,
                                    Statistics& statistics, const Switches& switches,
                                    const datum::Budget& budget);

}  // namespace braid::optimizer
