// SPDX-License-Identifier: Apache-2.0
// Estimates the rows that conditions, groupings and edges leave, from the statistics of tables.
// Layer: plan. Threads: one.
#pragma once

#include <optional>

#include "query/plan/optimizer/pattern.h"

namespace braid::optimizer {

class Estimator {
 public:
  /// The slots of `pattern`, if there is one, need not be in the scope.
  Estimator(const Context& context, const Scope& scope, const Pattern* pattern = nullptr)
      : context_(context), scope_(scope), pattern_(pattern) {}

  /// The fraction of rows for which it is true.
  double selectivity(const Expression& condition) const;
  /// Of a Filter, Aggregate or Distinct. For other operators, the rows of the scope.
  double rows_after(const Operator& op) const;
  /// Nothing unless the list is written out or collected.
  std::optional<double> list_size(const Expression& list) const;

 private:
  /// Null if they are not known.
  std::pair<const Tables*, const algebra::LabelTest*> tables_of(const Expression& element) const;
  /// Of a node, an edge, or a property of one.
  std::optional<Distribution> distribution(const Expression& value) const;
  double of_comparison(const Expression& condition) const;
  double of_equality(const Expression& left, const Expression& right) const;

  const Context& context_;
  const Scope& scope_;
  const Pattern* pattern_;
};

/// The work of planned operators and their subqueries for so many input rows, in scanned rows.
double work_of(const Relation& relation, double rows);

/// The matches of a step for each node at one of its ends.
struct FanOut {
  double mean = 0;
  /// For a node that was itself reached over these edges, which favours nodes with many of them.
  double weighted = 0;
  /// The fraction of nodes that have a match.
  double coverage = 1;
  /// If the other end is known too.
  double between = 0;
};
FanOut fan_out_of(const PatternEdge& edge, Slot from, const Pattern& pattern,
                  const Context& context);
/// Whether two steps read the same adjacency lists of a node that is an end of both.
bool share_lists(const PatternEdge& left, const PatternEdge& right, Slot node);

}  // namespace braid::optimizer
