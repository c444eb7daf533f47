// SPDX-License-Identifier: Apache-2.0
// Copies of many log entries in one object, for a store that takes a request for each entry
// (docs/formats/shared.md). A bundled entry is used only if the hash chain leads from it to an
// entry that was read from its own slot, so a damaged or missing bundle costs only time.
// Threads: read() any; the others one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/env/worker.h"
#include "storage/remote/log_mirror.h"
#include "storage/remote/store/stores.h"

namespace braid::shared {

/// What the key of a bundle says about it.
struct Bundle {
  Position first;
  Position last;
  /// 0, or one more than that of the bundles which it repeats.
  std::uint64_t level = 0;
  std::uint64_t size_bytes = 0;

  std::string key() const;
};

class LogBundles {
 public:
  /// `storage`: EntryHeader::storage of this log.
  LogBundles(store::Stores stores, env::Workers& workers, const Ulid& storage)
      : stores_(std::move(stores)), workers_(workers), storage_(storage) {}

  /// Consecutive entries with records, of which the first has the one at `first`. They may end
  /// before `last`. Empty if the bundles do not help. Requires: `last` is durable.
  Result<std::vector<store::SlotEntry>> read(Position first, Position last) const;

  /// `stored`: list_checkpoints(). The log has the records from `first` to `last`.
  void start_writing(const std::vector<store::ObjectInfo>& stored, Position first, Position last);
  /// Call it for each entry with records. Returns whether a bundle is due.
  bool count_entry();
  /// Bundles the entries before `end`, as far as the mirror has them. The log begins at `first`.
  /// After a failure, the next bundle includes them.
  void write(LogMirror& mirror, Position first, Position end);
  /// After a truncation at `first`, which deletes the bundles that begin before it.
  void restart(LogMirror& mirror, Position first, Position end);
  /// Deletes the bundle of the last write().
  void withdraw_last();

 private:
  store::Stores stores_;
  env::Workers& workers_;
  const Ulid storage_;
  /// The fewest bundles that cover the log, in order. Nothing before start_writing().
  std::optional<std::vector<Bundle>> written_;
  std::string last_key_;
  /// At most this many entries follow the last bundle.
  std::uint64_t unbundled_ = 0;
};

}  // namespace braid::shared
