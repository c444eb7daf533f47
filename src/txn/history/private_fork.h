// SPDX-License-Identifier: Apache-2.0
// Records that follow the head of a branch, and that exist only in memory.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/manifest/root.h"
#include "storage/table/effects.h"
#include "txn/history/store.h"

namespace braid::history {

class PrivateFork : private table::ChangeSource {
 public:
  /// All arguments outlive it.
  PrivateFork(const Store& store, const manifest::Root& root, const manifest::Branch& parent);
  ~PrivateFork() override = default;
  PrivateFork(const PrivateFork&) = delete;
  PrivateFork& operator=(const PrivateFork&) = delete;

  /// Adds a record with these rows, and returns its place.
  table::RecordPlace add_record(const table::ChangeSet& changes, const schema::Schema& schema);
  void add_entries(const std::vector<state::StateWrite>& writes,
                   const std::vector<state::BulkWrite>& bulk = {});

  using Mark = std::shared_ptr<const state::Overlay>;
  Mark mark() const { return overlay_; }
  /// Requires: no record has been added since.
  void remove_entries(Mark since) { overlay_ = std::move(since); }

  BranchIncarnation branch() const { return branch_; }
  state::StateView view() const;
  /// The image must not outlive the fork.
  table::Image image(const std::shared_ptr<const table::SchemaVersion>& version,
                     table::Pinned pinned) const;
  /// An estimate of the memory of the records and entries.
  std::uint64_t bytes() const { return bytes_; }

 private:
  using Encoded = std::shared_ptr<const std::string>;

  Result<Encoded> changes_at(Position position) const override;
  Result<Encoded> find_changes(Position position) const override;
  /// A record is never replaced, and no other fork has this number.
  Position durable_up_to() const override { return last(); }
  Position last() const { return Position{root_.position.value + encoded_.size()}; }

  const Store& store_;
  const manifest::Root& root_;
  const manifest::Branch& parent_;
  BranchIncarnation branch_;
  std::shared_ptr<const state::Overlay> overlay_;
  /// The change sets at the positions after the root.
  std::vector<Encoded> encoded_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::history
