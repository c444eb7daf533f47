// SPDX-License-Identifier: Apache-2.0
// What a prepared change has read and writes, so that the committer can tell whether it still holds
// (docs/architecture.md).
//
// Threads: values.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "braid/ids.h"
#include "storage/table/change_set.h"

namespace braid::table {

/// Rows were looked for by what they are like. Those that were found are in the footprint by their
/// keys; this tells of others that would be found now.
struct Predicate {
  TableId table;
  /// Whether one of these rows of the table is, or may be, such a row. Pure; any thread.
  std::function<bool(std::span<const RowImage>)> may_mean;
};

struct Footprint {
  /// Version prefixes of state keys (state/keys.h) read or written, each with its branch in it; for
  /// all edges of a node one way, the prefix of that node's adjacency.
  std::vector<std::string> keys;
  /// Tables of which more was read than keys and predicates tell.
  std::vector<TableId> tables;
  std::vector<Predicate> predicates = {};
};

}  // namespace braid::table
