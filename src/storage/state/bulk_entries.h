// SPDX-License-Identifier: Apache-2.0
// The unique entries of a bulk write. They are read from files, because they need not fit in
// memory.
//
// The overlay refers to them until they are applied. They reach the state in many batches before
// the rest of their record does. That is safe because the record is durable and the keys have
// positions: readers of earlier positions skip them, and a replay after a crash writes the same
// ones. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/state/state.h"

namespace braid::state {

class BulkEntries {
 public:
  struct Entry {
    std::string version_prefix;
    std::string value;
    /// Not set: that of the BulkWrite.
    std::optional<Position> position = {};
  };
  using Visitor = std::function<Status(Entry)>;

  virtual ~BulkEntries() = default;
  /// A version prefix has at most one entry.
  virtual Result<std::optional<Entry>> find(std::string_view version_prefix) = 0;
  /// In any order.
  virtual Status scan(const Visitor& visit) = 0;
  /// What the entries count for in the limits on unapplied writes. It never changes.
  virtual std::uint64_t memory_bytes() const = 0;
  /// Called once the state has the entries. From then on, find() and scan() may omit them.
  virtual void release() {}
};

struct BulkWrite {
  Position position;
  std::shared_ptr<BulkEntries> entries;

  Status for_each_batch(const std::function<Status(std::vector<StateWrite>)>& visit) const;
};

/// Writes the entries to the state, whose position stays, and removes them from `writes`. After an
/// error, the call can be repeated. Requires: their records are durable.
Status apply_bulk_writes(std::vector<BulkWrite>& writes, State& state);

/// Whether the state may have this entry although it is only at `applied`.
bool is_early_entry(std::string_view key, Position applied);

}  // namespace braid::state
