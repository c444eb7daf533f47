// SPDX-License-Identifier: Apache-2.0
// Reads the heads from the archive's image, and decides which state entries an image leaves out.
// Threads: each object belongs to one thread.
#pragma once

#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "storage/archive/block_file.h"
#include "storage/state/keys.h"
#include "txn/commit/replay.h"

namespace braid::recovery {

/// The heads at the state's position. The schemas are read from the log.
Result<commit::Heads> heads_of_state(const state::State& state, const log::CommitLog& log);
/// The same at the manifest's position; empty heads for an empty manifest.
Result<commit::Heads> heads_of_image(const archive::Folder& folder,
                                     const archive::Manifest& manifest, const log::CommitLog& log);

/// The entries of tables that neither a root nor any later root reads. The arguments outlive it.
class ObsoleteEntries {
 public:
  ObsoleteEntries(const manifest::Root& root, const log::CommitLog& log,
                  const table::FragmentSource& fragments)
      : root_(root),
        log_(log),
        fragments_(fragments),
        readers_(manifest::readers_of(root.branches)),
        has_one_history_(manifest::are_all_forked_from_main(root.branches)) {}

  Result<bool> contains(std::string_view key, std::string_view value);

 private:
  /// Every readable commit contains the records of main up to this position, which may be 0.
  Position shared_history() const;
  Result<bool> is_obsolete_mark(std::string_view key, std::string_view value,
                                const table::Gap& gap);
  /// Whether a newer entry for the row says the same, or the row had been deleted by `floor`.
  Result<bool> is_obsolete_finding(const state::MarkKey& mark, std::string_view value,
                                   Position floor);
  /// Whether the fold lacks the row, has a version from after `written`, or has a schema in which
  /// the row does not make the unique entry `key`.
  Result<bool> is_superseded(const table::Fold& fold, std::string_view key, std::string_view id,
                             Position written);
  Status read_schema(const table::Fold& fold);
  /// The same, without a check of the data files' digests.
  Result<bool> seems_superseded(const table::Fold& fold, std::string_view key, std::string_view id,
                                Position written);

  const manifest::Root& root_;
  const log::CommitLog& log_;
  const table::FragmentSource& fragments_;
  const table::Readers readers_;
  const bool has_one_history_;
  mutable std::optional<Position> shared_history_;
  /// The row_mark_hash() of each row that one table of main has at its floor, ascending.
  std::pair<TableId, std::vector<std::uint64_t>> live_rows_;
  /// By the position of a fold: its schema, and the position that stores it.
  std::map<Position, std::pair<std::shared_ptr<const schema::Schema>, Position>> schemas_;
};

}  // namespace braid::recovery
