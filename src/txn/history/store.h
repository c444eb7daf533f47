// SPDX-License-Identifier: Apache-2.0
// References to the stored parts of an open graph. The layers below `engine` take this in place of
// the whole open graph.
// Threads: any; each part has its own rules. A Store with a budget belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "base/budget/budget.h"
#include "base/env/env.h"
#include "storage/fragments/fragment_store.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/image.h"
#include "txn/commit/change_source.h"
#include "txn/commit/domain.h"
#include "txn/history/names.h"

namespace braid {
struct RowPolicy;
}  // namespace braid

namespace braid::history {

class OutlineCache;
struct Store;
/// Compiles Store::rows for one schema. The engine supplies it.
using RowFilterSource = std::function<std::shared_ptr<const table::RowFilter>(
    const Store& store, const table::SchemaVersion& version)>;

/// A caller with row rules, for whom a step in the review of a branch is planned on all rows.
struct Proposer {
  std::shared_ptr<const RowPolicy> rows = {};
  /// Its branch is the one that a merge writes to, as in an update.
  bool is_ours = false;
};

/// Every part outlives the Store.
struct Store {
  GraphId graph;
  env::Env& env;
  /// Read-only: only the sequencer appends.
  const log::CommitLog& log;
  const commit::LogChangeSource& changes;
  fragments::FragmentStore& fragments;
  Names& names;
  manifest::RootHolder& roots;
  commit::DomainSet domains;
  RowFilterSource row_filter = {};
  /// If null, each use of a commit's outline reads its record.
  OutlineCache* outlines = nullptr;
  /// If set, every image and history that is read through this Store omits the hidden rows.
  std::shared_ptr<const RowPolicy> rows = {};
  /// If set, it limits all that is done through this Store.
  std::shared_ptr<base::Budget> budget = {};
  /// With its `rows`, a plan fails if it involves a row that they hide (txn/merge/row_sight.h).
  Proposer proposer = {};

  Status poll() const { return budget ? budget->poll() : Status(Unit{}); }
  /// For each turn of a loop over rows, or over commits.
  Status step_row() const { return budget ? budget->step(16) : Status(Unit{}); }
  Status step_commit() const { return budget ? budget->step(256) : Status(Unit{}); }
  /// Counts a part of the call's result, until the budget ends.
  Status keep(std::uint64_t bytes) const { return budget ? budget->hold(bytes) : Status(Unit{}); }
};

/// A base::Reservation on the budget of a Store, if that has one.
class Charge {
 public:
  Charge() = default;
  explicit Charge(const Store& store) : budget_(store.budget) {}
  Charge(Charge&& other) noexcept : budget_(std::move(other.budget_)), bytes_(other.bytes_) {}
  Charge& operator=(Charge&& other) noexcept {
    std::swap(budget_, other.budget_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~Charge() { release(bytes_); }

  /// Also a Store::step_row().
  Status grow(std::uint64_t bytes);
  void release(std::uint64_t bytes);
  std::uint64_t bytes() const { return bytes_; }

 private:
  std::shared_ptr<base::Budget> budget_;
  std::uint64_t bytes_ = 0;
};

/// The store with a budget for one call of the caller, which may be null.
Store with_budget(const Store& store, const Caller* caller);
/// The same under the caller's row policy.
Store seen_by(const Store& store, const Caller* caller);
/// The store with the caller, which may be null, as its `proposer`.
Store proposed_by(Store store, const Caller* caller, bool is_ours = false);
/// As image_of(seen_by(store, caller), root, branch).
table::Image image_seen_by(const Store& store, const Caller* caller,
                           const std::shared_ptr<const manifest::Root>& root,
                           const manifest::Branch& branch);

/// The rows of a branch at a root.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch);
/// The same at an earlier position in the branch's own history.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch, Position up_to);

}  // namespace braid::history
