// SPDX-License-Identifier: Apache-2.0
// DuckDB runs only queries. A statement that writes becomes a description of the change and a query
// for its rows, and the parent process commits them.
// Threads: one.
#pragma once

#include "lang/sql/worker/database.h"

namespace braid::sql {

struct ChangePlan {
  Message header;
  /// Null if the change has no rows.
  db::unique_ptr<db::SQLStatement> query = nullptr;
  /// The types to which the query's columns are cast; empty to keep their own.
  db::vector<db::LogicalType> types = {};
};

/// The table of an INSERT, UPDATE or DELETE; empty for other statements.
std::string target_of(const db::SQLStatement& statement);
// These take parts out of the statement.
ChangePlan plan_row_change(Database& database, db::SQLStatement& statement);
ChangePlan plan_table_change(Database& database, db::SQLStatement& statement);

[[noreturn]] inline void refuse_feature(const std::string& feature) {
  throw db::NotImplementedException(feature + " is not supported");
}

inline void check_schema(const std::string& schema) {
  if (!schema.empty() && !same_name(schema, DEFAULT_SCHEMA))
    refuse_feature("a schema other than main");
}

}  // namespace braid::sql
