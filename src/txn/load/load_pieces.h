// SPDX-License-Identifier: Apache-2.0
// Builds a large load in bounded memory. The rows of each table are sorted by id and divided into
// ranges, called pieces, which are built in parallel on one image: first the nodes, then the edges
// (docs/decisions/0011).
//
// Invariants
//   G10 The outcome is that of building all rows at once, whatever the pieces and the threads: the
//       same rows, counts and content hash, or an error. Of several errors, it is that of the first
//       invalid node, or else of the first invalid edge, or else one between rows.
// Layer: write.
// Threads: a function of its caller's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/env/env.h"
#include "braid/result.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/commit_meta.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"
#include "txn/commit/recent_writes.h"
#include "txn/load/load_rows.h"
#include "txn/write/progress_counter.h"

namespace braid::write {

inline constexpr std::uint64_t kRowsPerPoll = 4'096;

struct PieceOptions {
  table::BuildOptions build;
  /// The planned size of a piece, and the memory of the thread that builds it.
  std::size_t piece_rows = 0;
  std::uint64_t piece_bytes = 0;
  /// The memory for sorted records, and for the ids of nodes. What exceeds it is spilled.
  std::uint64_t sorted_bytes = 0;
  std::uint64_t id_bytes = 0;
  /// The memory for edges whose endpoints change. The record lists them, so they cannot be spilled.
  std::uint64_t moved_bytes = 0;
  /// How many keys the footprint may have; beyond, tables take their place.
  std::size_t keys_max = 0;
  /// Called on any thread, before each piece and every kRowsPerPoll rows. Its error ends the work.
  std::function<Status()> go_on = nullptr;
  /// Builds and checks the rows, but writes no fragments.
  bool is_dry_run = false;
  ProgressCounter& progress;
};

/// What the pieces come to.
struct StagedPieces {
  std::vector<table::Pin> pins;
  std::vector<manifest::TableCounts> tables;
  /// Counts, footprint and hash parts, but no rows.
  table::BuiltChanges built;
  /// The rows that others may write too; nullptr: too many to remember.
  std::shared_ptr<const commit::KeySet> rows;
  /// Null if there are none.
  std::shared_ptr<state::BulkEntries> unique_entries;
};

/// Errors: those of table::build_changes() and of the files. After an error, discard() what the
/// operation wrote.
Result<StagedPieces> stage_pieces(env::Env& env, const LoadRows& rows, const PieceOptions& options,
                                  const table::Image& image, fragments::FragmentStore& store,
                                  const Ulid& operation);

}  // namespace braid::write
