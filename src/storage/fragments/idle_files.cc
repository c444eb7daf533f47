// SPDX-License-Identifier: Apache-2.0
// Files that a compaction has replaced stay on disk for past commits, but need not stay in memory.
// Only new files replace others, so idle ones are closed as those of new operations are opened.
#include "storage/fragments/fragment_store.h"
#include "storage/index/index_store.h"

namespace braid::fragments {

void FragmentStore::close_idle(std::string_view opened) const {
  constexpr std::uint64_t kOperationsPerSweep = 8;
  const std::string_view operation = opened.substr(0, opened.find('-'));  // ids ascend with time
  if (operation <= newest_operation_) return;
  newest_operation_ = operation;
  if (++operations_seen_ % kOperationsPerSweep != 0) return;
  const ObjectNames idle = std::exchange(idle_, {});
  const auto is_unused = [](const auto& entry) { return entry.second.use_count() == 1; };
  const auto is_idle = [&](const auto& entry) {
    return is_unused(entry) && idle.contains(entry.first);
  };
  std::erase_if(open_packed_, is_idle);
  std::erase_if(open_, is_idle);
  std::erase_if(open_deletes_, is_unused);
  ObjectNames open;
  for (const auto& entry : open_) open.insert(entry.first);
  const auto is_closed = [&](const std::string& name) {
    return idle.contains(name) && !open.contains(name);
  };
  std::erase_if(open_indexes_, [&](const auto& entry) { return is_closed(entry.first); });
  secondary_->close(is_closed);
  idle_ = std::move(open);
}

}  // namespace braid::fragments
