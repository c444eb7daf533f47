// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_operation.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/history/history.h"
#include "txn/merge/bulk_writer.h"
#include "txn/merge/join.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/merge_session.h"
#include "txn/merge/request_endings.h"
#include "txn/merge/schema_operation.h"
#include "txn/merge/three_way.h"
#include "txn/merge/virtual_base.h"
#include "txn/write/branch_operation.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

using history::CommitView;
using history::Revision;
using Outcome = MergeResult::Outcome;

std::optional<CommitId> id_of(const Revision& commit) {
  return commit ? std::optional(commit->id) : std::nullopt;
}

/// `base`: the commit that the result names as its base.
Result<MergePlan> plan_three_way(const history::Store& store, const Revision& base,
                                 const BaseVersions& bases, const CommitView& ours,
                                 const CommitView& theirs, MergeStrategy strategy,
                                 const Resolutions& resolutions, const PlanContext& context) {
  BRAID_ASSIGN(ThreeWayResult merged,
               three_way(store, bases, ours, theirs, strategy, resolutions, context));
  MergePlan plan{
      {Outcome::kConflicts, id_of(base), id_of(theirs.branch.head), std::move(merged.conflicts)},
      std::move(merged.commit)};
  plan.result.combined = std::move(merged.combined);
  if (!plan.commit) return plan;
  plan.result.outcome = Outcome::kMerged;
  plan.result.schema = std::move(merged.schema);
  plan.result.changes = plan.commit->rows.totals;
  if (plan.commit->bulk != nullptr && context.lock == nullptr) {
    BRAID_ASSIGN(plan.result.changes, count_merge(*plan.commit->bulk));
  }
  return plan;
}

/// The branch that `source` names, which the merge is to delete.
Result<const manifest::Branch*> branch_to_delete(const CommitView& target,
                                                 std::string_view source) {
  Result<const manifest::Branch*> branch = history::find_branch(*target.root, source);
  if (branch && source != manifest::kMainBranch && source != target.branch.name) return branch;
  return Error(ErrorCode::bad_request,
               "only a source branch other than main and the target can be deleted")
      .with("source", std::string(source));
}

/// Whether the source is only a fast-forward to the target's own head. Merging that back would add
/// nothing, and two branches that merge each other would never be up to date.
Result<bool> is_own_head(const history::Store& store, const manifest::CommitRef& source,
                         const Revision& head) {
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store.log, source.position));
  return links.is_fast_forward && links.parents.back() == head;
}

Error base_error(const Error& error) {
  const std::string* const commit = error.detail("commit");
  if (error.code() != ErrorCode::history_reclaimed || commit == nullptr) return error;
  return Error(ErrorCode::history_reclaimed, "cleanup has removed the merge base")
      .with("commit", *commit)
      .with("remedy", "<@cherry-pick|cherry-pick the commits of the source> instead"_refs);
}

Result<MergePlan> plan_commit_merge(const history::Store& store, const CommitView& target,
                                    const MergeSession& session, const Revision& source,
                                    MergeStrategy strategy, const PlanContext& context,
                                    bool ignores_pending = false) {
  const manifest::Root& root = *target.root;
  BranchIncarnation deleted;
  if (session.delete_source) {
    BRAID_ASSIGN(const manifest::Branch* const branch, branch_to_delete(target, session.source));
    deleted = branch->incarnation;
  }
  BRAID_ASSIGN(const auto bases, history::merge_bases(store, target.branch.head, source));
  const Revision base = bases.empty() ? Revision() : bases.front();
  bool is_up_to_date = base == source;
  if (!is_up_to_date && base == target.branch.head) {
    BRAID_ASSIGN(is_up_to_date, is_own_head(store, *source, base));
  }
  if (is_up_to_date) {
    return MergePlan{
        {.base = id_of(base), .source = id_of(source), .source_deleted = session.delete_source},
        PlannedCommit{}};
  }
  BRAID_ASSIGN(const CommitView theirs, history::view_of(store, root, source));
  const auto virtual_bases = std::make_shared<VirtualBases>(
      store, root, has_sum_rule(target.image.schema()) || has_sum_rule(theirs.image.schema()));
  const Result<BaseVersions> versions = virtual_bases->of(bases);
  if (!versions) return base_error(versions.error());
  BRAID_ASSIGN(MergePlan plan, plan_three_way(store, base, *versions, target, theirs, strategy,
                                              session.resolutions, context));
  if (!plan.commit) return plan;
  if (base == target.branch.head) plan.result.outcome = Outcome::kFastForward;
  plan.result.source_deleted = session.delete_source;
  plan.commit->bases = virtual_bases;
  plan.commit->merge = commit::MergeSource{theirs.branch, base, deleted};
  plan.commit->fits_head = [&store, source, bases,
                            ignores_pending](const CommitView& head) -> Result<bool> {
    BRAID_ASSIGN(const auto pending, find_session(head));
    BRAID_ASSIGN(const auto present, history::merge_bases(store, head.branch.head, source));
    return (ignores_pending || !pending) && present == bases;
  };
  return plan;
}

Result<MergePlan> plan_branch_merge(const history::Store& store, const CommitView& target,
                                    const MergeSession& session, MergeStrategy strategy,
                                    const PlanContext& context = {}, bool ignores_pending = false) {
  BRAID_ASSIGN(const Revision source,
               history::resolve(store, *target.root, session.source, target.branch.name));
  return plan_commit_merge(store, target, session, source, strategy, context, ignores_pending);
}

/// The pending session if it is of this source, otherwise a new one.
Result<MergeSession> session_for(const std::optional<MergeSession>& pending,
                                 std::string_view source, const MergeOptions& options) {
  MergeSession session = pending.value_or(MergeSession{std::string(source)});
  session.delete_source = session.delete_source || options.delete_source;
  if (session.source == source) return session;
  return Error(ErrorCode::already_exists,
               "a manual merge of another source is pending on this branch")
      .with("branch", options.branch)
      .with("source", session.source)
      .with("remedy", "finish that merge, or <@branch abort|abort it>"_refs);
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

Result<MergeSession> required_session(const CommitView& target) {
  BRAID_ASSIGN(std::optional<MergeSession> session, find_session(target));
  if (session) return *std::move(session);
  return Error(ErrorCode::not_found, "no manual merge is pending on this branch")
      .with("branch", target.branch.name)
      .with("remedy",
            "name its target with <into>, or start one by merging with the manual strategy"_refs);
}

/// Commits a change to the session. It is idempotent, so it takes no key of the caller.
Status write_session(const write::Gateway& gateway, const CommitView& target,
                     const DomainRequest& operation, const WriteOptions& options) {
  WriteOptions native;
  native.actor = options.actor;
  native.purpose = options.purpose;
  native.fence = options.fence;
  native.caller = options.caller;
  BRAID_ASSIGN(const commit::MutationBatch batch,
               gateway.make_batch(gateway.method(), target.branch, native));
  BRAID_TRY(commit::check_fence(batch, target.branch));
  BRAID_TRY(write::commit_operations(gateway, {&operation, 1}, native));
  return Unit{};
}

base::Digest request_digest(write::Method method, std::string_view source,
                            const MergeOptions& options) {
  const std::string flags{static_cast<char>(options.strategy), options.delete_source ? '1' : '0'};
  return base::sha256({write::traits_of(method).surface, "\n", flags, source});
}

/// Completes the result from the record, which also serves a retry that has planned nothing.
Result<MergeResult> with_receipt(const history::Store& store, MergeResult result, Receipt receipt,
                                 std::size_t callers_operations = 0) {
  const bool is_replayed = receipt.replayed;
  const bool is_commit = receipt.sequence != Sequence{};
  const Position position = receipt.position;
  if (is_replayed) result = {};
  if (!is_commit && callers_operations == 0)
    receipt.commit.reset();  // at most a session was removed
  receipt.results.resize(callers_operations);
  result.receipt = std::move(receipt);
  if (!is_commit) result.outcome = Outcome::kAlreadyUpToDate;
  // A concurrent commit turns a fast-forward into a merge.
  if (!is_commit || (!is_replayed && result.outcome != Outcome::kFastForward)) return result;
  const Result<history::ReadCommit> found = history::read_commit(store, position);
  if (!found)
    return base::after_commit("the merge is committed, but cannot be read back", found.error());
  const history::ReadCommit& read = *found;
  BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
  result.outcome = links.is_fast_forward ? Outcome::kFastForward : Outcome::kMerged;
  if (!is_replayed) return result;
  const auto root = store.roots.get();
  result.changes = history::to_info(store, *root, read).changes;
  result.schema = schema_changes_at(*root, position);
  if (read.commit.transaction && !read.commit.transaction->revision.merge) {
    const schema::Schema& types = root->catalogs->schema_at(links.meta.catalog);
    for (const commit::JoinedRow& row : read.commit.transaction->revision.joined) {
      const schema::RecordType* const type = table::type_of(types, row.table);
      if (type != nullptr && !type->is_keyed()) ++result.duplicates.count;
    }
  }
  if (read.commit.transaction && read.commit.transaction->revision.merge) {
    const commit::MergeSource& merged = *read.commit.transaction->revision.merge;
    result.base = id_of(merged.base);
    result.source = id_of(merged.fork.head);
    result.source_deleted = merged.deleted != BranchIncarnation{};
  }
  return result;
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
  const bool is_about_several = schema.is_schemaless()
                                    ? conflict->is_edge && conflict->property == "from, to"
                                    : conflict->property.find(',') != std::string::npos;
  if (resolution.choice != ConflictResolution::Choice::kValue ||
      (is_about_a_value && !is_about_several))
    return Unit{};
  return Error(ErrorCode::bad_request,
               "this conflict is not about the value of one property; choose ours or theirs")
      .with("conflict", resolution.conflict);
}

}  // namespace

Result<MergeResult> plan_merge(const history::Store& store, const CommitView& target,
                               std::string_view source, const MergeOptions& options) {
  BRAID_ASSIGN(const auto pending, find_session(target));
  BRAID_ASSIGN(
      const MergeSession session,
      session_for(pending && pending->source == source ? pending : std::nullopt, source, options));
  BRAID_ASSIGN(MergePlan plan, plan_branch_merge(store, target, session, options.strategy,
                                                 {.progress = options.progress}));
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
    // Only the lock protects the session.
    if (pending || options.strategy == MergeStrategy::kManual) lock.keep();
    BRAID_ASSIGN(const Revision now, history::resolve(store, *target.root, source, options.branch));
    // Each attempt merges the same commit, but a branch that is deleted must be merged in full.
    if (!merged || session.delete_source) merged.emplace(now);
    if (const Status same = history::check_unmoved(source, *merged, options.resolved); !same) {
      return Error(same.error().code(),
                   "a concurrent commit changed the source of the merge; run it again",
                   same.error().details());
    }
    BRAID_ASSIGN(MergePlan plan,
                 plan_commit_merge(store, target, session, *merged, options.strategy,
                                   {writer.options().inline_budget, &lock, options.progress}));
    BRAID_TRY(check_source_commit(source, plan.result, options));
    if (!plan.commit)  // resolving the conflicts would be in vain
      BRAID_TRY(
          commit::check_unprotected(target.root->view(), target.root->position, target.branch));
    result = std::move(plan.result);
    if (plan.commit) plan.commit->totals = &result.changes;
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
                                       const PlanContext& context, MergeStrategy strategy) {
  return plan_branch_merge(store, target, {std::string(source), delete_source}, strategy, context,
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
    BRAID_ASSIGN(MergePlan made,
                 plan(store, target, {writer.options().inline_budget, &lock, options.progress}));
    result = std::move(made.result);
    if (made.commit) made.commit->totals = &result.changes;
    return std::move(made.commit);
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, request_digest(write::Method::review, identity, options),
                               options, planner, &lock));
  if (!receipt) return result;
  return with_receipt(writer.store(), std::move(result), *std::move(receipt));
}

Result<MergeResult> replay_commit(const write::Writer& writer, RevisionLock& lock,
                                  write::Method method, std::string_view revision,
                                  const MergeOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(method, options));
  if (options.strategy == MergeStrategy::kManual || options.delete_source) {
    return Error(ErrorCode::unsupported,
                 "only a merge can be resolved manually or delete its source")
        .with("remedy", "choose ours or theirs, or do this on a new branch and merge that");
  }
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  MergeResult result;
  const Planner planner = [&](const CommitView& target) -> Result<std::optional<PlannedCommit>> {
    BRAID_ASSIGN(const Revision commit, history::resolve_once(store, *target.root, revision,
                                                              options.branch, options.resolved));
    if (!commit)
      return Error(ErrorCode::not_found, "the branch has no commit")
          .with("revision", std::string(revision));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store.log, commit->position));
    BRAID_ASSIGN(const CommitView before,
                 history::view_of(store, *target.root, links.first_parent()));
    BRAID_ASSIGN(const CommitView after, history::view_of(store, *target.root, commit));
    const bool is_revert = method == write::Method::revert;
    const CommitView& base = is_revert ? after : before;
    const CommitInput input(base);
    BRAID_ASSIGN(MergePlan plan,
                 plan_three_way(store, base.branch.head, {&input}, target,
                                is_revert ? before : after, options.strategy, {},
                                {writer.options().inline_budget, &lock, options.progress, true}));
    result = std::move(plan.result);
    if (plan.commit) plan.commit->totals = &result.changes;
    return std::move(plan.commit);
  };
  BRAID_ASSIGN(
      std::optional<Receipt> receipt,
      commit_revision(gateway, request_digest(method, revision, options), options, planner, &lock));
  if (!receipt) return result;
  return with_receipt(writer.store(), std::move(result), *std::move(receipt));
}

Result<PendingMerge> pending_merge(const history::Store& store, const CommitView& target) {
  BRAID_ASSIGN(const MergeSession session, required_session(target));
  if (const auto source = history::resolve(store, *target.root, session.source, target.branch.name);
      !source && source.error().code() == ErrorCode::not_found) {
    return Error(ErrorCode::not_found, "the source of the pending merge no longer exists")
        .with("source", session.source)
        .with("remedy", "<@branch abort|abort the merge>"_refs);
  }
  BRAID_ASSIGN(MergePlan plan, plan_branch_merge(store, target, session, MergeStrategy::kManual));
  return PendingMerge{session.source, session.delete_source, std::move(plan.result)};
}

Result<std::string> pending_source(const history::Store& store, const CommitView& target) {
  BRAID_ASSIGN(const auto session, find_session(target));
  if (!session) return std::string();
  const auto source = history::resolve(store, *target.root, session->source, target.branch.name);
  return source ? session->source : std::string();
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
  BRAID_ASSIGN(MergePlan plan, plan_branch_merge(store, target, session, MergeStrategy::kManual));
  MergeSession added{session.source, session.delete_source};
  for (const ConflictResolution& resolution : resolutions) {
    BRAID_TRY(check_resolution(resolution, plan.result.conflicts, target.image.schema()));
    added.resolutions[resolution.conflict] = session.resolutions[resolution.conflict] = resolution;
  }
  // Before it is stored, so that a value of the wrong type is refused.
  BRAID_ASSIGN(plan, plan_branch_merge(store, target, session, MergeStrategy::kManual));
  BRAID_TRY(write_session(gateway, target, store_session(target, added), options));
  return PendingMerge{session.source, session.delete_source, std::move(plan.result)};
}

Status abort_merge(const write::Writer& writer, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(write::Method::abort_merge, options));
  BRAID_ASSIGN(auto root, writer.root());
  BRAID_ASSIGN(const CommitView target, head_view(writer.store(), std::move(root), options.branch));
  BRAID_ASSIGN(const MergeSession session, required_session(target));
  return write_session(gateway, target, remove_session(target, session), options);
}

}  // namespace braid::merge
