// SPDX-License-Identifier: Apache-2.0
// DuckDB runs only queries. A statement that writes becomes a description of the change and a query
// for its rows, and the parent process commits them.
//
// A planner copies each field that it translates into a second, blank statement, and refuses the
// statement unless the two are then equal. So a field that it does not know cannot be ignored.
// Threads: one.
#pragma once

#include "base/util/ascii.h"
#include "query/lang/sql/worker/database.h"
#include "query/lang/sql/worker/parameters.h"

namespace braid::sql {

struct ChangePlan {
  Message header;
  /// Null if the change has no rows.
  db::unique_ptr<db::SQLStatement> query = nullptr;
  /// The types to which the query's columns are cast; empty to keep their own.
  db::vector<db::LogicalType> types = {};
  /// Whether the rows go into a user table, and so keep their SQL types.
  bool is_for_user_table = false;
};

/// The table of an INSERT, UPDATE or DELETE; empty for other statements.
std::string target_of(const db::SQLStatement& statement);
// These take parts out of the statement.
ChangePlan plan_row_change(Database& database, db::SQLStatement& statement,
                           StatementParameters& parameters);
ChangePlan plan_table_change(Database& database, db::SQLStatement& statement);
/// Throws unless a user table can have a column of this type.
void check_column_type(const db::LogicalType& type);

[[noreturn]] inline void refuse_feature(const std::string& feature) {
  throw db::NotImplementedException(feature + " is not supported");
}

/// All tables are in `memory.main`. The parser takes a single qualifier for a schema.
inline void check_qualifiers(const std::string& catalog, const std::string& schema) {
  if (!catalog.empty() && !base::same_name(catalog, "memory"))
    throw db::CatalogException("there is no catalog " + catalog +
                               "; leave it out, and name a branch in the request");
  if (schema.empty() || base::same_name(schema, DEFAULT_SCHEMA)) return;
  if (!catalog.empty() || !base::same_name(schema, "memory"))
    refuse_feature("a schema other than main");
}

}  // namespace braid::sql
