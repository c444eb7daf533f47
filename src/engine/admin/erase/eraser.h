// SPDX-License-Identifier: Apache-2.0
// Runs one erasure (docs/decisions/0045-erasure-rewrites-the-archive.md).
// Threads: one Eraser for each call.
#pragma once

#include <set>
#include <span>
#include <string>

#include "braid/erase.h"
#include "txn/commit/erasure.h"
#include "txn/write/gateway.h"

namespace braid::engine {

class ErasedComments;
class ErasedJobs;
class ErasedSeries;
class GraphCore;
struct ErasedEntity;

class Eraser {
 public:
  /// A clone gives the table of each of `options.rows`. Their texts are then ids, and no other form
  /// of a row is searched for.
  static Result<EraseReport> erase_from(GraphCore& core, const EraseOptions& options,
                                        std::span<const TableId> tables = {});

 private:
  Eraser(GraphCore& core, const EraseOptions& options, std::span<const TableId> tables)
      : core_(core), options_(options), tables_(tables) {}

  Result<EraseReport> run_erasure();

  // These run while nothing else is committed.
  /// Returns `unmatched` unless the caller allows that, or repeats an interrupted erasure.
  Status refuse_unless_repeated(Error unmatched) const;
  /// Call it before the first commit.
  Status note_pending() const;
  Status erase_name(const write::Gateway& gateway, const std::string& name);
  Status erase_rows(const write::Gateway& gateway, const std::vector<RowName>& rows);
  Result<bool> has_returned_rows(const manifest::Root& root) const;
  Status erase_returned_rows(const write::Gateway& gateway);
  Status replace_history(const write::Gateway& gateway, const manifest::Root& root,
                         const ErasedEntity& entity, const ErasedJobs& jobs,
                         const ErasedComments& comments, const ErasedSeries& series);
  Status drop_projection_files(const table::Layers& kept) const;

  /// Deletes what the last erasure has replaced.
  Status delete_old_files();

  GraphCore& core_;
  const EraseOptions& options_;
  std::span<const TableId> tables_;
  bool has_clones_ = false;
  commit::Erasure erasure_;
  EraseReport report_;
  /// Of the rows or the name to erase.
  std::string digest_;
  /// The entries of the state store that keep the rows out of refreshes.
  std::set<std::string> key_entries_;
  /// The data files that the erasure began with.
  std::shared_ptr<const table::Layers> old_layers_;
};

}  // namespace braid::engine
