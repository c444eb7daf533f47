// SPDX-License-Identifier: Apache-2.0
// Replays the records of a Source to find the files that a graph needs at each of them. A restore
// or salvage may end only at a record for which the source has all of these.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "engine/admin/transfer/source.h"

namespace braid::engine::transfer {

struct Moment {
  HistoryPoint point;
  /// The record is that of `point.commit`.
  bool is_commit = false;
  /// As in LastCommit.
  bool is_superseded = false;
  /// The source has the archive, the fragments and their chunks.
  bool has_rows = false;
  /// It has the chunks of the blob domain.
  bool has_blobs = false;
  /// It has the archive, and the graph may end here.
  bool has_archive = false;
  /// The writer's clock at this record, or else at the last one that tells it.
  std::int64_t clock_ms = 0;
};

/// The namespace and the digest of a blob.
using BlobName = std::pair<std::string, std::string>;

struct NeededFiles {
  /// Without the chunks of fragments, and without those of `missing_blobs`.
  FileSet files;
  std::vector<BlobName> missing_blobs;
};

/// Visits the records up to `last`, and returns what the graph needs there. `corrupt` at a record
/// that cannot be read or replayed, and at a truncation other than the origin's.
Result<NeededFiles> walk_timeline(Source& source, Position last,
                                  const std::function<void(const Moment&)>& visit = {});

}  // namespace braid::engine::transfer
