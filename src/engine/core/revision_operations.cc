// SPDX-License-Identifier: Apache-2.0
// The operations of GraphCore on revisions: merges, schema changes, tags, diffs and the feed.
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/index/index_store.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/history/branches.h"
#include "txn/history/diff.h"
#include "txn/history/feed.h"
#include "txn/history/history.h"
#include "txn/merge/merge_operation.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/schema_operation.h"
#include "txn/write/branch_operation.h"

namespace braid::engine {

void GraphCore::index_new_schema(std::string_view branch) {
  const auto present = root();
  if (!present) return;
  const auto found = history::find_branch(**present, branch);
  if (!found || !(*found)->head || (*found)->head->position != (*found)->catalog) return;
  fragments_->indexes().backfill({history::image_of(*store_, *present, **found)});
}

Result<MergeResult> GraphCore::merge(std::string_view source, const MergeOptions& options,
                                     std::span<const DomainRequest> operations) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  auto result = merge::merge_branch(*side, source, options, operations);
  if (result) index_new_schema(options.branch);
  return result;
}

Result<PendingMerge> GraphCore::resolve_conflicts(
    const std::vector<ConflictResolution>& resolutions, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  return merge::resolve_conflicts(*side, resolutions, options);
}

Status GraphCore::abort_merge(const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  return merge::abort_merge(*side, options);
}

Result<MergeResult> GraphCore::revert(std::string_view revision, const MergeOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  auto result = merge::replay_commit(*side, write::Method::revert, revision, options);
  if (result) index_new_schema(options.branch);
  return result;
}

Result<MergeResult> GraphCore::cherry_pick(std::string_view revision, const MergeOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  auto result = merge::replay_commit(*side, write::Method::cherry_pick, revision, options);
  if (result) index_new_schema(options.branch);
  return result;
}

Result<SchemaResult> GraphCore::apply_schema(std::string_view schema,
                                             const SchemaOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  const env::Lock lock(revision_mutex_);
  auto result = merge::apply_schema(*side, schema, options);
  if (result) index_new_schema(options.branch);
  return result;
}

Result<BranchReceipt> GraphCore::create_tag(std::string_view name, const BranchOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::create_tag(*side, name, options);
}

Result<BranchReceipt> GraphCore::delete_tag(std::string_view name, const BranchOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::delete_tag(*side, name, options);
}

Result<MergeResult> GraphCore::plan_merge(std::string_view source, const MergeOptions& options) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const history::CommitView target,
               merge::head_view(*store_, present, options.branch));
  return merge::plan_merge(*store_, target, source, options);
}

Result<PendingMerge> GraphCore::pending_merge(std::string_view branch) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const history::CommitView target, merge::head_view(*store_, present, branch));
  return merge::pending_merge(*store_, target);
}

Result<SchemaPlan> GraphCore::plan_schema(std::string_view schema, std::string_view branch) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const history::CommitView target, merge::head_view(*store_, present, branch));
  return merge::plan_schema(*store_, target, schema);
}

Result<std::optional<CommitId>> GraphCore::merge_base(std::string_view first,
                                                      std::string_view second) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const history::Revision one, history::resolve(*store_, *present, first));
  BRAID_ASSIGN(const history::Revision other, history::resolve(*store_, *present, second));
  BRAID_ASSIGN(const history::Revision commit, history::merge_base(*log_, one, other));
  return commit ? std::optional(commit->id) : std::nullopt;
}

Result<std::optional<CommitId>> GraphCore::resolve(std::string_view revision,
                                                   std::string_view branch) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const history::Revision commit,
               history::resolve(*store_, *present, revision, branch));
  return commit ? std::optional(commit->id) : std::nullopt;
}

Result<Diff> GraphCore::diff(std::string_view from, std::string_view to, const DiffOptions& options,
                             const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(history::Revision earlier,
               history::resolve(*store_, *present, from, options.branch));
  BRAID_ASSIGN(const history::Revision later,
               history::resolve(*store_, *present, to, options.branch));
  if (options.from_merge_base) {
    BRAID_ASSIGN(earlier, history::merge_base(*log_, earlier, later));
  }
  return history::diff_commits(history::seen_by(*store_, caller), *present, earlier, later, options,
                               interruption_of(env_.clock, caller));
}

Result<std::vector<CommitInfo>> GraphCore::history(const HistoryOptions& options,
                                                   const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::list_ancestors(history::seen_by(*store_, caller), *present, options);
}

Result<RowHistory> GraphCore::row_history(const RowName& row, const HistoryOptions& options,
                                          const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::row_history(history::seen_by(*store_, caller), *present, row, options);
}

Result<FeedPage> GraphCore::feed(const FeedOptions& options, const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::read_feed(history::seen_by(*store_, caller), *present, options,
                            interruption_of(env_.clock, caller));
}

Result<std::vector<TagInfo>> GraphCore::tags() {
  BRAID_ASSIGN(const auto present, root());
  std::vector<TagInfo> out;
  for (const manifest::Branch* const branch : present->branches.list()) {
    const auto name = manifest::tag_name_of(branch->name);
    if (name && branch->head)
      out.push_back({std::string(*name), branch->head->id, branch->version, branch->committed_ms});
  }
  return out;
}

}  // namespace braid::engine
