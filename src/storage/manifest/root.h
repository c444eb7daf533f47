// SPDX-License-Identifier: Apache-2.0
// The root: one immutable object that says everything a reader needs about a graph at one durable
// position. Commits publish by swapping the pointer to it.
//
// Invariants
//   M3  A root shows a durable position, whole: keys and heads of all branches change together.
//   M4  Roots are published in order of position; a reader's root never changes.
// Threads: a Root is immutable; RootHolder may be used from any thread and holds its lock for the
// copy of a pointer only, never across I/O.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "braid/result.h"
#include "storage/manifest/branch.h"
#include "storage/manifest/branch_map.h"
#include "storage/manifest/intent.h"
#include "storage/schema/catalog.h"
#include "storage/state/state_view.h"
#include "storage/table/layers.h"

namespace braid::manifest {

/// Up to where these branches read each incarnation: their own without a limit.
table::Readers readers_of(const BranchMap& branches);
/// What a branch is at first that is forked from the commit; nullopt if none of these branches has
/// it in its history.
std::optional<Branch> fork_at(const BranchMap& branches, const CommitMeta& meta, Position position);
/// If so, every commit that can be read contains the oldest readable one of main.
bool are_all_forked_from_main(const BranchMap& branches);

/// The branch with this incarnation. Of a deleted one that others were forked from, the result has
/// only the incarnation, the forks, and a catalog whose as_of() gives its schemas. Nullopt if no
/// branch reads it.
std::optional<Branch> branch_or_ancestor(const BranchMap& branches, BranchIncarnation incarnation);

struct Root {
  Position position;
  base::Digest hash{};
  Counters counters;
  std::shared_ptr<const Catalogs> catalogs;
  BranchMap branches;
  /// The fragments of all branches.
  std::shared_ptr<const table::Layers> layers = table::Layers::none();
  /// Staged writes under way.
  std::shared_ptr<const Intents> intents = Intents::none();
  /// Effects of durable records that the state has not applied yet.
  std::shared_ptr<const state::Overlay> overlay;
  std::shared_ptr<const state::State> state;

  state::StateView view() const { return {overlay, state}; }
  /// The branch, or nullptr.
  const Branch* branch(std::string_view name) const { return branches.find(name); }
  const Branch* branch(BranchIncarnation incarnation) const { return branches.find(incarnation); }
  /// The branch and what it was forked from, for table::Image.
  std::vector<table::LineageStep> lineage(const Branch& branch) const;
};

class RootHolder {
 public:
  std::shared_ptr<const Root> get() const BRAID_EXCLUDES(mutex_);
  /// Requires: not older than the present root (M4). What the state has applied meanwhile leaves
  /// the overlay of `next`.
  void publish(std::shared_ptr<Root> next) BRAID_EXCLUDES(mutex_);
  /// Drops what the state has applied from the overlay of the present root.
  void applied(Position position) BRAID_EXCLUDES(mutex_);
  /// Up to where the state has applied, as it was last told.
  Position applied() const BRAID_EXCLUDES(mutex_);
  /// `root` as of an earlier position, held like those that were published at it. Whether all of it
  /// is still there can be told from the present root afterwards.
  std::shared_ptr<const Root> hold_as_of(const Root& root, Position position)
      BRAID_EXCLUDES(mutex_);
  /// Every published root that somebody still holds; the present one is the last.
  std::vector<std::shared_ptr<const Root>> held() const BRAID_EXCLUDES(mutex_);

 private:
  mutable env::Mutex mutex_;
  std::shared_ptr<const Root> root_ BRAID_GUARDED_BY(mutex_);
  Position applied_ BRAID_GUARDED_BY(mutex_);
  /// Earlier roots, some of which may be gone.
  std::vector<std::weak_ptr<const Root>> earlier_ BRAID_GUARDED_BY(mutex_);
  /// How many earlier roots there may be before those that are gone are dropped.
  std::size_t earlier_max_ BRAID_GUARDED_BY(mutex_) = 64;

  void note_earlier(const std::shared_ptr<const Root>& root) BRAID_REQUIRES(mutex_);
  /// Replaces the root and returns it.
  std::shared_ptr<const Root> exchange(std::shared_ptr<const Root> next) BRAID_REQUIRES(mutex_);
};

}  // namespace braid::manifest
