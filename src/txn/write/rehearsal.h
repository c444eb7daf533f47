// SPDX-License-Identifier: Apache-2.0
// Runs a write twice through the same code. The rehearsal passes every check and gets the real
// results, but the gateway appends nothing. The performance then commits with the same ids, or
// fails before its first commit if a result has changed. Caller::rehearsal carries it to the
// gateway, so an operation needs no code of its own unless one of its commits builds on another.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/caller.h"
#include "txn/commit/promise.h"
#include "txn/write/gateway.h"

namespace braid::write {

class Rehearsal {
 public:
  /// Decides an operation of Method::commit after those that are already staged.
  using Stage = std::function<Result<Value::Object>(const DomainRequest&, commit::Promise&)>;
  struct Operation {
    DomainRequest request;
    std::shared_ptr<commit::Promise> promise;
  };
  /// What a statement of the write takes from the clock and the random source.
  struct Draws {
    DateTime now;
    std::uint64_t random_seed = 0;
    Ulid first_id;
  };

  /// Without `counters`, it reserves no ids.
  Rehearsal(env::Env& env, std::shared_ptr<commit::IdCounters> counters);

  // The owner calls one of these two before each run.
  void begin_rehearsal(Stage stage);
  void begin_performance();
  /// Makes the results of the latest rehearsal binding; see Expectation::accept().
  void accept(std::string_view statement);

  bool is_rehearsing() const { return is_rehearsing_; }
  /// Whether the performance has failed because a result has changed.
  bool is_broken() const { return is_broken_; }
  /// Whether the latest run has asked to write, which a dry run does not.
  bool has_entered() const { return !entries_.empty(); }
  bool has_written() const { return has_written_; }
  /// Whether the latest run has written with Method::commit alone.
  bool has_only_operations() const;
  /// Whether it has also set no condition or purpose other than those of `transaction`.
  bool fits(const WriteOptions& transaction) const;
  /// Whether each of its commits has gone to the Stage.
  bool is_all_staged() const { return is_all_staged_; }
  /// Whether foresee() has been called.
  bool has_plan() const { return has_plan_; }
  /// Those of the latest run, in order.
  const std::vector<Operation>& operations() const { return used_; }
  /// Those of the accepted rehearsal.
  const std::vector<Operation>& promised() const { return promised_; }
  /// Replaces by null what only a commit assigns: the value itself, or its members.
  void blank_unassigned(Value& value) const;

  // For the code that writes.

  /// Records a part of the result, or in the performance compares it.
  Status foresee(const Value::Object& facts);
  /// The commit that the first rehearsal has merged; the zero id for an empty branch.
  std::optional<CommitId>& source() { return source_; }
  const Draws& draws() const { return draws_; }
  /// These two stand in for a commit that builds on an earlier one, and so cannot be rehearsed.
  Receipt stand_in_receipt(std::span<const TypeChange> totals);
  commit::Promise& stand_in_promise(const DomainRequest& request);

  // For the gateway.
  void enter(Method method, const WriteOptions& options);
  Result<commit::Outcome> commit(const Gateway& gateway, commit::PreparedChange& change);
  Result<commit::BranchOutcome> change_branch(const Gateway& gateway,
                                              commit::BranchRequest request);

 private:
  struct Entry {
    Method method;
    std::optional<Fence> fence;
    bool has_version = false;
    std::string purpose;
  };
  using Promises = std::vector<std::shared_ptr<commit::Promise>>;

  void begin(bool is_rehearsing);
  /// The first one of this kind that neither this run nor `taken` has used.
  const Operation* find_promised(const DomainRequest& request, const Promises& taken) const;
  std::shared_ptr<commit::Promise> promise_for(const DomainRequest& request, const Promises& taken);
  Result<commit::Outcome> rehearse(const Gateway& gateway, commit::PreparedChange& change);
  Result<commit::Outcome> perform(const Gateway& gateway, commit::PreparedChange& change);
  Error broken();

  env::Env& env_;
  const std::shared_ptr<commit::IdCounters> counters_;
  const Draws draws_;
  std::optional<CommitId> source_;
  commit::Expectation plan_;
  std::vector<Operation> promised_;

  // Of the latest run.
  Stage stage_;
  bool is_rehearsing_ = true;
  bool is_broken_ = false;
  bool has_written_ = false;
  bool has_plan_ = false;
  bool is_all_staged_ = true;
  std::vector<Entry> entries_;
  std::vector<Operation> used_;
  /// The commit ids and generated keys of a rehearsal.
  std::vector<std::string> unassigned_;
};

/// Null unless the write is rehearsed or performed.
inline Rehearsal* rehearsal_of(const WriteOptions& options) {
  return options.caller != nullptr ? options.caller->rehearsal.get() : nullptr;
}
inline bool is_rehearsed(const WriteOptions& options) {
  const Rehearsal* const rehearsal = rehearsal_of(options);
  return rehearsal != nullptr && rehearsal->is_rehearsing();
}

/// The rehearsal of a bulk write, which only counts its rows.
Result<commit::Outcome> rehearse_counted(const Gateway& gateway, commit::PreparedChange& change,
                                         const table::RowCounts& counts);
table::RowCounts counts_of(std::span<const TypeChange> totals);
/// For Rehearsal::foresee().
Value::Object facts_of(const table::RowCounts& counts);

}  // namespace braid::write
