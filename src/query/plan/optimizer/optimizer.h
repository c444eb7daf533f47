// SPDX-License-Identifier: Apache-2.0
// Rewrites a statement into an equivalent one that the runtime can execute.
// Layer: plan. Threads: pure functions.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "query/plan/optimizer/switches.h"
#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::optimizer {

/// The most scans, lookups and expansions in one plan.
inline constexpr std::size_t kGraphOperatorsMax = 4096;

/// The values of one property.
struct Distribution {
  double null_fraction = 0;
  double distinct = 1;
  /// Values that are not null, each with the fraction of such rows that it stands for.
  std::vector<std::pair<datum::Datum, double>> histogram = {};
};

/// The nodes at one end of an edge table.
struct Degrees {
  /// Those with at least one edge.
  double nodes = 0;
  double sum_of_squares = 0;
};

/// Some edges of one type in a schemaless graph. Each array has the source first.
struct EdgeSample {
  std::vector<std::array<std::vector<std::string>, 2>> labels;
  /// The probability that two edges have the same node at this end.
  std::array<double, 2> same_end = {};
};

/// What the optimizer knows of the stored data.
class Statistics {
 public:
  virtual ~Statistics() = default;
  virtual double rows(TableId table) = 0;
  // These two return nothing if the table has no statistics.
  virtual std::optional<Distribution> values(TableId table, const std::string& property) = 0;
  virtual std::optional<Degrees> degrees(TableId table, bool at_source) = 0;
  /// In a schemaless graph: the nodes with a label, or the edges of a type.
  virtual double rows_labelled(TableId table, const std::string& label) = 0;
  /// Of those rows. Nothing, or an empty sample, if there are no statistics.
  virtual std::optional<Distribution> values_labelled(TableId table, const std::string& label,
                                                      const std::string& property) = 0;
  virtual const EdgeSample& edges_labelled(TableId table, const std::string& type) = 0;
  /// False if rows_labelled() is a guess and rows_found() must not be called.
  virtual bool has_counts() = 0;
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
