// SPDX-License-Identifier: Apache-2.0
// The methods of Graph for merges, reverts, cherry-picks and schema changes.
#include "engine/core/merges.h"

#include <type_traits>

#include "engine/core/graph_calls.h"
#include "engine/core/handles.h"
#include "storage/index/index_store.h"
#include "txn/history/branches.h"
#include "txn/merge/revision_commit.h"
#include "txn/migration/schema_operation.h"
#include "txn/migration/schema_proposal.h"
#include "txn/revise/merge_operation.h"

namespace braid {

namespace {

using engine::GraphCore;
using engine::Handles;
using engine::Permit;

/// Writes the index files that the branch lacks, if its last commit changed the schema.
void index_new_schema(GraphCore& core, std::string_view branch) {
  const auto present = core.root();
  if (!present) return;
  const auto found = history::find_branch(**present, branch);
  if (!found || !(*found)->head || (*found)->head->position != (*found)->catalog) return;
  core.fragments().indexes().add_missing(history::image_of(core.store(), *present, **found));
}

/// Calls `work(writer, lock)`. No other merge or schema change commits while the lock is held.
template <class Work>
auto revise(GraphCore& core, const Work& work)
    -> std::invoke_result_t<Work, const write::Writer&, merge::RevisionLock&> {
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  merge::RevisionLock lock(core.revision_mutex());
  return work(*writer, lock);
}

/// The same for work that may give `branch` another schema.
template <class Work>
auto revise(GraphCore& core, std::string_view branch, const Work& work) {
  return revise(core, [&](const write::Writer& writer, merge::RevisionLock& lock) {
    auto result = work(writer, lock);
    lock.reacquire();
    if (result) index_new_schema(core, branch);
    return result;
  });
}

/// Returns the source that was authorised.
Result<std::string> check_pending_merge(const Permit& permit, GraphCore& core,
                                        std::string_view branch, std::string_view method) {
  if (!permit.is_checked()) return std::string();
  BRAID_ASSIGN(const auto root, core.root());
  // A merge whose source is gone can still be aborted.
  merge::PendingSource pending;
  if (const auto target = merge::head_view(core.store(), root, branch)) {
    BRAID_ASSIGN(pending, merge::pending_source(core.store(), *target));
  }
  BRAID_TRY(permit.check(
      pending.is_replay ? need::change(branch, method)
                        : need::on_target(Action::kBranchMerge, pending.source, branch, method)));
  BRAID_TRY(permit.check(need::revision(pending.source, branch)));
  return pending.source;
}

Status hide_unreadable_branches(const Permit& permit, MergeResult& result) {
  if (!result.undo) return Unit{};
  return permit.filter(result.undo->built_on.branches,
                       [](const std::string& name) { return need::read(name); });
}

/// `what` is null for a cherry-pick.
Result<merge::ReplayKind> replay_kind(const history::Store& store, const Undo* what) {
  if (what == nullptr) return merge::ReplayKind();
  if (what->actor.empty() == (what->kind == Undo::Kind::kActor)) {
    return Error(ErrorCode::bad_request, "name an actor to undo its commits, and none otherwise")
        .with("field", "actor");
  }
  if (what->purpose.empty() == (what->kind == Undo::Kind::kPurpose)) {
    return Error(ErrorCode::bad_request, "name a purpose to undo its commits, and none otherwise")
        .with("field", "purpose");
  }
  return merge::ReplayKind{what->kind, what->actor.empty()
                                           ? what->purpose
                                           : store.names.principal_of(store.graph, what->actor)};
}

Result<MergeResult> replay_revision(Graph& graph, std::string_view revision, const Undo* what,
                                    const MergeOptions& options) {
  const Graph bulk = Handles::for_bulk_work(graph);
  const Permit permit(bulk);
  const auto replay = [&](GraphCore& core) -> Result<MergeResult> {
    BRAID_ASSIGN(const merge::ReplayKind kind, replay_kind(core.store(), what));
    MergeOptions own = *permit.options(options);
    // Others may commit while this waits for the lock, and between its attempts. A failure is left
    // to the plan, because a retry needs no commit.
    if (const auto root = core.root(); root && !own.resolved) {
      const history::Store store = history::with_budget(core.store(), own.caller.get());
      const auto named = history::resolve(store, **root, revision, own.branch);
      if (named) own.resolved = *named ? (*named)->id : CommitId{};
    }
    const auto commit = [&](const write::Writer& writer, merge::RevisionLock& lock) {
      return merge::replay_commit(writer, lock, kind, revision, own);
    };
    BRAID_ASSIGN(MergeResult result, revise(core, own.branch, commit));
    // The commit stands, whatever the policy answers.
    if (!hide_unreadable_branches(permit, result)) result.undo->built_on.branches.clear();
    return result;
  };
  return permit.run({need::change(options.branch, what != nullptr ? "revert" : "cherry_pick"),
                     need::revision(revision, options.branch), need::resolved(options.resolved),
                     need::read(options.branch)},
                    replay);
}

Result<MergeResult> preview_revision(const Graph& graph, std::string_view revision,
                                     const Undo* what, const MergeOptions& options) {
  const auto plan = [&](const auto& store, const auto& root) -> Result<MergeResult> {
    BRAID_ASSIGN(const merge::ReplayKind kind, replay_kind(store, what));
    BRAID_ASSIGN(const history::CommitView target, merge::head_view(store, root, options.branch));
    BRAID_ASSIGN(MergeResult result, merge::preview_replay(store, target, kind, revision, options));
    BRAID_TRY(hide_unreadable_branches(Permit(graph), result));
    return result;
  };
  return engine::run_read(
      Handles::for_bulk_work(graph),
      {need::all_rows(), need::read(options.branch), need::revision(revision, options.branch),
       need::resolved(options.resolved)},
      plan);
}

}  // namespace

Result<MergeResult> engine::run_merge(GraphCore& core, std::string_view source,
                                      const MergeOptions& options,
                                      std::span<const DomainRequest> operations) {
  return revise(core, options.branch, [&](const write::Writer& writer, merge::RevisionLock& lock) {
    return merge::merge_branch(writer, lock, source, options, operations);
  });
}

Result<MergeResult> engine::run_merge(GraphCore& core, std::string_view target,
                                      const MergeWork& work) {
  return revise(core, target, work);
}

Result<StatementResult> engine::run_schema_change(
    GraphCore& core, std::string_view branch,
    const std::function<Result<StatementResult>()>& change) {
  return revise(core, branch, [&](const write::Writer&, merge::RevisionLock&) { return change(); });
}

Result<MergeResult> Graph::merge(std::string_view source, const MergeOptions& options) {
  const Graph bulk = Handles::for_bulk_work(*this);
  const Permit permit(bulk);
  return permit.run(
      {need::on_target(Action::kBranchMerge, source, options.branch, "merge"),
       need::revision(source, options.branch), need::read(options.branch),
       need::on_target(Action::kBranchDelete, {}, source, "merge").only_if(options.delete_source)},
      [&](GraphCore& core) { return engine::run_merge(core, source, *permit.options(options)); });
}

Result<MergeResult> Graph::plan_merge(std::string_view source, const MergeOptions& options) const {
  const auto plan = [&](const auto& store, const auto& root) -> Result<MergeResult> {
    BRAID_ASSIGN(const history::CommitView target, merge::head_view(store, root, options.branch));
    return merge::plan_merge(store, target, source, options);
  };
  return engine::run_read(
      Handles::for_bulk_work(*this),
      {need::all_rows(), need::read(options.branch), need::revision(source, options.branch)}, plan);
}

Result<PendingMerge> Graph::pending_merge(std::string_view branch) const {
  const auto read = [&](const auto& store, const auto& root) -> Result<PendingMerge> {
    BRAID_ASSIGN(const history::CommitView target, merge::head_view(store, root, branch));
    BRAID_ASSIGN(PendingMerge pending, merge::pending_merge(store, target));
    BRAID_TRY(Permit(*this).check(need::revision(pending.source, branch)));
    BRAID_TRY(hide_unreadable_branches(Permit(*this), pending.plan));
    return pending;
  };
  return engine::run_read(Handles::for_bulk_work(*this), {need::all_rows(), need::read(branch)},
                          read);
}

Result<PendingMerge> Graph::resolve_conflicts(const std::vector<ConflictResolution>& resolutions,
                                              const WriteOptions& options) {
  const Graph bulk = Handles::for_bulk_work(*this);
  const Permit permit(bulk);
  const auto resolve_all = [&](const write::Writer& writer, merge::RevisionLock&) {
    return merge::resolve_conflicts(writer, resolutions, *permit.options(options));
  };
  return permit.run(
      {need::all_rows(), need::read(options.branch)}, [&](GraphCore& core) -> Result<PendingMerge> {
        BRAID_ASSIGN(const std::string source,
                     check_pending_merge(permit, core, options.branch, "resolve_conflicts"));
        BRAID_ASSIGN(PendingMerge pending, revise(core, resolve_all));
        if (pending.source != source)
          BRAID_TRY(permit.check(need::revision(pending.source, options.branch)));
        BRAID_TRY(hide_unreadable_branches(permit, pending.plan));
        return pending;
      });
}

Status Graph::abort_merge(const WriteOptions& options) {
  const Permit permit(*this);
  return permit.run({need::all_rows(), need::read(options.branch)}, [&](GraphCore& core) -> Status {
    BRAID_TRY(check_pending_merge(permit, core, options.branch, "abort_merge"));
    return revise(core, [&](const write::Writer& writer, merge::RevisionLock&) {
      return merge::abort_merge(writer, *permit.options(options));
    });
  });
}

Result<MergeResult> Graph::undo(const Undo& what, const MergeOptions& options) {
  return replay_revision(*this, what.revision, &what, options);
}

Result<MergeResult> Graph::plan_undo(const Undo& what, const MergeOptions& options) const {
  return preview_revision(*this, what.revision, &what, options);
}

Result<MergeResult> Graph::revert(std::string_view revision, const MergeOptions& options) {
  return undo({std::string(revision)}, options);
}

Result<MergeResult> Graph::cherry_pick(std::string_view revision, const MergeOptions& options) {
  return replay_revision(*this, revision, nullptr, options);
}

Result<MergeResult> Graph::plan_cherry_pick(std::string_view revision,
                                            const MergeOptions& options) const {
  return preview_revision(*this, revision, nullptr, options);
}

Result<SchemaResult> Graph::apply_schema(std::string_view schema, const SchemaOptions& options) {
  const Graph bulk = Handles::for_bulk_work(*this);
  const Permit permit(bulk);
  const auto change = [&](const write::Writer& writer, merge::RevisionLock&) {
    return merge::apply_schema(writer, schema, *permit.options(options));
  };
  return permit.run({need::on_target(Action::kSchemaApply, {}, options.branch, "apply_schema")},
                    [&](GraphCore& core) { return revise(core, options.branch, change); });
}

Result<std::string> Graph::propose_schema(std::string_view branch) const {
  const auto propose = [&](const auto& store, const auto& root) -> Result<std::string> {
    BRAID_ASSIGN(const history::CommitView target, merge::head_view(store, root, branch));
    return merge::propose_schema(store, target.image);
  };
  return engine::run_read(Handles::for_bulk_work(*this), {need::all_rows(), need::read(branch)},
                          propose);
}

Result<SchemaPlan> Graph::plan_schema(std::string_view schema, std::string_view branch) const {
  const auto plan = [&](const auto& store, const auto& root) -> Result<SchemaPlan> {
    BRAID_ASSIGN(const history::CommitView target, merge::head_view(store, root, branch));
    return merge::plan_schema(store, target, schema);
  };
  return engine::run_read(Handles::for_bulk_work(*this), {need::all_rows(), need::read(branch)},
                          plan);
}

}  // namespace braid
