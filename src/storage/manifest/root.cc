// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/root.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/assert.h"
#include "storage/manifest/hidden_branch.h"

namespace braid::manifest {

std::vector<table::LineageStep> Root::lineage(const Branch& branch) const {
  std::vector<table::LineageStep> steps;
  // One that only would be has no rows of its own.
  const bool has_rows = branch.incarnation != BranchIncarnation{} || branch.forks.empty();
  if (has_rows) steps.push_back({branch.incarnation, position});
  for (const Fork& fork : branch.forks) steps.push_back({fork.branch, fork.position});  // M5
  return steps;
}

table::Readers readers_of(const BranchMap& branches) {
  std::vector<Fork> reads;
  const bool has_main = branches.find(kMainIncarnation) != nullptr;
  for (const Branch* const branch : branches.unordered()) {
    reads.push_back({branch->incarnation, table::kNoLimit});
    for (const Fork& fork : branch->forks) {
      if (!has_main || fork.branch != kMainIncarnation) reads.push_back(fork);
    }
  }
  std::ranges::sort(reads, {}, [](const Fork& read) { return read.branch.value; });
  table::Readers readers;
  for (const Fork& read : reads) {
    Position& up_to = readers.try_emplace(readers.end(), read.branch)->second;
    up_to = std::max(up_to, read.position);
  }
  return readers;
}

std::optional<Branch> fork_at(const BranchMap& branches, const CommitMeta& meta,
                              Position position) {
  Branch fork;
  fork.head = CommitRef{meta.id, position};
  fork.version = meta.version;
  fork.content_hash = meta.content_hash;
  fork.committed_ms = meta.committed_ms;
  fork.catalog = meta.catalog;
  fork.forks.push_back({meta.branch, position});
  const auto append = [&](std::vector<Fork>::const_iterator from, const Branch& branch) {
    fork.forks.insert(fork.forks.end(), from, branch.forks.end());
    return std::optional(fork);
  };
  const Branch* const living = branches.find(meta.branch);
  if (living != nullptr) return append(living->forks.begin(), *living);
  const Branch* const merged = branches.find(merge_reference_name(meta.branch));
  if (merged != nullptr && !merged->forks.empty() && merged->forks.front().position >= position)
    return append(std::next(merged->forks.begin()), *merged);
  for (const Branch* const branch : branches.unordered()) {
    const auto at = std::find_if(branch->forks.begin(), branch->forks.end(), [&](const Fork& of) {
      return of.branch == meta.branch && of.position >= position;
    });
    if (at != branch->forks.end()) return append(std::next(at), *branch);
  }
  return std::nullopt;
}

bool are_all_forked_from_main(const BranchMap& branches) {
  return std::ranges::all_of(branches.unordered(), [](const Branch* branch) {
    return branch->incarnation == kMainIncarnation ||
           (!branch->forks.empty() && branch->forks.back().branch == kMainIncarnation);
  });
}

std::optional<Branch> branch_or_ancestor(const BranchMap& branches, BranchIncarnation incarnation) {
  if (const Branch* const living = branches.find(incarnation)) return *living;
  std::optional<Branch> ancestor;
  Position reach;
  for (const Branch* const branch : branches.unordered()) {
    const auto at = std::ranges::find(branch->forks, incarnation, &Fork::branch);
    if (at == branch->forks.end() || at->position <= reach) continue;
    reach = at->position;
    ancestor.emplace();
    ancestor->incarnation = incarnation;
    ancestor->forks.assign(std::next(at), branch->forks.end());
    ancestor->catalog = branch->catalog;
  }
  return ancestor;
}

std::shared_ptr<const Root> RootHolder::get() const {
  const env::Lock lock(mutex_);
  return root_;
}

void RootHolder::publish(std::shared_ptr<Root> next) {
  std::shared_ptr<const Root> previous;  // destroyed after the lock is released
  const env::Lock lock(mutex_);
  BRAID_ASSERT(root_ == nullptr || root_->position <= next->position);  // M4
  next->overlay = next->overlay->without(applied_);
  // M3: keys and heads of all branches with one pointer.
  previous = exchange(std::move(next));
}

std::shared_ptr<const Root> RootHolder::exchange(std::shared_ptr<const Root> next) {
  if (root_ != nullptr) note_earlier(root_);
  return std::exchange(root_, std::move(next));
}

void RootHolder::note_earlier(const std::shared_ptr<const Root>& root) {
  if (earlier_.size() >= earlier_max_) {
    std::erase_if(earlier_, [](const auto& earlier) { return earlier.expired(); });
    earlier_max_ = std::max<std::size_t>(64, 2 * earlier_.size());
  }
  earlier_.push_back(root);
}

std::shared_ptr<const Root> RootHolder::hold_as_of(const Root& root, Position position) {
  auto held = std::make_shared<Root>(root);
  held->position = position;
  const env::Lock lock(mutex_);
  note_earlier(held);
  return held;
}

std::vector<std::shared_ptr<const Root>> RootHolder::held() const {
  std::vector<std::shared_ptr<const Root>> out;
  const env::Lock lock(mutex_);
  for (const auto& root : earlier_) {
    if (auto held = root.lock()) out.push_back(std::move(held));
  }
  if (root_ != nullptr) out.push_back(root_);
  return out;
}

void RootHolder::applied(Position position) {
  std::shared_ptr<const Root> previous;
  const env::Lock lock(mutex_);
  BRAID_ASSERT(root_ != nullptr);
  applied_ = position;
  auto next = std::make_shared<Root>(*root_);
  next->overlay = root_->overlay->without(position);
  previous = exchange(std::move(next));
}

Position RootHolder::applied() const {
  const env::Lock lock(mutex_);
  return applied_;
}

}  // namespace braid::manifest
