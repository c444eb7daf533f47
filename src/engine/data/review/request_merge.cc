// SPDX-License-Identifier: Apache-2.0
// review::check(), review::assess() and review::merge(), which assess a request in the same way.
#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_names.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/data/review/approvers.h"
#include "engine/data/review/assessments.h"
#include "engine/data/review/request_blockers.h"
#include "txn/commit/conditions.h"
#include "txn/history/diff.h"
#include "txn/revise/join.h"
#include "txn/revise/merge_operation.h"
#include "txn/write/rehearsal.h"

namespace braid::review {
namespace {

void add_blocker(const char* reason, const Error& error, const char* remedy, Readiness& out) {
  const std::string* const own = error.detail("remedy");
  out.blockers.push_back(
      {reason, error.message(), own != nullptr ? base::marked_text(error, *own) : remedy});
}

/// What the commit itself would refuse. `merged` is PlanVerdict::catalog.
Status assess_commit(const engine::Permit& permit, const manifest::Root& root,
                     const domain::StoredRequest& request, const schema::Catalog* merged,
                     const std::optional<Fence>& fence, Readiness& out) {
  const manifest::Branch& target = *root.branch(request.target_branch);
  manifest::StoredFence given;
  if (fence) given = {fence->epoch, std::to_string(fence->token)};
  if (given < target.fence) {
    out.blockers.push_back({"fence", "the target has the fence " + commit::fence_text(target.fence),
                            "pass that fence to the check and the merge if you own the target"});
  }
  const bool changes_schema = merged != nullptr;
  const auto probe = [&](Action action, bool sets_fence = false) {
    return need::action(
        {.action = action,
         .branch = action == Action::kBranchMerge ? std::string_view(request.source) : "",
         .target_branch = request.target,
         .sets_first_fence = sets_fence,
         .is_probe = true});
  };
  // A caller who may not merge at all is waiting for another actor.
  BRAID_ASSIGN(const bool may_merge, permit.allows(probe(Action::kBranchMerge)));
  for (const engine::Need& needed :
       {probe(Action::kSchemaApply).only_if(changes_schema),
        probe(Action::kBranchMerge, true).only_if(fence && target.fence.epoch == 0)}) {
    Status allowed = may_merge ? permit.check(needed) : Unit{};
    if (allowed) continue;
    if (allowed.error().code() != ErrorCode::denied) return allowed;
    add_blocker("permission", allowed.error(), "have an actor with that permission merge it", out);
  }
  if (!changes_schema) return Unit{};
  const Status fits = merge::check_callers_schema(
      permit.caller().get(), *root.catalogs->at(target.catalog)->catalog, *merged);
  if (!fits) add_blocker("schema_policy", fits.error(), "change the policy first", out);
  return Unit{};
}

/// A merge::RequestPlanner.
struct ApprovedMerge {
  const engine::Permit& permit;
  engine::GraphCore& core;
  std::uint64_t number;
  CommitId approved;
  bool delete_source;

  Result<merge::MergePlan> operator()(const history::Store& store,
                                      const history::CommitView& target,
                                      const merge::PlanContext& context) const {
    BRAID_ASSIGN(auto stored, domain::read_request(engine::review_entries(*target.root), number));
    BRAID_ASSIGN(const auto present,
                 engine::assessed_request(permit, store, *target.root, std::move(stored)));
    const Request& request = present.request;
    if (const auto blocker = domain::state_blocker(request, approved))
      return domain::refusal_of(request, *blocker);
    Readiness found;
    BRAID_ASSIGN(found.blockers, blockers_before_plan(store, *target.root, present));
    if (!found.blockers.empty()) return domain::refusal_of(request, found.blockers.front());
    BRAID_ASSIGN(merge::MergePlan plan, merge::plan_requested_merge(store, target, request.source,
                                                                    delete_source, context));
    if (!plan.commit) return plan;
    BRAID_ASSIGN(const auto versions,
                 engine::AssessedVersions::of(store, *target.root, present, permit.caller().get()));
    if (const auto kept = core.slot<engine::Assessments>().verdict(versions)) {
      found.blockers = kept->found.blockers;
    } else {
      if (!request.checks.empty()) context.lock->release();  // they may be slow
      BRAID_TRY(assess_plan(permit, core, target, present, plan, /*warns=*/false, found));
    }
    if (!found.blockers.empty()) return domain::refusal_of(request, found.blockers.front());
    BRAID_TRY(add_merge_operations(store, target, present, {}, *plan.commit));
    return plan;
  }
};

/// Assesses one request at one root, and uses the kept assessment where that is still valid.
class Assessor {
 public:
  /// Each one has a budget of its own.
  Assessor(const engine::Permit& permit, engine::GraphCore& core,
           std::shared_ptr<const manifest::Root> root)
      : permit_(permit),
        core_(core),
        kept_(core.slot<engine::Assessments>()),
        root_(std::move(root)),
        store_(history::proposed_by(history::with_budget(core.store(), permit.caller().get()),
                                    permit.caller().get())) {}

  /// Call it once, before the others.
  Status read(domain::StoredRequest stored) {
    BRAID_ASSIGN(present_, engine::assessed_request(permit_, store_, *root_, std::move(stored)));
    if (!is_open()) return Unit{};
    BRAID_ASSIGN(versions_,
                 engine::AssessedVersions::of(store_, *root_, present_, permit_.caller().get()));
    return Unit{};
  }

  bool is_open() const { return present_.request.state == State::kOpen; }
  Request take_request() { return std::move(present_.request); }

  Result<Readiness> readiness(const CheckOptions& options) const {
    Readiness found;
    if (const auto blocker = domain::state_blocker(present_.request)) {
      found.blockers.push_back(*blocker);
    } else {
      std::shared_ptr<const engine::PlanVerdict> verdict = kept_.verdict(versions_);
      if (verdict == nullptr || (options.warns && !verdict->warns)) {
        BRAID_ASSIGN(verdict, plan_afresh(options.warns));
      }
      found = verdict->found;
      BRAID_ASSIGN(const std::vector<Blocker> first,
                   blockers_before_plan(store_, *root_, present_));
      found.blockers.insert(found.blockers.begin(), first.begin(), first.end());
      BRAID_TRY(assess_commit(permit_, *root_, present_.request, verdict->catalog.get(),
                              options.fence, found));
    }
    for (Blocker& each : found.blockers)
      each.marked = std::exchange(each.remedy, base::plain(each.remedy));
    return found;
  }

  /// Assessment::needs_caller. A request that was sent back waits
  /// for its author.
  Result<bool> needs_caller(const std::string& actor,
                            const std::vector<std::string>& blockers) const {
    const domain::StoredRequest& request = present_.request;
    const auto has = [&](const char* reason) { return std::ranges::count(blockers, reason) > 0; };
    const auto may = [&](Action action, std::string_view from, std::string_view into) {
      return permit_.allows(need::action(
          {.action = action, .branch = from, .target_branch = into, .is_probe = true}));
    };
    const bool is_repeated = request.queue == QueueState::kSentBack;
    if (permit_.caller() != nullptr && permit_.caller()->rows != nullptr) return false;
    if (is_repeated || has("rejected") || has("held")) return false;
    if (blockers.empty()) return may(Action::kBranchMerge, request.source, request.target);
    if (has("conflicts")) return may(Action::kBranchMerge, request.target, request.source);
    if (blockers.size() > 1 || !has("approvals")) return false;
    const std::string own = store_.names.principal_of(store_.graph, actor);
    const auto is_own = [&](const Review& each) { return each.counts && each.by.principal == own; };
    if (request.opened.principal == own || std::ranges::any_of(request.reviews, is_own))
      return false;
    BRAID_ASSIGN(const auto writers, engine::barred_writers(store_, *root_, present_));
    if (writers.contains(own)) return false;
    return may(Action::kBranchReview, request.source, request.target);
  }

  /// Requires: is_open().
  Result<std::uint64_t> size() const {
    if (const auto known = kept_.size(versions_)) return *known;
    const history::Store seen = history::seen_by(core_.store(), permit_.caller().get());
    const std::optional<CommitId>& base = present_.request.base;
    BRAID_ASSIGN(const history::Revision from,
                 base ? history::find_by_prefix(*root_, base->to_string()) : history::Revision());
    BRAID_ASSIGN(const Diff diff,
                 history::diff_commits(seen, *root_, from,
                                       root_->branch(present_.request.source_branch)->head,
                                       {.totals_only = true}));
    std::uint64_t rows = 0;
    for (const TypeChange& each : diff.totals) rows += each.inserted + each.updated + each.deleted;
    kept_.keep(versions_, rows);
    return rows;
  }

 private:
  Result<std::shared_ptr<const engine::PlanVerdict>> plan_afresh(bool warns) const {
    BRAID_ASSIGN(const auto target, merge::head_view(store_, root_, present_.request.target));
    engine::PlanVerdict made{.warns = warns};
    Readiness& found = made.found;
    bool is_repeatable = false;
    auto plan = merge::plan_requested_merge(store_, target, present_.request.source, false, {});
    if (plan) {
      BRAID_ASSIGN(is_repeatable,
                   assess_plan(permit_, core_, target, present_, *plan, warns, found));
      found.plan = std::move(plan->result);
      if (plan->commit) made.catalog = plan->commit->catalog;
    } else if (const ErrorCode code = plan.error().code(); code == ErrorCode::schema_conflict ||
                                                           code == ErrorCode::unsupported ||
                                                           code == ErrorCode::history_reclaimed) {
      add_blocker("unmergeable", plan.error(), "make the change on a new branch", found);
    } else if (const std::string* const reason = plan.error().detail("reason");
               code == ErrorCode::precondition_failed && reason != nullptr) {
      add_blocker(reason->c_str(), plan.error(), "close the request, and open a new one", found);
    } else {
      return plan.error();
    }
    if (warns) BRAID_TRY(merge::find_duplicates(store_, target, found.plan));
    // An incomplete search depends on the caller's limits, so the next caller repeats it.
    made.warns = warns && found.plan.duplicates.is_complete;
    auto verdict = std::make_shared<const engine::PlanVerdict>(std::move(made));
    if (is_repeatable) kept_.keep(versions_, verdict);
    return verdict;
  }

  const engine::Permit& permit_;
  engine::GraphCore& core_;
  engine::Assessments& kept_;
  std::shared_ptr<const manifest::Root> root_;
  history::Store store_;
  engine::PresentRequest present_;
  /// Set for an open request.
  engine::AssessedVersions versions_;
};

/// Keeps the value of one part of an assessment. Only a cancellation is an error of the whole list.
template <class Part>
Status set_part(Result<Part> found, std::optional<Part>& part) {
  if (found) {
    part = *std::move(found);
  } else if (found.error().code() == ErrorCode::cancelled) {
    return found.error();
  }
  return Unit{};
}

void summarise(const Readiness& found, Assessment& out) {
  out.conflicts = found.plan.conflicts.size();
  out.is_ready = found.blockers.empty();
  for (const Blocker& each : found.blockers) {
    if (std::ranges::count(out.blockers, each.reason) == 0) out.blockers.push_back(each.reason);
  }
  if (found.checks.empty()) return;
  const auto failed = std::ranges::find_if_not(found.checks, &CheckResult::passed);
  out.checks = (failed == found.checks.end() ? found.checks.front() : *failed).outcome();
}

/// If an error has kept the queue from deciding, that is what blocks the request.
void name_queue_error(Assessment& out) {
  const std::string& reason = out.request.queue_reason;
  if (reason != kFailedCondition && name_of(base::error_code_named(reason)) != reason) return;
  std::erase(out.blockers, "approvals");
  if (std::ranges::count(out.blockers, reason) == 0)
    out.blockers.insert(out.blockers.begin(), reason);
}

/// A merge of idle writes has no source commit, and so cannot delete its source in its own record.
Status delete_idle_source(Graph& graph, const manifest::Root& now,
                          const domain::StoredRequest& request, const CommitId& commit,
                          const MergeOptions& options) {
  if (now.branch(request.source_branch) == nullptr) return Unit{};
  const auto deleted = graph.delete_branch(
      request.source, {.actor = options.actor, .purpose = options.purpose, .resolved = commit});
  if (deleted) return Unit{};
  return base::after_commit("the request is merged, but its source branch was not deleted",
                            deleted.error());
}

}  // namespace

Result<Readiness> check(const Graph& graph, std::uint64_t number, const CheckOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  return permit.run({need::any_branch()}, [&](engine::GraphCore& core) -> Result<Readiness> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(auto stored, engine::readable_request(permit, *root, number));
    Assessor assessor(permit, core, root);
    BRAID_TRY(assessor.read(std::move(stored)));
    return assessor.readiness(options);
  });
}

Result<std::vector<Assessment>> assess(const Graph& graph, const ListOptions& options) {
  constexpr std::uint64_t kListedBytes = 1024;  // an estimate
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto work = [&](engine::GraphCore& core) -> Result<std::vector<Assessment>> {
    BRAID_ASSIGN(const auto root, core.root());
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    std::map<std::string, std::optional<std::string>> authors;
    WriteOptions asking;
    asking.actor = options.actor;
    const std::string actor = (*permit.options(asking)).actor;
    std::vector<Assessment> all;
    const auto add = [&](domain::StoredRequest&& stored) -> Status {
      Assessor assessor(permit, core, root);
      BRAID_TRY(assessor.read(std::move(stored)));
      Assessment& made = all.emplace_back();
      if (assessor.is_open()) {
        BRAID_TRY(set_part(assessor.size(), made.size));
        std::optional<Readiness> found;
        Result<Readiness> readiness = assessor.readiness({.warns = false});
        if (!readiness && readiness.error().kind() == ErrorKind::kCorrupt)
          made.blockers.emplace_back(name_of(readiness.error().code()));
        BRAID_TRY(set_part(std::move(readiness), found));
        if (found) summarise(*found, made);
        if (found && !actor.empty())
          BRAID_TRY(set_part(assessor.needs_caller(actor, made.blockers), made.needs_caller));
      }
      made.request = assessor.take_request();
      if (made.request.state == State::kOpen) name_queue_error(made);
      Signature& author = made.request.opened;
      const auto [name, is_new] = authors.try_emplace(author.principal);
      if (is_new) name->second = store.names.find(author.principal);
      author.actor = name->second;
      return store.keep(kListedBytes);
    };
    BRAID_TRY(engine::visit_requests(permit, store, *root, options, add));
    return all;
  };
  return permit.run({need::any_branch()}, work);
}

Result<MergeResult> merge(Graph& graph, std::uint64_t number, const CommitId& commit,
                          const MergeOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto work = [&](engine::GraphCore& core) -> Result<MergeResult> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const auto request, engine::readable_request(permit, *root, number));
    BRAID_TRY(permit.check(
        need::on_target(Action::kBranchMerge, request.source, request.target, "merge")));
    if (options.strategy != MergeStrategy::kFail || options.if_source.value_or(commit) != commit) {
      return Error(ErrorCode::bad_request, "a merge request takes no strategy and no other source")
          .with("remedy", kMergeTargetFirst);
    }
    MergeOptions own = *permit.options(options);
    if (own.delete_source) {
      own.branch = request.source;
      BRAID_ASSIGN(const write::Writer* const writer, core.writer());
      BRAID_TRY(writer->authorise(write::Method::delete_branch, own));
    }
    own.branch = request.target;
    if (own.purpose.empty())
      own.purpose = fmt::format("Merge request {}: {}", number, request.title);
    const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
      return merge::commit_planned(writer, lock, fmt::format("{} {}", number, commit.to_string()),
                                   own,
                                   ApprovedMerge{permit, core, number, commit, own.delete_source});
    };
    BRAID_ASSIGN(MergeResult result,
                 engine::run_merge(core, request.target, engine::MergeWork(land)));
    if (result.receipt) core.slot<engine::Assessments>().forget(number);
    if (result.receipt && own.delete_source && !write::is_rehearsed(own)) {
      BRAID_ASSIGN(const auto now, core.root());
      BRAID_TRY(delete_idle_source(graph, *now, request, commit, options));
    }
    return result;
  };
  return engine::then_advance(graph, permit.run({need::all_rows(), need::any_branch()}, work));
}

}  // namespace braid::review
