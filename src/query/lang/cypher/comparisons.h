// SPDX-License-Identifier: Apache-2.0
// Lowers comparisons. It converts their operands (stored_form.h, planned_times.h), finds those that
// can never match (warnings.h), and leaves to the run what only the values can tell
// (plan/comparison_watch.h).
// Layer: cypher. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/lang/cypher/comparison_context.h"
#include "query/lang/cypher/warnings.h"
#include "query/plan/expression.h"

namespace braid::cypher {

struct Typed {
  algebra::Expression value = {};
  StaticType type = {};
};

class Comparisons {
 public:
  explicit Comparisons(const schema::Schema& schema) : schema_(schema) {}

  /// Call these before the first comparison of a statement, and after its last.
  void begin(const SyntaxTree& tree) { contexts_ = comparison_contexts(tree); }
  void finish();

  /// `comparison`: nothing for IN.
  algebra::Expression compare(Typed left, Typed right, std::optional<datum::Comparison> comparison,
                              SourceSpan span, bool is_merge = false);
  /// `left = right`, where another comparison of the same values makes the checks.
  algebra::Expression unchecked_equality(Typed left, Typed right, SourceSpan span) const;
  /// `element.name = wanted`, for the braces of a pattern.
  algebra::Expression has_property(const Variable& element, const std::string& name, Typed wanted,
                                   SourceSpan span, bool is_merge);
  /// For STARTS WITH and its relatives.
  void expect_texts(Typed& left, Typed& right, bool is_pattern, SourceSpan span);

  /// Of the comparisons that can never match, whatever the parameters and rows are.
  const std::vector<Error>& problems() const { return problems_; }

 private:
  using Watch = algebra::ComparisonWatch;

  const ComparisonContext& context_at(SourceSpan span) const;
  /// Applies the context of the comparison to its watch, which is otherwise complete.
  void relax(Watch& watch) const;
  /// In a typed graph. `member`: the type of the right side, or of its elements.
  void align(Typed& left, Typed& right, const StaticType& member, datum::Comparison test,
             Watch& watch);
  /// In a schemaless graph. Returns whether it has turned an equality into IN.
  bool read_planned_times(Typed& left, Typed& right, const StaticType& member,
                          datum::Comparison test, Watch& watch);
  /// `type`: that of the value, or with Expectation::is_list that of its elements.
  void expect(const Expectation& expectation, const algebra::Expression& value,
              const StaticType& type);
  void add(const Problem& problem, SourceSpan span);

  const schema::Schema& schema_;
  ComparisonContexts contexts_;
  std::vector<Error> problems_;
  /// One for each problem.
  std::vector<algebra::Alternative> failed_;
};

}  // namespace braid::cypher
