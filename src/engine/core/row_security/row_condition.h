// SPDX-License-Identifier: Apache-2.0
// The condition of one row rule, compiled for one table.
// Layer: core. Threads: immutable; any thread.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/caller.h"
#include "engine/core/row_security/rule_fit.h"
#include "query/plan/relation.h"
#include "query/runtime/source.h"
#include "storage/schema/evolution.h"
#include "storage/table/row_filter.h"

namespace braid::runtime {
struct Context;
}  // namespace braid::runtime

namespace braid::engine {

class RowCondition {
 public:
  using Row = table::RowFilter::Row;

  /// The schema outlives the result. Errors: those of check_row_policy().
  static Result<RowCondition> compile(const RowPolicy::Rule& rule, const Value::Object& parameters,
                                      const schema::Schema& schema, schema::TypeRef type);
  /// Without values for its parameters. It only tells what the condition reads.
  static Result<RowCondition> unbound(const RowPolicy::Rule& rule, const schema::Schema& schema,
                                      schema::TypeRef type);

  /// The names of the properties that the condition reads.
  std::vector<std::string> properties() const;
  /// The labels that it tests.
  std::vector<std::string> labels() const;
  /// Whether it calls labels() or type().
  bool reads_all_labels() const;
  const std::vector<std::string>& parameters() const { return statement_.parameters; }
  const RevealingNames& revealing() const { return revealing_; }
  /// The sort keys of its text and of the values of its parameters.
  const std::string& identity() const { return identity_; }
  /// Sets `passed[i]` if the condition is true for `rows[i]`. A condition that fails for a row is
  /// not true for it, and no comparison of incomparable values makes it true. Only a failure to
  /// read a row is returned.
  Status evaluate(const runtime::Source& source, const env::Clock& clock, std::span<const Row> rows,
                  std::vector<bool>& passed) const;

 private:
  Status parse(const RowPolicy::Rule& rule, const schema::Schema& schema);
  Status bind(const Value::Object& parameters);
  /// Replaces each access to `row` by a slot, so that the condition needs no stored row.
  Status extract_fields(algebra::Expression& expression, algebra::Slot row);
  Result<datum::Datum> read_field(const algebra::Expression& field, const Row& row) const;

  schema::TypeRef type_;
  algebra::Statement statement_;
  algebra::Expression condition_;
  std::vector<algebra::Binding> fields_;
  std::vector<Value> parameters_;
  std::string identity_;
  RevealingNames revealing_;
};

/// Whether the rule names the type or one of its interfaces. In a schemaless graph, it may apply to
/// any node or edge.
inline bool applies_to(const RowPolicy::Rule& rule, schema::TypeRef type) {
  return type->is_schemaless || type->name == rule.type ||
         (!type.is_edge && std::ranges::count(type.node()->interfaces, rule.type) > 0);
}

/// The truth value of an operand that can only hide rows, given that of the whole expression.
/// Nothing if either value might show a row.
std::optional<bool> hiding_value_of(const algebra::Expression& whole, std::size_t operand,
                                    bool hiding);

RevealingNames revealing_names(const algebra::Expression& condition, algebra::Slot row,
                               schema::TypeRef type);

/// Gives each comparison of different types the truth value that hides the row, or makes it fail if
/// neither does. In a schemaless graph, a property can have several types. There, values stay
/// unequal unless they read the same, as 2 and '2' do.
void guard_comparisons(algebra::Expression& condition, bool is_schemaless,
                       algebra::Statement& statement);

}  // namespace braid::engine
