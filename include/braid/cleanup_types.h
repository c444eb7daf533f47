// SPDX-License-Identifier: Apache-2.0
// Options and results of Graph::cleanup (graph.h).
//
// Layer: value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/ids.h"

namespace braid {

/// Which history may be given up: what neither option keeps. Without options, none.
struct CleanupOptions {
  /// The last so many commits of each branch stay readable; at least 1.
  std::optional<std::uint64_t> keep_commits;
  /// As does every branch as it was at any time since so many milliseconds ago.
  std::optional<std::int64_t> older_than_ms;
  /// For OpenOptions::authorise; it is not recorded.
  std::string actor = "unknown";
  /// Changes nothing, and reports only `held_by`.
  bool dry_run = false;
  /// A cleanup that expires history deletes the branches of the clones that have been idle for
  /// this long, unless they have an open merge request (clone.h).
  std::int64_t idle_clones_ms = std::int64_t{30} * 24 * 3'600'000;
};

/// Something that keeps data which the options of a cleanup would let expire.
struct CleanupHolder {
  enum class Kind : std::uint8_t {
    kTag,
    kBranch,  ///< keeps commits of a branch that it was forked from
    kMergeBase,
    kMergedCommit,
    kJob,
    kBulkWrite,
    kReader,
    kConsumer,
    kProjection,
    kClone,  ///< the graph is a clone, and its origin has not merged these commits
  };
  Kind kind = Kind::kTag;
  /// Its name or id; of a merge base or merged commit, the commit's id; of a reader, its position.
  std::string name;
  /// The oldest commit that it keeps, and the branch on which that was made. A consumer and a
  /// projection have none, nor has a holder that keeps all history.
  std::optional<CommitId> commit = {};
  std::string branch = {};
  Version from_version = {};
  /// The newest version that it keeps; absent if it keeps all later ones.
  std::optional<Version> to_version = {};
  /// Of a consumer: its domain and the first event that it has not acknowledged.
  std::string domain = {};
  Sequence from_sequence = {};
};

struct CleanupReport {
  /// Tables of branches whose older history was given up.
  std::uint64_t tables_cleaned = 0;
  std::uint64_t entries_erased = 0;
  std::uint64_t files_removed = 0;
  std::uint64_t bytes_removed = 0;
  /// Log records that were reduced to their audit data.
  std::uint64_t records_truncated = 0;
  /// There was no disk space to rewrite files, so expired data may remain. Run cleanup again.
  bool lacked_space = false;
  /// The position of the oldest reader, if it kept history that would have been removed.
  std::optional<Position> kept_for_reader = {};
  /// Holders of commits come first, oldest first.
  std::vector<CleanupHolder> held_by = {};
};

}  // namespace braid
