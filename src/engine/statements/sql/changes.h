// SPDX-License-Identifier: Apache-2.0
// Turns the rows that the worker computed for a write into a change that can be committed.
// Threads: one.
#pragma once

#include <functional>

#include "engine/statements/sql/statement_run.h"
#include "txn/domain/sql/sql_domain.h"

namespace braid::engine::sql {

/// Returns the id for the inserted row with this ordinal.
using FreshId = std::function<std::string(std::size_t ordinal)>;

// Both take a run that was started in the mode "write".
/// Applies an INSERT, UPDATE or DELETE to `run.sources().reads`.
Status change_graph_table(StatementRun& run, const FreshId& fresh_id);
Result<domain::SqlChange> change_user_tables(StatementRun& run);

/// The columns that an INSERT or UPDATE sets. Their values are the last of each row.
inline std::vector<Column> assigned_columns(const Table& target, const Message& header) {
  std::vector<Column> columns;
  for (const Value& each : field<Row>(header, "assigned"))
    columns.push_back(target.columns.at(value_as<std::uint64_t>(each)));
  return columns;
}

}  // namespace braid::engine::sql
