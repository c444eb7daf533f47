// SPDX-License-Identifier: Apache-2.0
// A snapshot with uncommitted writes on top, and everything that was read from it.
//
// Other commits reach the state store meanwhile, at the positions after the snapshot. To stay apart
// from them, staged rows belong to a private fork of the branch, and staged domain entries take the
// position of the snapshot itself. Both exist only in this object's overlay.
// Threads: one at a time.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/budget/budget.h"
#include "storage/table/effects.h"
#include "txn/commit/domain_decision.h"
#include "txn/commit/domain_reads.h"
#include "txn/commit/prepared_change.h"
#include "txn/history/private_fork.h"
#include "txn/history/store.h"

namespace braid::engine {

class GraphCore;
class SnapshotCore;

/// The position at which the domain entries of an image's view are read.
Result<Position> domain_position(const table::Image& image);
/// Answers a domain read at `reads.position`, and adds what it read.
Result<QueryResult> read_recorded(const commit::DomainSet& domains, const state::StateView& view,
                                  const DomainRequest& request, commit::DomainReads& reads,
                                  base::Budget* budget = nullptr);

/// A private fork of a snapshot. Its cached views end with it.
class PrivateFork final : public history::PrivateFork {
 public:
  /// The snapshot outlives it.
  explicit PrivateFork(const SnapshotCore& snapshot);
  ~PrivateFork() override;
  PrivateFork(const PrivateFork&) = delete;
  PrivateFork& operator=(const PrivateFork&) = delete;

 private:
  std::weak_ptr<GraphCore> core_;
};

class StagingArea {
 public:
  /// The snapshot outlives it.
  explicit StagingArea(const SnapshotCore& snapshot);

  /// Runs `build` on the staged graph and stages its changes. After an error nothing is staged, and
  /// every table counts as read, because the error may tell of any.
  Status stage_rows(const commit::BuildFunction& build);
  /// The two halves of stage_rows(). What the first has read is recorded also without the second.
  Result<table::BuiltChanges> build_rows(const commit::BuildFunction& build);
  Status stage_built(table::BuiltChanges built);
  /// Runs `build` on the snapshot, without the staged rows, and records only what it reads.
  Status record_reads(const commit::BuildFunction& build);
  /// Runs `build` on the staged graph, and neither stages nor records anything.
  Status peek(const commit::BuildFunction& build) const;
  void record_all_tables();
  /// Decides the operation on the staged entries, and stages its effect.
  /// Returns its result, which it also proposes to `promise` unless that is null.
  Result<Value::Object> stage_operation(const DomainRequest& request,
                                        commit::Promise* promise = nullptr);
  /// For a step that stages only operations: unstage() removes those after the mark.
  PrivateFork::Mark mark() const { return fork_.mark(); }
  void unstage(PrivateFork::Mark since) { fork_.remove_entries(std::move(since)); }
  Result<QueryResult> read(const DomainRequest& request);

  const std::shared_ptr<commit::DomainReads>& domain_reads() const { return domain_reads_; }
  /// The net change to the snapshot. Its predicates must not outlive this object.
  Result<table::BuiltChanges> net_changes() const;
  /// The sums over all that has been staged.
  const table::VectorGaps& vector_gaps() const { return vector_gaps_; }
  /// Adds the warnings for what has been staged since vector_gaps() was `earlier`.
  void add_vector_warnings(const table::VectorGaps& earlier, QueryResult& result) const;
  /// An estimate of the memory of what is staged and recorded.
  std::uint64_t bytes() const;

 private:
  table::Image image() const;
  /// Applies the row rules, and records what `build` reads.
  Result<table::BuiltChanges> build_on(const table::Image& on, const commit::BuildFunction& build);
  void add_footprint(table::Footprint footprint, BranchIncarnation read_on);
  Status check_endpoints(const table::ChangeSet& changes) const;
  /// Returns whether the row is written for the first time.
  bool add_written(TableId table, const std::string& id);
  void add_recreated(table::NotedRow row);
  void add_uses(const table::BuiltChanges& built);

  const SnapshotCore& snapshot_;
  const history::Store& store_;
  Position position_;
  PrivateFork fork_;
  std::map<TableId, std::set<std::string>> written_;
  /// What the statements did to rows besides leaving their values. It becomes the commit's marks.
  std::set<table::NotedRow> recreated_;
  /// The footprint: of the queries before the first write, of the statements up to the last one,
  /// and of the results since then, on which no write can rely.
  table::FootprintBuilder first_reads_;
  table::FootprintBuilder uses_;
  table::FootprintBuilder last_reads_;
  std::vector<table::Absorption> absorptions_;
  std::vector<table::Term> merged_patterns_;
  table::VectorGaps vector_gaps_;

  /// With the parts that were read, as in table::PartialRead; none if it was read whole.
  std::map<std::string, std::vector<std::optional<table::Term>>> keys_read_;
  bool has_read_declarations_ = false;
  std::set<TableId> tables_read_;
  std::vector<table::Predicate> predicates_;
  std::shared_ptr<commit::DomainReads> domain_reads_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::engine
