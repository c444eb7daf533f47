// SPDX-License-Identifier: Apache-2.0
#include "txn/write/recorded_entries.h"

#include <algorithm>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "storage/state/state_view.h"

namespace braid::write {
namespace {

std::uint64_t known_hash(std::uint64_t scope, const table::EntryDigest& entry, Position commit) {
  constexpr std::uint64_t kOdd = 0x9E3779B97F4A7C15U;
  return entry.hash ^ ((scope + entry.stamp.value_or(commit).value) * kOdd);
}

/// The position of the newest commit or fork.
Position last_event(const manifest::Root& root) {
  Position last;
  for (const manifest::Branch* const branch : root.branches.unordered()) {
    last = std::max({last, Position{branch->incarnation.value},
                     branch->head ? branch->head->position : Position{}});
  }
  return last;
}

}  // namespace

Result<RecordedEntries::Pending> RecordedEntries::filter(commit::PreparedChange& change,
                                                         const manifest::Root& root) const {
  std::vector<table::Mark>& marks = change.built.marks;
  const auto footprint = std::ranges::find(marks, table::MarkKind::kFootprint, &table::Mark::kind);
  const bool is_idle = footprint != marks.end() && !footprint->origin &&
                       change.built.changes.empty() && change.pins.empty() &&
                       change.revision.empty() && change.built.marks.size() == 1;
  if (!is_idle && change.built.entries.empty()) return Pending();
  const commit::BatchContext& context = change.batch.context;
  const BranchIncarnation branch = change.token.branch;
  Pending pending{base::xxh3_128(context.purpose.value_or(""),
                                 base::xxh3_128(context.principal, branch.value).low)
                      .low,
                  0, std::exchange(change.built.entries, {})};
  bool is_known = is_idle && !pending.entries.empty();
  {
    const env::Lock lock(mutex_);
    pending.epoch = epoch_;
    for (const table::EntryDigest& entry : pending.entries)
      is_known = is_known && known_.contains(known_hash(pending.scope, entry, {}));
  }
  if (is_idle && !is_known) {
    const std::uint64_t digest =
        base::xxh3_128(footprint->detail, pending.scope + last_event(root).value).low;
    const std::string key = table::mark_version_prefix({}, branch, table::MarkKind::kIdle, digest);
    BRAID_ASSIGN(const auto earlier, state::newest_at(root.view(), key, root.position));
    is_known = earlier.has_value();
    marks.push_back({.kind = table::MarkKind::kIdle, .row = digest});
  }
  if (is_known) marks.clear();
  return pending;
}

void RecordedEntries::add(const Pending& committed, const commit::Outcome& outcome) {
  constexpr env::Cap kKnownMax{std::size_t{1} << 18U, 4, env::Beyond::kSpills};
  // A change that was built again has other entries.
  if (committed.entries.empty() || outcome.replayed || outcome.attempts > 1) return;
  const env::Lock lock(mutex_);
  if (committed.epoch != epoch_) return;
  if (known_.size() + committed.entries.size() > kKnownMax()) known_.clear();
  for (const table::EntryDigest& entry : committed.entries)
    known_.insert(known_hash(committed.scope, entry, outcome.receipt.position));
}

void RecordedEntries::forget_all() {
  const env::Lock lock(mutex_);
  ++epoch_;
  known_ = {};
}

}  // namespace braid::write
