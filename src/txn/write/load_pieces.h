// SPDX-License-Identifier: Apache-2.0
// A load of more rows than stand in memory: built and staged piece by piece, nodes before edges,
// several pieces beside one another. Each piece is built on the same image; what pieces must know
// of each other are the rows that they write, by hashes.
//
// Invariants
//   G10 The outcome is that of building all rows at once, whatever the pieces and the threads: the
//       same rows, counts and content hash, or an error. Which one, where there are several: the
//       first piece's, nodes before edges; then that of a row that occurs in two pieces.
// Layer: write.
// Threads: a function of its caller's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "braid/result.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/commit_meta.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"
#include "txn/commit/recent_writes.h"
#include "txn/write/load_rows.h"

namespace braid::write {

struct PieceOptions {
  table::BuildOptions build;
  LoadRows::PieceSize size;
  /// How many ids may be remembered, for those that the client chose.
  std::size_t ids_max = 0;
  /// How many keys the footprint may have; beyond, tables take their place.
  std::size_t keys_max = 0;
  /// The seed of their hashes, which nobody else knows.
  std::uint64_t seed = 0;
  /// Asked before each piece, on any thread, if given: its error ends the work.
  std::function<Status()> go_on = nullptr;
  /// Builds and checks the rows, but writes no files.
  bool is_dry_run = false;
};

/// What the pieces come to.
struct StagedPieces {
  std::vector<table::Pin> pins;
  std::vector<manifest::TableCounts> tables;
  /// Counts, footprint and hash parts; no rows.
  table::BuiltChanges built;
  /// The rows that others may write too; nullptr: too many to remember.
  std::shared_ptr<const commit::KeySet> rows;
};

/// Whether the rows may be built in pieces. Not in an overwrite, and not where rows depend on each
/// other otherwise than by their ids: uniques, limits of cardinality.
bool can_be_pieces(const LoadRows& rows, table::WriteMode mode, const schema::Schema& schema);

/// `resource_limit` {load_ids} if more than `ids_max` rows have a key or a given id.
Status check_id_count(const LoadRows& rows, std::size_t ids_max);

/// Errors: those of table::build_changes(), of the files, and `resource_limit` {load_ids} for more
/// ids than may be remembered. After an error, discard() what the operation wrote.
Result<StagedPieces> stage_pieces(const LoadRows& rows, const PieceOptions& options,
                                  const table::Image& image, fragments::FragmentStore& store,
                                  const Ulid& operation);

}  // namespace braid::write
