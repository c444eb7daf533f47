// SPDX-License-Identifier: Apache-2.0
// The steps of a log truncation (docs/decisions/0044): write the archive files, append
// archive::make_record() through the sequencer, and delete what the files replace.
// Threads: one truncation at a time, concurrently with readers and writers.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/archive/archived_log.h"
#include "txn/history/store.h"
#include "txn/recovery/checkpoints.h"

namespace braid::maintenance {

/// The reason for data that only a replay needs. Every cleanup that expires history removes it.
inline constexpr const char* kReplayHold = "replay";

/// What reducing one record came to.
struct Reduction {
  bool is_changed = false;
  /// The reasons why data remains. Of the records with the same reason, the first or the last is
  /// the first to become reducible.
  std::vector<std::string> holds;
  /// What can end these holds: the expiry of the commit's version, of its key or of its effects, or
  /// anything else. The bits are stored (cleanup_cache.h).
  static constexpr std::uint8_t kVersion = 1, kKey = 2, kEffects = 4, kOther = 8;
  std::uint8_t awaits = 0;

  std::string& hold(std::uint8_t until, std::string_view reason) {
    awaits |= until;
    return holds.emplace_back(reason);
  }
};

struct TruncationPlan {
  /// From CommitLog::start_segment().
  Position up_to;
  /// Removes expired data from a record. If empty, nothing is removed.
  std::function<Result<Reduction>(log::Record&)> reduce = {};
  /// True if `reduce` is known to leave the record as it is, so that it need not be read.
  std::function<bool(Position)> is_unexpired = {};
  /// Set for a packing: archive::replay_base(). Requires: no `reduce`, `rewrite` or `amend`.
  std::shared_ptr<const archive::Generation> base = nullptr;
  /// For a packing: makes the image from that of `base`, because the newest is damaged.
  bool starts_at_base = false;
  /// If set, all record files are written again, and it sees each record in order, after `reduce`.
  std::function<Status(log::Record&)> rewrite = {};
  /// Whether the image leaves the entry out.
  std::function<Result<bool>(const state::StateWrite&)> is_obsolete = {};
  /// The image keeps the versions of domain entries that are read at this position or later.
  Position oldest_read = table::kNoLimit;
  /// If set, it is called after the records are written, and the image reflects these writes too.
  std::function<Result<std::vector<state::StateWrite>>()> amend = {};
  /// Called often; an error ends the work.
  std::function<Status()> go_on = [] { return Status(Unit{}); };
  /// A record file or key file ends at about this size.
  std::uint64_t file_bytes = std::uint64_t{16} << 20;
  /// A lower limit for record files, which a cleanup writes again for a single expired record.
  std::uint64_t record_file_bytes_max = UINT64_MAX;
  /// New image entries are sorted in pieces of this size.
  std::uint64_t sort_bytes = std::uint64_t{64} << 20;
};

struct WrittenArchive {
  archive::Manifest manifest;
  std::uint64_t records_reduced = 0;
};

/// Whether `plan.reduce` would change a record that is already archived.
Result<bool> can_reduce_archive(const archive::ArchivedLog& log, const TruncationPlan& plan);
/// Writes the files and reads them back. The image is the previous one plus a replay of the
/// original records since; the state store is not used. Requires: `store.log` is an ArchivedLog.
Result<WrittenArchive> write_archive(const history::Store& store, const TruncationPlan& plan);

/// Adopts the newest truncation record, and deletes old segments, archive files and checkpoints.
/// Safe to repeat. `checkpoints` may be null. Requires: as ArchivedLog::remove_replaced().
Result<archive::Removed> finish_truncation(archive::ArchivedLog& log,
                                           const recovery::Checkpoints* checkpoints,
                                           bool spares_images);

}  // namespace braid::maintenance
