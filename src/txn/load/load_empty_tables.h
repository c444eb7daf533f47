// SPDX-License-Identifier: Apache-2.0
// What an overwrite does with the tables of its input that have no rows.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "txn/load/load_input.h"

namespace braid::write {

struct StatedTable {
  std::string name;
  /// RowMapper::stated_types().
  std::vector<table::EmptiedType> types;
  bool is_empty = false;
  /// RowMapper::unchecked_columns().
  std::vector<std::string> unchecked_columns;
};

/// With LoadOptions::allow_empty, adds the types of the empty tables to `target.rows`. Warns of
/// each empty table that has no effect. `bad_request` if a table may mean both stored nodes and
/// stored edges.
Status settle_empty_tables(const LoadTarget& target, const std::vector<StatedTable>& tables);

}  // namespace braid::write
