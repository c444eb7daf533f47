// SPDX-License-Identifier: Apache-2.0
// The parameters of one statement. Each gets the SQL type that holds it. Where the statement makes
// JSON of one, its exact text replaces it, because a STRUCT or a LIST has one type for all elements
// and DuckDB's JSON has no dates.
// Threads: one.
#pragma once

#include <set>

#include "query/lang/sql/worker/values.h"

namespace braid::sql {

using Parsed = db::unique_ptr<db::ParsedExpression>;

class StatementParameters {
 public:
  /// `given` has the flat form of each value. With `times_are_text`, a temporal value that Braid
  /// keeps as ISO 8601 text is a string.
  StatementParameters(const Message& given, bool times_are_text);

  bool has(const std::string& name) const { return columnar::find_field(values_, name) != nullptr; }
  /// Whether one has a DateTime outside the range of TIMESTAMP.
  bool has_far_time() const { return has_far_time_; }
  /// Whether `times_are_text` changes one.
  bool has_time_with_text() const { return has_time_with_text_; }
  /// `value` will be stored in a column of this type. Extended JSON is that of a schemaless graph.
  void assign(Parsed& value, const db::LogicalType& column, bool is_extended_json);
  /// Treats a cast to JSON or DATE like an assignment.
  void adapt_to_uses(db::SQLStatement& query);
  /// `columns`: those that the statement writes. Requires: has(name); the calls above are done.
  db::Value value_of(const std::string& name, std::string_view statement,
                     const db::vector<db::LogicalType>& columns);
  /// Throws for a computed value that a parameter may have made into a wrong string.
  void check_assigned(const db::Value& value, const db::LogicalType& column) const;

 private:
  /// Null unless the expression is a parameter that DuckDB's cast to JSON could change.
  const Value* document_of(const db::ParsedExpression& expression) const;
  void replace(Parsed& parameter, db::Value constant);
  void replace_documents(Parsed& expression, bool is_extended);
  void keep_zones(db::ParsedExpression& expression);
  void find_uses(Parsed& expression);
  void find_uses(db::QueryNode& node);

  Message values_;
  bool has_time_with_text_ = false;
  bool has_far_time_ = false;
  /// Whether one has NaN, or became JSON although the statement does not ask for that.
  bool has_false_text_ = false;
  /// One entry for each replacement.
  std::multiset<std::string> replaced_;
};

}  // namespace braid::sql
