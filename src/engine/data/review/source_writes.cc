// SPDX-License-Identifier: Apache-2.0
// review::update(), discard() and join(), which commit to the source of a proposal.
#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/error_reason.h"
#include "base/value/fields.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/core/row_resolver.h"
#include "engine/data/review/request_access.h"
#include "storage/schema/evolution.h"
#include "txn/domain/review/objections.h"
#include "txn/domain/review/review_domain.h"
#include "txn/history/visible_domains.h"
#include "txn/history/visible_history.h"
#include "txn/merge/brought_writes.h"
#include "txn/merge/row_sight.h"
#include "txn/revise/discard.h"
#include "txn/revise/join.h"
#include "txn/revise/merge_operation.h"
#include "txn/revise/request_holds.h"
#include "txn/write/rehearsal.h"

namespace braid::review {
namespace {

DomainRequest carry_verdicts(std::uint64_t number, const history::CommitView& source) {
  return domain::request_operation(
      "update", number,
      columnar::make_fields(
          {{"head", domain::commit_argument(history::info_of(source.branch).commit)}}));
}

/// The commit counts hidden rows, so the totals come from its plan, or for a retry from a diff.
Status count_visible_rows(engine::GraphCore& core, const Caller& caller,
                          std::vector<TypeChange> planned, MergeResult& result) {
  if (!result.receipt || result.receipt->sequence == Sequence{}) return Unit{};
  Receipt& receipt = *result.receipt;
  result.changes = std::move(planned);
  if (receipt.replayed) {
    const history::Store store = history::seen_by(core.store(), &caller);
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, receipt.position));
    BRAID_ASSIGN(result.changes, history::visible_totals(store, *root, read));
  }
  const table::RowCounts counts = write::counts_of(result.changes);
  receipt.nodes_inserted = counts.nodes_inserted;
  receipt.nodes_updated = counts.nodes_updated;
  receipt.nodes_deleted = counts.nodes_deleted;
  receipt.edges_inserted = counts.edges_inserted;
  receipt.edges_updated = counts.edges_updated;
  receipt.edges_deleted = counts.edges_deleted;
  return Unit{};
}

/// Commits a plan to the source. The gateway refuses these methods under row rules. Here the plan
/// answers to those rules instead, so the commit is made without them.
Result<MergeResult> commit_to_source(engine::GraphCore& core, write::Method method,
                                     std::string_view identity, MergeOptions options,
                                     const merge::RequestPlanner& plan) {
  const engine::CallerPointer caller = options.caller;
  const bool is_restricted = caller != nullptr && caller->rows != nullptr;
  if (is_restricted) {
    Caller without_rules = *caller;
    without_rules.rows = nullptr;
    options.caller = std::make_shared<const Caller>(std::move(without_rules));
    options.progress = {};  // it counts all rows
  }
  std::deque<history::Store> stores;  // each outlives its plan
  std::vector<TypeChange> totals;
  const auto checked = [&](const history::Store& store, const history::CommitView& source,
                           const merge::PlanContext& context) {
    stores.push_back(history::proposed_by(store, caller.get(), method == write::Method::merge));
    Result<merge::MergePlan> made = plan(stores.back(), source, context);
    if (made) totals = made->result.changes;
    return made;
  };
  const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
    return merge::commit_planned(writer, lock, identity, options, checked, method);
  };
  BRAID_ASSIGN(MergeResult result,
               engine::run_merge(core, options.branch, engine::MergeWork(land)));
  if (!is_restricted) return result;
  const Status counted = count_visible_rows(core, *caller, std::move(totals), result);
  if (!counted)
    return base::after_commit("the change is committed, but cannot be counted", counted.error());
  return result;
}

/// An update from a fork of the source would merge that fork, with its hidden rows.
Status refuse_update_from_fork(const Caller* caller, const manifest::Root& root,
                               const Request& request) {
  const manifest::Branch* const source = root.branch(request.source);
  const manifest::Branch* const target = root.branch(request.target);
  if (source == nullptr || target == nullptr) return Unit{};
  const bool is_fork = request.source == manifest::kMainBranch ||
                       std::ranges::count(root.lineage(*target), source->incarnation,
                                          &table::LineageStep::branch) > 0;
  return is_fork ? history::require_all_rows(caller, "update a branch from one of its forks")
                 : Unit{};
}

/// Whether the target's queue would send the source back as `touched`. Like the queue, it reads
/// all rows. An update may be the remedy for any other refusal of that merge.
Result<bool> touches_queued_target(history::Store store, const history::CommitView& source,
                                   const engine::PresentRequest& present,
                                   const merge::PlanContext& context) {
  if (!present.protection || present.protection->conditions.empty()) return false;
  store.proposer = history::Proposer();
  BRAID_ASSIGN(const history::CommitView target,
               merge::head_view(store, source.root, present.request.target));
  if (present.request.base == history::info_of(target.branch).commit) return false;
  MergeOptions how;
  how.is_repeatable = true;
  merge::PlanContext trial;
  trial.small = context.small;
  const Result<merge::MergePlan> plan =
      merge::plan_requested_merge(store, target, present.request.source, false, trial, how);
  if (plan) return false;
  const Error& error = plan.error();
  if (error.kind() == ErrorKind::kUnavailable || error.code() == ErrorCode::resource_limit)
    return error;
  const std::string* const reason = error.detail("reason");
  return reason != nullptr && *reason == "touched";
}

/// An update moves the merge base, which hides a touch from the queue. So its record objects.
Status add_touch(const history::Store& store, const manifest::Root& root,
                 const domain::StoredRequest& request, std::optional<DomainRequest>& step) {
  if (!step) {
    const commit::DomainView entries = engine::review_entries(root);
    BRAID_ASSIGN(const auto written,
                 entries.written_at(domain::kRequestScope, domain::request_key(request.number)));
    const Position seen = written.value_or(Position{});
    step = domain::request_operation("dequeue", request.number,
                                     columnar::make_fields({{"seen", seen.value}}));
  }
  BRAID_ASSIGN(
      Value subjects,
      merge::subjects_argument(store, root, *root.branch(request.source_branch),
                               *root.branch(request.target_branch), domain::Objection::kTouched));
  columnar::append_field(step->arguments, domain::kSubjectsArgument, std::move(subjects));
  return Unit{};
}

/// A merge::RequestPlanner.
struct RequestUpdate {
  std::uint64_t number;
  std::optional<CommitId> expected;
  const MergeOptions& options;

  Result<merge::MergePlan> operator()(const history::Store& store,
                                      const history::CommitView& source,
                                      const merge::PlanContext& context) const {
    const manifest::Root& root = *source.root;
    BRAID_ASSIGN(auto stored, domain::read_request(engine::review_entries(root), number));
    BRAID_ASSIGN(const auto present, engine::present_request(store, root, std::move(stored)));
    const Request& request = present.request;
    if (const auto blocker = domain::state_blocker(request, expected))
      return domain::refusal_of(request, *blocker);
    BRAID_ASSIGN(const bool is_touched, touches_queued_target(store, source, present, context));
    BRAID_ASSIGN(merge::MergePlan plan, merge::plan_requested_merge(store, source, request.target,
                                                                    false, context, options));
    if (!plan.commit) return plan;
    if (!plan.commit->merge) {
      BRAID_TRY(merge::check_proposal(store, source, *root.branch(request.target), nullptr));
      return plan;
    }
    plan.commit->inherits_schema =
        request.target == manifest::kMainBranch && plan.commit->catalog != nullptr &&
        schema::list_changes(root.catalogs->schema_at(present.base_catalog), source.image.schema())
            .empty() &&
        schema::list_changes(root.catalogs->schema_at(plan.commit->merge->fork.catalog),
                             plan.commit->catalog->schema())
            .empty();
    BRAID_ASSIGN(auto step, plan.result.conflicts.empty()
                                ? std::optional<DomainRequest>()
                                : merge::hold_operation(store, source, request.target));
    // With several bases, no diff has shown a reviewer all the changes.
    if (plan.result.conflicts.empty() && !present.has_several_bases)
      step = carry_verdicts(number, source);
    if (is_touched) BRAID_TRY(add_touch(store, root, present.request, step));
    if (step) plan.commit->operations.push_back(*std::move(step));
    return plan;
  }
};

std::string identity_of_discard(const Discard& what) {
  base::ByteWriter out;
  out.raw("discard");
  out.bytes(what.target);
  out.varint(what.rows.size());
  for (const RowName& row : what.rows) {
    out.u8(row.is_edge ? 1 : 0);
    out.bytes(row.type);
    out.bytes(row.id);
  }
  for (const std::string& property : what.properties) out.bytes(property);
  return std::move(out).take();
}

std::string identity_of_join(const Join& what) {
  Discard named{.rows = {}, .target = what.target};
  for (const RowPair& pair : what.pairs) {
    named.rows.push_back(pair.row);
    named.properties.push_back(pair.target_id);
  }
  return (what.all_edges ? "join edges" : "join") + identity_of_discard(named);
}

// The merge base has the rows that the branch has deleted.
Result<merge::MergePlan> plan_named_discard(const history::Store& store,
                                            const history::CommitView& source, Discard what) {
  if (source.image.schema().is_schemaless() && !what.rows.empty()) {
    BRAID_ASSIGN(const auto* const target, history::find_branch(*source.root, what.target));
    BRAID_ASSIGN(const history::Revision commit,
                 history::merge_base(store, target->head, source.branch.head));
    BRAID_ASSIGN(const history::CommitView base, history::view_of(store, *source.root, commit));
    const table::Image now = merge::proposers_view(store, source).image;
    const table::Image before = merge::proposers_view(store, base).image;
    for (RowName& row : what.rows) {
      BRAID_ASSIGN(const engine::FoundRow found,
                   engine::resolve_row(store, std::array{&now, &before}, row));
      row.id = found.id;
    }
  }
  return merge::plan_discard(store, source, what);
}

Result<merge::MergePlan> plan_named_join(const history::Store& store,
                                         const history::CommitView& source, Join what) {
  const auto resolve = [&](const table::Image& image, const RowName& row) -> Result<std::string> {
    BRAID_ASSIGN(const engine::FoundRow found, engine::resolve_row(store, std::array{&image}, row));
    return found.id;
  };
  if (source.image.schema().is_schemaless() && !what.pairs.empty()) {
    BRAID_ASSIGN(const auto target, merge::head_view(store, source.root, what.target));
    const table::Image own = merge::proposers_view(store, source).image;
    const table::Image theirs = merge::proposers_view(store, target).image;
    for (auto& [row, target_id, subject] : what.pairs) {
      BRAID_ASSIGN(row.id, resolve(own, row));
      BRAID_ASSIGN(target_id, resolve(theirs, {row.type, target_id, row.is_edge}));
    }
  }
  return merge::plan_join(store, source, what);
}

// With a key, the reviewed rows would have merged in the same way.
Result<merge::MergePlan> plan_join_with_verdicts(const history::Store& store,
                                                 const history::CommitView& source,
                                                 const Join& what) {
  BRAID_ASSIGN(merge::MergePlan plan, plan_named_join(store, source, what));
  if (!plan.commit || plan.commit->joined.empty() || what.all_edges || !what.pairs.empty())
    return plan;
  const std::string key = domain::open_request_key(source.branch.incarnation,
                                                   source.root->branch(what.target)->incarnation);
  BRAID_ASSIGN(const auto number,
               domain::read_request_number(engine::review_entries(*source.root), key));
  if (number != 0) plan.commit->operations.push_back(carry_verdicts(number, source));
  return plan;
}

}  // namespace

Result<MergeResult> update(Graph& graph, std::uint64_t number,
                           const std::optional<CommitId>& commit, const MergeOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto work = [&](engine::GraphCore& core) -> Result<MergeResult> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const auto request, engine::readable_request(permit, *root, number));
    BRAID_TRY(permit.check(need::change(request.source, "merge")));
    BRAID_TRY(refuse_update_from_fork(permit.caller().get(), *root, request));
    if (options.strategy > MergeStrategy::kTheirs || options.delete_source || options.if_source) {
      return Error(ErrorCode::bad_request,
                   "an update takes only the strategies fail, ours and theirs, and no options "
                   "about its source");
    }
    MergeOptions own = *permit.options(options);
    own.branch = request.source;
    if (own.purpose.empty())
      own.purpose = fmt::format("Update request {} from {}", number, request.target);
    const std::string identity =
        fmt::format("update {} {}", number, commit ? commit->to_string() : "");
    BRAID_ASSIGN(MergeResult result, commit_to_source(core, write::Method::merge, identity, own,
                                                      RequestUpdate{number, commit, own}));
    BRAID_TRY(engine::submit_updated(permit, core, request, result, own));
    return result;
  };
  return engine::then_advance(graph, permit.run({need::any_branch()}, work));
}

Result<MergeResult> discard(Graph& graph, const Discard& what, const WriteOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto plan = [&](const history::Store& store, const history::CommitView& source,
                        const merge::PlanContext&) {
    return plan_named_discard(store, source, what);
  };
  const auto work = [&](engine::GraphCore& core) {
    return commit_to_source(core, write::Method::revert, identity_of_discard(what),
                            MergeOptions{*permit.options(options)}, plan);
  };
  return permit.run(
      {need::change(options.branch, "revert"), need::read(options.branch), need::read(what.target)},
      work);
}

Result<MergeResult> join(Graph& graph, const Join& what, const WriteOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto plan = [&](const history::Store& store, const history::CommitView& source,
                        const merge::PlanContext&) {
    return plan_join_with_verdicts(store, source, what);
  };
  const auto work = [&](engine::GraphCore& core) -> Result<MergeResult> {
    if (!what.dry_run) {
      return commit_to_source(core, write::Method::join, identity_of_join(what),
                              MergeOptions{*permit.options(options)}, plan);
    }
    BRAID_ASSIGN(auto root, core.root());
    const history::Store store = history::proposed_by(
        history::with_budget(core.store(), permit.caller().get()), permit.caller().get());
    BRAID_ASSIGN(const auto source, merge::head_view(store, std::move(root), options.branch));
    BRAID_ASSIGN(merge::MergePlan made, plan_named_join(store, source, what));
    return std::move(made.result);
  };
  return permit.run({need::change(options.branch, "join").only_if(!what.dry_run),
                     need::read(options.branch), need::read(what.target)},
                    work);
}

}  // namespace braid::review

namespace braid::engine {

Status submit_updated(const Permit& permit, GraphCore& core, const domain::StoredRequest& request,
                      const MergeResult& update, const MergeOptions& options) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto protection,
               domain::read_protection(review_entries(*root), request.target_branch));
  if (!update.receipt || !protection || protection->conditions.empty() ||
      (options.caller != nullptr && options.caller->rehearsal != nullptr))
    return Unit{};
  const manifest::Branch* const source = root->branch(request.source_branch);
  const std::optional<CommitId> head =
      source != nullptr ? history::info_of(*source).commit : std::nullopt;
  WriteOptions own;
  own.actor = options.actor;
  const auto submitted = commit_review(
      permit, core,
      domain::request_operation(
          "submit", request.number,
          columnar::make_fields(
              {{"commit",
                domain::commit_argument(update.receipt->commit ? update.receipt->commit : head)}})),
      own);
  // The request has ended or moved since, as it may have before a retry.
  if (submitted || submitted.error().code() == ErrorCode::precondition_failed) return Unit{};
  return base::after_commit("the request is updated, but not submitted to the queue",
                            submitted.error());
}

}  // namespace braid::engine
