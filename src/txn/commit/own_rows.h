// SPDX-License-Identifier: Apache-2.0
// Conflicts between a load with too many keys to list and others, whose rows are few: each of
// these is looked up in the load's files, whoever comes first (docs/decisions/0027).
//
// Invariants
//   C21 If no row of others touches a load, building it again after them would give the same rows.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/layers.h"
#include "txn/commit/prepared_change.h"

namespace braid::commit {

/// Rows of others that one look may read, and searches for them in the load's files: so many, and
/// two for each row of the load. More would cost what writing it again does, and count as touching.
inline constexpr std::uint64_t kLookStepsMin = std::uint64_t{1} << 16;

/// Names the first table in which others wrote a row that the change relies on, after it was
/// prepared and up to the root's position; empty if none. Errors: those of reading the log and
/// fragments. Requires: is_told_by_own_rows(), and the root has the change's schema.
Result<std::string> touched_own_row(const PreparedChange& change, const log::CommitLog& log,
                                    const manifest::Root& root,
                                    const table::FragmentSource& fragments);

/// What a look may have before it while others wait: records, and rows in the files that these pin.
inline constexpr std::uint64_t kShortLookRecordsMax = 256;
inline constexpr std::uint64_t kShortLookPinnedRowsMax = std::uint64_t{1} << 14;

/// Whether touched_own_row() has no more than that to read.
bool is_short_look(const PreparedChange& change, const manifest::Root& root);

/// Of a footprint with more keys, none is looked for in fragments: others may wait meanwhile.
inline constexpr std::size_t kKeysInFilesMax = 256;

/// For who comes after such a load: whether a fragment that was pinned after `since` has the row of
/// this key of a footprint. True of other keys than those of rows, and if it cannot be told (C2).
/// Requires: the layers have no floor beyond `since`.
bool may_be_pinned_after(Position since, std::string_view key, const table::Layers& layers,
                         const std::shared_ptr<const schema::Schema>& schema,
                         const table::FragmentSource& fragments);

}  // namespace braid::commit
