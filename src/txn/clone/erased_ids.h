// SPDX-License-Identifier: Apache-2.0
// An origin that has had clones records which rows each erasure has removed, as salted hashes of
// their ids, and sends these lists to a clone that is behind (docs/formats/clone-stream.md).
// Layer: clone. Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/manifest/root.h"
#include "storage/state/state.h"
#include "txn/history/store.h"

namespace braid::clones {

using IdHash = std::pair<std::uint64_t, std::uint64_t>;
IdHash hash_of_erased_id(std::uint64_t salt, std::string_view id);
/// Stands for an id of which only table::row_mark_hash() is left.
inline IdHash hash_of_marked_row(std::uint64_t row) { return {row, 0}; }

/// The names that a table has had, because a clone draws its own ids for tables.
struct TableNames {
  bool is_edge = false;
  /// The name of a schemaless table is empty.
  std::set<std::string> names = {};

  bool overlaps(const TableNames& other) const;
};
std::map<TableId, TableNames> names_of_tables(const manifest::Root& root);

/// Some of the rows that one erasure has removed from one table.
struct ErasedIds {
  /// The position of the erasure before this one, or 0.
  Position previous = {};
  std::int64_t time_ms = 0;
  TableNames table = {};
  std::vector<IdHash> hashes = {};
};
/// Errors: damaged_stream().
Result<ErasedIds> decode_erased_ids(std::string_view bytes);

/// Whether the graph has ever kept a branch for a clone. A replica leaves no trace.
Result<bool> has_had_clones(const history::Store& store, const manifest::Root& root);

using ErasedRowIds = std::map<TableId, std::set<std::string, std::less<>>>;
/// Appends the state entries of the erasure that follows `root`. There is at least one. `marked`
/// has further rows in the tables of `rows`, as their table::row_mark_hash().
void append_erased_ids(const history::Store& store, const manifest::Root& root,
                       const ErasedRowIds& rows,
                       const std::set<std::pair<TableId, std::uint64_t>>& marked,
                       std::vector<state::StateWrite>& writes);

struct ErasuresSince {
  /// Each is an encoded ErasedIds.
  std::vector<std::string> lists = {};
  /// Whether every one of the erasures has its lists. Before format 16, none has.
  bool is_complete = false;
};
/// Returns the lists of the erasures after the one at `followed`.
Result<ErasuresSince> erasures_since(const manifest::Root& root, Position followed);

}  // namespace braid::clones
