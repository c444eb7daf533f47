// SPDX-License-Identifier: Apache-2.0
// Change sets by position: from the log, through a small cache, and from a group that is being
// decided and is in no log yet.
// Threads: LogChangeSource any thread; GroupChangeSource its leader's.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/env/cache.h"
#include "storage/log/log.h"
#include "storage/table/image.h"

namespace braid::commit {

class LogChangeSource : public table::ChangeSource {
 public:
  /// What the cache takes for each change set beside its text, about.
  static constexpr std::size_t kEntryBytes = 256;

  /// Keeps recently read change sets, up to `cache_bytes_max` with all that they take.
  explicit LogChangeSource(
      const log::CommitLog& log,
      std::size_t cache_bytes_max = env::CachePool::of_process().stream_bytes())
      : log_(log), cache_({.bytes_max = cache_bytes_max}) {}

  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override;
  Result<std::shared_ptr<const std::string>> find_changes(Position position) const override;
  Position durable_up_to() const override { return log_.tail().last; }
  /// Spares the first reader of a fresh commit the way to the disk.
  void remember(Position position, std::shared_ptr<const std::string> changes) const;
  void clear() const;

 private:
  const log::CommitLog& log_;
  mutable env::Cache<Position, std::shared_ptr<const std::string>> cache_;
};

class GroupChangeSource : public table::ChangeSource {
 public:
  /// `previous`: of the group in flight before this one, or nullptr.
  GroupChangeSource(const table::ChangeSource& log, const GroupChangeSource* previous)
      : log_(log), previous_(previous) {}
  /// Requires: a position beyond all that were added.
  void add(Position position, std::shared_ptr<const std::string> changes) {
    pending_.push_back({position, std::move(changes)});
  }
  /// What it had is in the log.
  void forget_previous() { previous_ = nullptr; }
  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override;
  Result<std::shared_ptr<const std::string>> find_changes(Position position) const override;
  Position durable_up_to() const override;

 private:
  /// Null unless this group or the previous one has a change set at the position.
  std::shared_ptr<const std::string> pending_at(Position position) const;

  const table::ChangeSource& log_;
  const GroupChangeSource* previous_;
  struct Pending {
    Position position;
    std::shared_ptr<const std::string> changes;
  };
  std::vector<Pending> pending_;  // ascending
};

}  // namespace braid::commit
