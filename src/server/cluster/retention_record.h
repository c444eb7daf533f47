// SPDX-License-Identifier: Apache-2.0
// When a server last completed its scheduled work on a graph. The record is stored with the graph
// (docs/formats/directory.md), so the next writer continues the schedule. Its loss only makes the
// work due at once.
// Layer: cluster. Threads: any.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::cluster {

class SharedGraph;

/// Identifies a backup below the destination of a server.
struct BackupMark {
  std::string place;
  std::uint64_t number = 0;
  std::int64_t taken_ms = 0;
};

/// A time is in milliseconds since 1970, and 0 means never.
struct RetentionRecord {
  /// The end of the last round that succeeded as a whole, and the settings that it ran with.
  std::int64_t round_ms = 0;
  std::string settings = {};
  /// The end of the last backup that succeeded.
  std::int64_t backup_ms = 0;
  BackupMark backup = {};
  /// Only for the catalog: a version that the backup contains.
  std::uint64_t version = 0;
};

// `shared` is null if `path` is a directory.
/// Returns an empty record if there is none, or if it cannot be read.
RetentionRecord read_retention_record(const std::string& path, const SharedGraph* shared);
Status write_retention_record(const std::string& path, const SharedGraph* shared,
                              const RetentionRecord& record);

}  // namespace braid::cluster
