// SPDX-License-Identifier: Apache-2.0
#include "txn/revise/merge_operation.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "base/util/warnings.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/history/history.h"
#include "txn/history/picks.h"
#include "txn/load/refresh_history.h"
#include "txn/load/refresh_plan.h"
#include "txn/merge/foreseen_plan.h"
#include "txn/merge/merge_receipt.h"
#include "txn/merge/planned_rows.h"
#include "txn/merge/request_endings.h"
#include "txn/revise/join.h"
#include "txn/revise/request_holds.h"
#include "txn/undo/overtaken_undo.h"
#include "txn/undo/undo.h"
#include "txn/write/branch_operation.h"
#include "txn/write/rehearsal.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

using history::CommitView;
using history::Revision;
using Outcome = MergeResult::Outcome;

/// The branch that `source` names, which the merge is to delete.
Result<const manifest::Branch*> branch_to_delete(const CommitView& target,
                                                 std::string_view source) {
  Result<const manifest::Branch*> branch = history::find_branch(*target.root, source);
  if (branch && source != manifest::kMainBranch && source != target.branch.name) return branch;
  return Error(ErrorCode::bad_request,
               "only a source branch other than main and the target can be deleted")
      .with("source", std::string(source));
}

Result<MergePlan> plan_commit_merge(const history::Store& store, const CommitView& target,
                                    const MergeSession& session, const Revision& source,
                                    const MergeOptions& options, const PlanContext& context,
                                    bool ignores_pending = false) {
  BranchIncarnation deleted;
  if (session.delete_source) {
    BRAID_ASSIGN(const manifest::Branch* const found, branch_to_delete(target, session.source));
    deleted = found->incarnation;
  }
  const manifest::Branch* const branch = target.root->branch(session.source);
  BRAID_ASSIGN(
      MergePlan plan,
      plan_merge_of(
          store, target, source, branch != nullptr && branch->head == source ? branch : nullptr,
          {options.strategy, &session.resolutions, options.keep_both, options.is_repeatable},
          context, undo::find_overtaken_rows));
  if (!plan.commit) return plan;
  plan.result.source_deleted = session.delete_source;
  if (!plan.commit->merge) return plan;
  plan.commit->merge->deleted = deleted;
  if (ignores_pending) return plan;
  plan.commit->fits_head =
      [has_same_bases = std::move(plan.commit->fits_head)](const CommitView& head) -> Result<bool> {
    BRAID_ASSIGN(const auto pending, find_session(head));
    return pending ? Result<bool>(false) : has_same_bases(head);
  };
  return plan;
}

Result<MergePlan> plan_branch_merge(const history::Store& store, const CommitView& target,
                                    const MergeSession& session, const MergeOptions& options,
                                    const PlanContext& context = {}, bool ignores_pending = false) {
  BRAID_ASSIGN(const Revision source, history::resolve_once(store, *target.root, session.source,
                                                            target.branch.name, context.source));
  return plan_commit_merge(store, target, session, source, options, context, ignores_pending);
}

Result<MergePlan> plan_session_replay(const history::Store& store, const CommitView& target,
                                      const MergeSession& session, MergeStrategy strategy,
                                      const PlanContext& context = {}) {
  if (session.replay->refreshed) return plan_pending_refresh(store, target, session);
  BRAID_ASSIGN(const Revision commit, session.source.empty()
                                          ? Revision()
                                          : history::find_by_prefix(*target.root, session.source));
  const Decisions decisions{strategy, &session.resolutions};
  const ReplayKind& kind = *session.replay;
  if (kind.undo)
    return undo::plan_undo(store, target, {*kind.undo, commit, kind.principal}, decisions, context);
  BRAID_ASSIGN(MergePlan plan,
               undo::plan_commit_replay(store, target, *commit, false, decisions, context));
  if (plan.commit) plan.commit->trace = history::pick_trace(commit->id);
  if (!plan.commit || plan.result.changes.empty()) return plan;
  BRAID_ASSIGN(const PickedRefreshes picked, picked_refreshes(store, target, commit->position));
  plan.commit->marks.insert(plan.commit->marks.end(), picked.marks.begin(), picked.marks.end());
  if (!picked.is_whole) {
    plan.result.warnings.emplace_back(base::note(
        "picked_refresh",
        "this refresh follows one that the branch lacks, so later refreshes treat its changes as "
        "corrections; refresh the branch from the same files, and they follow the files again"));
  }
  return plan;
}

Result<PendingMerge> plan_pending(const history::Store& store, const CommitView& target,
                                  const MergeSession& session) {
  MergeOptions manual;
  manual.strategy = MergeStrategy::kManual;
  BRAID_ASSIGN(MergePlan plan,
               session.replay ? plan_session_replay(store, target, session, MergeStrategy::kManual)
                              : plan_branch_merge(store, target, session, manual));
  PendingMerge pending{session.source, session.delete_source, std::move(plan.result)};
  if (!session.replay) return pending;
  const auto& [kind, principal, refreshed] = *session.replay;
  pending.is_refresh = refreshed.has_value();
  if (refreshed) pending.source = *refreshed;
  pending.is_cherry_pick = !kind && !refreshed;
  if (kind) pending.undo = Undo{session.source, *kind};
  if (kind == Undo::Kind::kActor)
    pending.undo->actor = history::signer_of(store, principal).value_or(principal);
  if (kind == Undo::Kind::kPurpose) pending.undo->purpose = principal;
  return pending;
}

/// The pending session if it is of this source, otherwise a new one.
Result<MergeSession> session_for(const std::optional<MergeSession>& pending,
                                 std::string_view source, const MergeOptions& options) {
  MergeSession session = pending.value_or(MergeSession{std::string(source)});
  session.delete_source = session.delete_source || options.delete_source;
  if (session.source == source && !session.replay) return session;
  return other_is_pending(session, options);
}

struct ReplaySession {
  MergeSession session;
  bool is_pending = false;
  /// Another one that is pending. It hinders only a manual replay.
  std::optional<MergeSession> other = {};
};

Result<ReplaySession> replay_session(const history::Store& store, const CommitView& target,
                                     const ReplayKind& kind, std::string_view revision,
                                     const MergeOptions& options) {
  if (options.delete_source) {
    return Error(ErrorCode::unsupported, "only a merge can delete its source")
        .with("remedy", "delete the branch afterwards");
  }
  BRAID_ASSIGN(
      const Revision commit,
      revision.empty() && kind.undo == Undo::Kind::kPurpose
          ? Result<Revision>(Revision())
          : history::resolve_once(store, *target.root, revision, options.branch, options.resolved));
  if (!commit && kind.undo.value_or(Undo::Kind::kCommit) == Undo::Kind::kCommit) {
    return Error(ErrorCode::not_found, "the branch has no commit")
        .with("revision", std::string(revision));
  }
  MergeSession own{.source = commit ? commit->id.to_string() : "", .replay = kind};
  BRAID_ASSIGN(std::optional<MergeSession> pending, find_session(target));
  if (pending && pending->replay == kind && pending->source == own.source)
    return ReplaySession{*std::move(pending), true};
  return ReplaySession{std::move(own), false, std::move(pending)};
}

Error with_undo_remedy(const Error& error) {
  const std::string* const reason = error.detail("reason");
  if (reason == nullptr || *reason != "protected") return error;
  return base::without_detail(error, "remedy")
      .with("remedy", "add <request> to revert on a new branch and open a merge request"_refs);
}

Status check_source_commit(std::string_view source, const MergeResult& plan,
                           const MergeOptions& options) {
  const CommitId actual = plan.source.value_or(CommitId{});
  if (!options.if_source || *options.if_source == actual) return Unit{};
  return Error(ErrorCode::precondition_failed, "the source of the merge is at another commit")
      .with("source", std::string(source))
      .with("expected", options.if_source->to_string())
      .with("actual", actual.to_string());
}

/// Each attempt merges the commit of the `first` one, or that of the rehearsal. But a branch that
/// is deleted must be merged in full.
Result<Revision> source_to_merge(const history::Store& store, const CommitView& target,
                                 const MergeSession& session, const MergeOptions& options,
                                 const std::optional<Revision>& first) {
  const std::string& source = session.source;
  BRAID_ASSIGN(Revision merged, history::resolve(store, *target.root, source, options.branch));
  const auto rehearsed = options.if_source ? std::nullopt : rehearsed_source(options);
  if (first && !session.delete_source) {
    merged = *first;
  } else if (rehearsed && !session.delete_source) {
    BRAID_ASSIGN(merged,
                 history::resolve_once(store, *target.root, source, options.branch, rehearsed));
  }
  const Status same =
      history::check_unmoved(source, merged, options.resolved ? options.resolved : rehearsed);
  if (same) return merged;
  return Error(same.error().code(),
               "a concurrent commit changed the source of the merge; run it again",
               same.error().details());
}

Result<MergeSession> required_session(const CommitView& target) {
  BRAID_ASSIGN(std::optional<MergeSession> session, find_session(target));
  if (session) return *std::move(session);
  return Error(ErrorCode::not_found, "no manual merge is pending on this branch")
      .with("branch", target.branch.name)
      .with("remedy",
            "name its target with <into>, or start one by merging with the manual strategy"_refs);
}

base::Digest request_digest(write::Method method, std::string_view source,
                            const MergeOptions& options) {
  const std::string flags{static_cast<char>(options.strategy), options.delete_source ? '1' : '0'};
  return base::sha256(
      {write::traits_of(method).surface, "\n", flags, source, options.keep_both ? "\nboth" : ""});
}

Status check_resolution(const ConflictResolution& resolution,
                        const std::vector<MergeConflict>& conflicts, const schema::Schema& schema) {
  using Kind = MergeConflict::Kind;
  const auto conflict = std::ranges::find(conflicts, resolution.conflict, &MergeConflict::id);
  if (conflict == conflicts.end()) {
    return Error(ErrorCode::not_found, "the pending merge has no conflict with this id")
        .with("conflict", resolution.conflict)
        .with("remedy",
              "<@branch conflicts|list the conflicts> again; an id changes when one of its values "
              "does"_refs);
  }
  const bool is_about_a_value = conflict->kind == Kind::kDivergentInsert ||
                                conflict->kind == Kind::kDivergentUpdate ||
                                conflict->kind == Kind::kValueConstraintViolation;
  // The name of a schemaless property may contain a comma.
  bool is_about_several = conflict->property.find(',') != std::string::npos;
  if (schema.is_schemaless()) {
    const auto has_vector = [&](const schema::Embed& embed) {
      return conflict->property.starts_with(embed.text_field + ", " + embed.vector_field);
    };
    is_about_several = conflict->is_edge
                           ? conflict->property == "from, to"
                           : std::ranges::any_of(schema.node_types().front().embeds, has_vector);
  }
  if (resolution.choice == ConflictResolution::Choice::kBoth && !conflict->can_keep_both) {
    return Error(ErrorCode::bad_request, "this conflict cannot keep both sides; choose one")
        .with("conflict", resolution.conflict);
  }
  if (resolution.choice != ConflictResolution::Choice::kValue ||
      (is_about_a_value && !is_about_several && !conflict->can_keep_both))
    return Unit{};
  return Error(ErrorCode::bad_request,
               "this conflict is not about the value of one property; choose ours or theirs")
      .with("conflict", resolution.conflict);
}

/// To resolve the conflicts of a merge request with its target holds the request's rows.
Status hold_rows(const write::Gateway& gateway, const history::Store& store,
                 const CommitView& target, std::string_view source, const MergeOptions& options,
                 MergePlan& plan) {
  if (plan.result.conflicts.empty() || (!plan.commit && options.strategy != MergeStrategy::kManual))
    return Unit{};
  BRAID_ASSIGN(const std::optional<DomainRequest> hold, hold_operation(store, target, source));
  if (!hold) return Unit{};
  if (plan.commit) {
    plan.commit->operations.push_back(*hold);
    return Unit{};
  }
  WriteOptions own;
  own.actor = options.actor;
  BRAID_TRY(write::commit_operations(gateway, {&*hold, 1}, own));
  return Unit{};
}

/// Moves the result out of a plan that is about to be committed.
Status take_result(const WriteOptions& options, MergePlan& plan, MergeResult& result) {
  BRAID_TRY(foresee_plan(options, plan.result));
  result = std::move(plan.result);
  if (plan.commit) plan.commit->result = &result;
  return Unit{};
}

}  // namespace

Result<MergeResult> plan_merge(const history::Store& store, const CommitView& target,
                               std::string_view source, const MergeOptions& options) {
  BRAID_ASSIGN(const auto pending, find_session(target));
  const bool is_pending = pending && !pending->replay && pending->source == source;
  BRAID_ASSIGN(const MergeSession session,
               session_for(is_pending ? pending : std::nullopt, source, options));
  BRAID_ASSIGN(MergePlan plan,
               plan_branch_merge(store, target, session, options, {.progress = options.progress}));
  BRAID_TRY(check_source_commit(source, plan.result, options));
  plan.commit.reset();
  BRAID_TRY(find_duplicates(store, target, plan.result));
  return std::move(plan.result);
}

Result<MergeResult> merge_branch(const write::Writer& writer, RevisionLock& lock,
                                 std::string_view source, const MergeOptions& options,
                                 std::span<const DomainRequest> operations) {
  BRAID_ASSIGN(const write::Gateway gateway,
               writer.enter(write::Method::merge, options, operations));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  WriteOptions on_source = static_cast<const WriteOptions&>(options);
  on_source.branch = source;
  MergeResult result;
  std::optional<Revision> merged;
  std::optional<manifest::Branch> merged_before;  // to be deleted although there is no commit
  const Planner planner = [&](const CommitView& target) -> Result<std::optional<PlannedCommit>> {
    BRAID_ASSIGN(const auto pending, find_session(target));
    BRAID_ASSIGN(const MergeSession session, session_for(pending, source, options));
    if (session.delete_source) BRAID_TRY(writer.authorise(write::Method::delete_branch, on_source));
    if (options.is_repeatable)  // repeating the work would be in vain
      BRAID_TRY(
          commit::check_unprotected(target.root->view(), target.root->position, target.branch));
    // Only the lock protects the session.
    if (pending || options.strategy == MergeStrategy::kManual) lock.keep();
    BRAID_ASSIGN(const Revision now, source_to_merge(store, target, session, options, merged));
    merged.emplace(now);
    BRAID_ASSIGN(MergePlan plan,
                 plan_commit_merge(store, target, session, *merged, options,
                                   {writer.options().inline_budget, &lock, options.progress}));
    BRAID_TRY(check_source_commit(source, plan.result, options));
    if (!plan.commit)  // resolving the conflicts would be in vain
      BRAID_TRY(
          commit::check_unprotected(target.root->view(), target.root->position, target.branch));
    BRAID_TRY(hold_rows(gateway, store, target, source, options, plan));
    BRAID_TRY(take_result(options, plan, result));
    merged_before.reset();
    if (plan.commit && !plan.commit->merge && session.delete_source)
      merged_before = *target.root->branch(source);
    if (plan.commit && pending) plan.commit->operations.push_back(remove_session(target, session));
    if (!plan.commit && options.strategy == MergeStrategy::kManual &&
        (!pending || pending->delete_source != session.delete_source)) {
      BRAID_TRY(write_session(gateway, target, store_session(target, session), options));
    }
    return std::move(plan.commit);
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, request_digest(write::Method::merge, source, options),
                               options, planner, &lock, operations));
  if (!receipt) return result;
  if (merged_before && !receipt->replayed) {
    Status deleted = close_before_deletion(gateway, *merged_before, options);
    if (deleted) deleted = write::delete_if_unmoved(gateway, *merged_before, options);
    if (!deleted && operations.empty()) return deleted.error();
    if (!deleted) {
      return base::after_commit("the change is committed, but its source branch was not deleted",
                                deleted.error());
    }
    close_late_requests(gateway, *merged_before, options);
  }
  return with_receipt(writer.store(), std::move(result), *std::move(receipt), operations.size());
}

Result<MergePlan> plan_requested_merge(const history::Store& store, const CommitView& target,
                                       std::string_view source, bool delete_source,
                                       const PlanContext& context, const MergeOptions& options) {
  return plan_branch_merge(store, target, {std::string(source), delete_source}, options, context,
                           true);
}

Result<MergeResult> commit_planned(const write::Writer& writer, RevisionLock& lock,
                                   std::string_view identity, const MergeOptions& options,
                                   const RequestPlanner& plan, write::Method method) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(method, options));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  MergeResult result;
  bool is_retry = false;
  const Planner planner = [&](const CommitView& target) -> Result<std::optional<PlannedCommit>> {
    if (std::exchange(is_retry, true)) lock.keep();  // so that no other merge overtakes it again
    BRAID_TRY(history::check_unmoved(options.branch, target.branch.head, options.resolved));
    BRAID_ASSIGN(MergePlan made, plan(store, target,
                                      {writer.options().inline_budget, &lock, options.progress,
                                       rehearsed_source(options)}));
    BRAID_TRY(take_result(options, made, result));
    return std::move(made.commit);
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, request_digest(write::Method::review, identity, options),
                               options, planner, &lock));
  if (!receipt) return result;
  return with_receipt(writer.store(), std::move(result), *std::move(receipt));
}

Result<MergeResult> preview_replay(const history::Store& store, const CommitView& target,
                                   const ReplayKind& kind, std::string_view revision,
                                   const MergeOptions& options) {
  BRAID_ASSIGN(const ReplaySession found, replay_session(store, target, kind, revision, options));
  BRAID_ASSIGN(MergePlan plan, plan_session_replay(store, target, found.session, options.strategy,
                                                   {.progress = options.progress}));
  if (plan.commit && plan.result.changes.empty() && plan.commit->catalog == nullptr &&
      std::ranges::count(plan.commit->marks, table::MarkKind::kOmitted, &table::Mark::kind) == 0)
    plan.result.outcome = Outcome::kAlreadyUpToDate;
  if (plan.commit && plan.result.undo) {
    BRAID_ASSIGN(plan.result.undo->rows,
                 first_planned_rows(target, *plan.commit, UndoReport::kListed));
  }
  return std::move(plan.result);
}

Result<MergeResult> replay_commit(const write::Writer& writer, RevisionLock& lock,
                                  const ReplayKind& kind, std::string_view revision,
                                  const MergeOptions& options) {
  const write::Method method = kind.undo ? write::Method::revert : write::Method::cherry_pick;
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(method, options));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  const bool is_manual = options.strategy == MergeStrategy::kManual;
  MergeResult result;
  int attempts = 0;
  const Planner planner = [&](const CommitView& target) -> Result<std::optional<PlannedCommit>> {
    if (++attempts > 2) lock.keep();  // so that no other merge overtakes it again
    BRAID_ASSIGN(const ReplaySession found, replay_session(store, target, kind, revision, options));
    if (is_manual && found.other) return other_is_pending(*found.other, options);
    if (is_manual || found.is_pending) lock.keep();  // only the lock protects the session
    BRAID_ASSIGN(MergePlan plan,
                 plan_session_replay(store, target, found.session, options.strategy,
                                     {writer.options().inline_budget, &lock, options.progress}));
    BRAID_TRY(take_result(options, plan, result));
    if (plan.commit) {
      if (found.is_pending)
        plan.commit->operations.push_back(remove_session(target, found.session));
      return std::move(plan.commit);
    }
    // Resolving the conflicts would be in vain.
    BRAID_TRY(commit::check_unprotected(target.root->view(), target.root->position, target.branch));
    if (is_manual && !found.is_pending)
      BRAID_TRY(write_session(gateway, target, store_session(target, found.session), options));
    return std::optional<PlannedCommit>();
  };
  // No revision has a line break.
  const bool is_of_one_commit = kind.undo.value_or(Undo::Kind::kCommit) == Undo::Kind::kCommit;
  const std::string identity = std::string(revision) + (is_of_one_commit ? "" : "\n" + kind.text());
  Result<std::optional<Receipt>> receipt =
      commit_revision(gateway, request_digest(method, identity, options), options, planner, &lock);
  if (!receipt) return kind.undo ? with_undo_remedy(receipt.error()) : receipt.error();
  if (!*receipt) return result;
  return with_receipt(writer.store(), std::move(result), **std::move(receipt));
}

Result<PendingMerge> pending_merge(const history::Store& store, const CommitView& target) {
  BRAID_ASSIGN(const MergeSession session, required_session(target));
  if (const auto source = history::resolve(store, *target.root, session.source, target.branch.name);
      !session.replay && !source && source.error().code() == ErrorCode::not_found) {
    return Error(ErrorCode::not_found, "the source of the pending merge no longer exists")
        .with("source", session.source)
        .with("remedy", "<@branch abort|abort the merge>"_refs);
  }
  return plan_pending(store, target, session);
}

Result<PendingSource> pending_source(const history::Store& store, const CommitView& target) {
  BRAID_ASSIGN(const auto session, find_session(target));
  if (!session) return PendingSource();
  const auto source = history::resolve(store, *target.root, session->source, target.branch.name);
  return PendingSource{source ? session->source : std::string(), session->replay.has_value()};
}

Result<PendingMerge> resolve_conflicts(const write::Writer& writer,
                                       const std::vector<ConflictResolution>& resolutions,
                                       const WriteOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway,
               writer.enter(write::Method::resolve_conflicts, options));
  BRAID_ASSIGN(auto root, writer.root());
  BRAID_ASSIGN(const CommitView target, head_view(writer.store(), std::move(root), options.branch));
  BRAID_ASSIGN(MergeSession session, required_session(target));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  BRAID_ASSIGN(PendingMerge pending, plan_pending(store, target, session));
  MergeSession added{session.source, session.delete_source, {}, session.replay};
  for (const ConflictResolution& resolution : resolutions) {
    BRAID_TRY(check_resolution(resolution, pending.plan.conflicts, target.image.schema()));
    added.resolutions[resolution.conflict] = session.resolutions[resolution.conflict] = resolution;
  }
  // Before it is stored, so that a value of the wrong type is refused.
  BRAID_ASSIGN(pending, plan_pending(store, target, session));
  BRAID_TRY(write_session(gateway, target, store_session(target, added), options));
  return pending;
}

Status abort_merge(const write::Writer& writer, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(write::Method::abort_merge, options));
  BRAID_ASSIGN(auto root, writer.root());
  BRAID_ASSIGN(const CommitView target, head_view(writer.store(), std::move(root), options.branch));
  BRAID_ASSIGN(const MergeSession session, required_session(target));
  return write_session(gateway, target, remove_session(target, session), options);
}

}  // namespace braid::merge
