// SPDX-License-Identifier: Apache-2.0
// Reads the records of a shared log through its local mirror. Threads: any.
#pragma once

#include <deque>
#include <memory>

#include "storage/remote/log_bundles.h"
#include "storage/remote/log_mirror.h"

namespace braid::shared {

class LogHistory {
 public:
  /// `storage`: EntryHeader::storage of this log. `bundles` may be null.
  LogHistory(store::LogStore& store, LogMirror& mirror, const Ulid& storage,
             const LogBundles* bundles)
      : store_(store), mirror_(mirror), storage_(storage), bundles_(bundles) {}

  /// Requires: `last` is durable. `history_reclaimed` if a truncation has removed a record.
  Status read(Position first, Position last, const log::RecordVisitor& visit);
  /// Checks the entries up to `head` in the back end, not in the mirror.
  Status verify(const EntryHeader& head);

 private:
  using EntryPointer = std::shared_ptr<const Entry>;

  /// The entry with the record at `position`. The caller will read on up to `last`.
  Result<EntryPointer> entry_at(Position position, Position last);
  Result<store::SlotEntry> fetch(Position position, Position last);
  /// Adds the entry to the mirror, and tells whether it has the record.
  Result<bool> keep(const store::SlotEntry& entry, Position position);
  Error missing(Position position);

  store::LogStore& store_;
  LogMirror& mirror_;
  const Ulid storage_;
  const LogBundles* const bundles_;
  env::Mutex mutex_;
  std::deque<EntryPointer> decoded_ BRAID_GUARDED_BY(mutex_);
};

/// `corrupt` if the mirror has an entry that the back end has lost, which a restore of the back end
/// to an earlier time causes.
Status check_mirror(LogMirror& mirror, store::LogStore& store);

}  // namespace braid::shared
