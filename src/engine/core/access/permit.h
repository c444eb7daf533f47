// SPDX-License-Identifier: Apache-2.0
// Authorisation of the calls on a handle from Graph::as(). A public function gets the core of a
// handle only by stating what it needs; tools/check_layers rejects other ways.
// Threads: one Permit for each call.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/caller.h"
#include "braid/graph.h"
#include "engine/core/guarded.h"
#include "query/datum/budget.h"
#include "storage/manifest/root.h"

namespace braid::engine {

using CallerPointer = std::shared_ptr<const Caller>;

/// One condition for a call. It refers to the call's arguments.
struct Need {
  enum class Kind : std::uint8_t {
    kAction,
    kRevision,
    kCommit,
    kAnyBranch,
    kAllBranches,
    kOperations,
    kAllRows,
    kNone
  };
  Kind kind = Kind::kAction;
  ActionRequest request = {};
  std::string_view revision = {};
  std::span<const DomainRequest> operations = {};
  const CommitId* commit = nullptr;

  Need only_if(bool condition) const { return condition ? *this : Need{Kind::kNone}; }
};

namespace need {

inline Need action(const ActionRequest& request) { return {Need::Kind::kAction, request}; }
inline Need read(std::string_view branch) { return action({Action::kRead, branch}); }
inline Need change(std::string_view branch, std::string_view method) {
  return action({.action = Action::kChange, .branch = branch, .method = method});
}
inline Need on_target(Action what, std::string_view source, std::string_view target,
                      std::string_view method) {
  return action({.action = what, .branch = source, .target_branch = target, .method = method});
}
/// `head`: the branch that HEAD and an empty text stand for.
inline Need revision(std::string_view text, std::string_view head = manifest::kMainBranch,
                     Action what = Action::kRead) {
  return {text.empty() ? Need::Kind::kAction : Need::Kind::kRevision, {what, head}, text};
}
/// For the commit in WriteOptions::resolved, which must outlive the result.
inline Need resolved(const std::optional<CommitId>& commit) {
  if (!commit || commit->ulid.is_zero()) return {Need::Kind::kNone};
  return {.kind = Need::Kind::kCommit, .commit = &*commit};
}
/// For a result that row-level security cannot filter.
inline Need all_rows() { return {Need::Kind::kAllRows}; }
inline Need any_branch() { return {Need::Kind::kAnyBranch}; }
inline Need all_branches() { return {Need::Kind::kAllBranches}; }
/// An empty scope stands for all scopes.
inline Need domain_read(std::string_view name, std::string_view scope) {
  return action({.action = Action::kDomainRead, .domain = name, .scope = scope});
}
/// For a list that omits the scopes which the caller may not read.
inline Need any_scope(std::string_view name) {
  return action({.action = Action::kDomainRead, .domain = name, .is_any_scope = true});
}
inline Need domain_change(std::string_view name, std::string_view scope,
                          std::string_view method = "commit") {
  return action({Action::kDomainChange, {}, {}, name, scope, method});
}
inline Need operations(std::span<const DomainRequest> requests, std::string_view method) {
  return {Need::Kind::kOperations, {.method = method}, {}, requests};
}
/// For a function whose action depends on what it finds. The argument says where it is checked.
inline Need checked_by(std::string_view /*function*/) { return {Need::Kind::kNone}; }

}  // namespace need

/// Options with the caller's actor. They are copied only if there is a caller.
template <class Options>
class CallersOptions {
 public:
  CallersOptions(const CallerPointer& caller, const Options& given) : given_(given) {
    if (caller == nullptr) return;
    Options& copy = copy_.emplace(given);
    if (!caller->actor.empty()) copy.actor = caller->actor;
    if constexpr (requires { copy.caller; }) copy.caller = caller;
  }
  const Options& operator*() const { return copy_ ? *copy_ : given_; }

 private:
  const Options& given_;
  std::optional<Options> copy_;
};

/// The arguments of its constructor outlive it.
class Permit {
 public:
  explicit Permit(const Graph& graph);
  Permit(GraphCore& owner, const CallerPointer& who) : core_(owner), caller_(who) {}

  const CallerPointer& caller() const { return caller_; }
  bool is_checked() const { return caller_ != nullptr && caller_->authorise; }

  Status check(const Need& needed) const {
    if (caller_ != nullptr && caller_->rows != nullptr) BRAID_TRY(check_restricted(needed));
    return is_checked() ? decide(needed) : Status(Unit{});
  }
  /// Needs `what` on a branch whose history has the commit.
  Status check_commit(Action what, const std::optional<manifest::CommitRef>& commit) const;
  /// False for `denied`; other errors are returned.
  Result<bool> allows(const Need& needed) const;
  Result<GraphCore*> core(std::initializer_list<Need> needs) const;

  /// Calls `work` with the core, as guarded() does.
  template <class Work>
  auto run(std::initializer_list<Need> needs, const Work& work) const {
    using Returned = decltype(work(core_));
    return guarded([&]() -> Returned {
      if (caller_ == nullptr) return work(core_);
      BRAID_TRY(core(needs));
      Returned result = work(core_);
      if (!result) return without_hidden_names(result.error());
      return result;
    });
  }

  template <class Options>
  CallersOptions<Options> options(const Options& given) const {
    return {caller_, given};
  }

  /// Removes the items whose need is denied.
  template <class Item, class NeedOf>
  Status filter(std::vector<Item>& items, const NeedOf& need_of) const {
    if (!is_checked()) return Unit{};
    std::vector<Item> kept;
    for (Item& item : items) {
      BRAID_ASSIGN(const bool is_allowed, allows(need_of(item)));
      if (is_allowed) kept.push_back(std::move(item));
    }
    items = std::move(kept);
    return Unit{};
  }
  /// Removes the operations on scopes that the caller may not read.
  Status filter_operations(CommitDetail& detail) const;
  /// Authorises a domain read, runs it, and removes unreadable scopes from a list of scopes.
  Result<QueryResult> read_domain(const DomainRequest& request,
                                  const std::function<Result<QueryResult>()>& read) const;

  /// For one call.
  std::shared_ptr<base::Budget> budget() const;
  /// Fails once the caller has cancelled, or its time is over. Any thread may call the result.
  /// Empty if the caller has neither limit.
  std::function<Status()> interruption() const;
  /// These stop at an interruption. `sink` outlives the result.
  ExportSink interruptible(const ExportSink& sink) const;
  LoadSource interruptible(LoadSource source) const;

 private:
  /// Refuses what a caller with row rules may never do.
  Status check_restricted(const Need& needed) const;
  Status decide(const Need& needed) const;
  Status ask(const ActionRequest& request) const;
  Status check_revision(const Need& needed) const;
  Status check_all_branches(Action what) const;
  Status check_operations(const Need& needed) const;
  Error without_hidden_names(const Error& error) const;

  GraphCore& core_;
  const CallerPointer& caller_;
};

/// `what`: kRead or kExport.
Result<const SnapshotCore*> authorised_core(const Snapshot& snapshot, Action what);
/// For the rest of a domain read.
Result<GraphCore*> authorised_core(const Snapshot& snapshot, const Need& needed);
Permit permit_of(const Snapshot& snapshot);

/// The handle with the same rights and limits, and with this actor unless its caller names one.
/// SQL reads the user tables of a handle's actor.
Graph with_actor(const Graph& graph, std::string actor);

/// Adds the caller's time limit, cancellation and memory pool.
datum::Budget::Limits callers_limits(const CallerPointer& caller, datum::Budget::Limits limits);

}  // namespace braid::engine
