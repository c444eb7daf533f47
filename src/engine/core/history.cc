// SPDX-License-Identifier: Apache-2.0
// The methods of Graph that read its history: commits, revisions, diffs, the feed and proofs.
#include "txn/history/history.h"

#include "engine/core/diff_reading.h"
#include "engine/core/graph_calls.h"
#include "engine/core/readable_commits.h"
#include "engine/core/row_resolver.h"
#include "txn/history/ancestry.h"
#include "txn/history/branches.h"
#include "txn/history/diff.h"
#include "txn/history/feed.h"
#include "txn/maintenance/verify/proof.h"

namespace braid {
namespace {

template <class Work>
auto run_feed(const Graph& graph, const FeedOptions& options, const Work& work) {
  // Whether another revision is a valid cursor tells where it points. A whole id is not checked,
  // so that the cursor of a deleted branch gives `feed_gap`.
  const bool is_revision = options.cursor != kFeedBeginning && !Ulid::parse(options.cursor);
  return engine::run_read(graph,
                          {need::read(options.branch),
                           need::revision(options.cursor, options.branch).only_if(is_revision)},
                          work);
}

}  // namespace

Result<std::vector<CommitInfo>> Graph::log(std::string_view branch, std::uint64_t limit) const {
  return engine::run_read(*this, {need::read(branch)}, [&](const auto& store, const auto& root) {
    return history::list_ancestors(store, *root, {.branch = std::string(branch), .limit = limit});
  });
}

Result<std::vector<CommitInfo>> Graph::history(const HistoryOptions& options) const {
  const auto read = [&](const auto& store, const auto& root) {
    return history::list_ancestors(store, *root, options);
  };
  return engine::run_read(*this, {need::revision(options.revision, options.branch)}, read);
}

Result<RowHistory> Graph::row_history(const RowName& row, const HistoryOptions& options) const {
  const auto read = [&](const auto& store, const auto& root) -> Result<RowHistory> {
    BRAID_ASSIGN(const history::Revision at, history::start_of(store, *root, options));
    BRAID_ASSIGN(const engine::FoundRow found, engine::resolve_past_row(store, *root, at, row));
    return history::row_history(store, *root, {row.type, found.id, row.is_edge}, options);
  };
  return engine::run_read(*this, {need::revision(options.revision, options.branch)}, read);
}

Result<std::vector<CommitInfo>> Graph::domain_log(std::string_view domain,
                                                  std::uint64_t limit) const {
  const engine::Permit permit(*this);
  const auto list = [&](engine::GraphCore& core) -> Result<std::vector<CommitInfo>> {
    BRAID_ASSIGN(const auto root, core.root());
    const history::Store store = history::seen_by(core.store(), caller_.get());
    BRAID_ASSIGN(auto commits, history::list_domain_commits(store, *root, domain, limit));
    BRAID_TRY(engine::omit_unreadable_graph_parts(permit, core, commits));
    return commits;
  };
  return permit.run({need::domain_read(domain, {})}, list);
}

Result<CommitDetail> engine::read_commit(const Graph& graph, std::string_view commit,
                                         const history::ShownRowVisitor& visit) {
  const Permit permit(graph);
  bool is_checked = false;
  const auto check = [&](const CommitInfo& info) -> Status {
    if (std::exchange(is_checked, true)) return Unit{};
    return permit.check_commit(Action::kRead, manifest::CommitRef{info.id, info.position});
  };
  const history::ShownRowVisitor checked = [&](const CommitDetail& head, RowChange row) -> Status {
    BRAID_TRY(check(head.info));
    return visit(head, std::move(row));
  };
  const auto read = [&](const auto& store, const auto& root) -> Result<CommitDetail> {
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(CommitDetail detail,
                 history::visit_commit(store, *root, commit, visit ? checked : visit));
    BRAID_TRY(check(detail.info));
    BRAID_TRY(permit.filter_operations(detail));
    return detail;
  };
  return run_read(graph, {need::revision(commit)}, read);
}

Result<CommitDetail> Graph::show(std::string_view commit) const {
  return engine::read_commit(*this, commit, {});
}

Result<std::optional<CommitId>> Graph::resolve(std::string_view revision,
                                               std::string_view branch) const {
  const auto read = [&](const auto& store, const auto& root) -> Result<std::optional<CommitId>> {
    BRAID_ASSIGN(const history::Revision commit, history::resolve(store, *root, revision, branch));
    return commit ? std::optional(commit->id) : std::nullopt;
  };
  return engine::run_read(*this, {need::revision(revision, branch)}, read);
}

Result<std::optional<CommitId>> Graph::merge_base(std::string_view first,
                                                  std::string_view second) const {
  const auto read = [&](const auto& store, const auto& root) -> Result<std::optional<CommitId>> {
    BRAID_ASSIGN(const history::Revision one, history::resolve(store, *root, first));
    BRAID_ASSIGN(const history::Revision other, history::resolve(store, *root, second));
    BRAID_ASSIGN(const history::Revision commit, history::merge_base(store, one, other));
    return commit ? std::optional(commit->id) : std::nullopt;
  };
  return engine::run_read(*this, {need::revision(first), need::revision(second)}, read);
}

Status engine::read_diff(const Graph& graph, const DiffRange& range, const DiffSelection& selection,
                         const DiffCursor::Visitor& visit) {
  const auto read = [&](const auto& store, const auto& root) -> Status {
    BRAID_TRY(store.poll());
    history::Revision from;
    if (!range.from_empty) {
      BRAID_ASSIGN(from, history::resolve(store, *root, range.from, range.branch));
    }
    BRAID_ASSIGN(const history::Revision to,
                 history::resolve(store, *root, range.to, range.branch));
    if (range.from_merge_base) {
      BRAID_ASSIGN(from, history::merge_base(store, from, to));
    }
    return DiffCursor::read(store, *root, from, to, selection, visit);
  };
  return run_read(graph,
                  {need::revision(range.from, range.branch).only_if(!range.from_empty),
                   need::revision(range.to, range.branch)},
                  read);
}

Result<Diff> Graph::diff(std::string_view from, std::string_view to,
                         const DiffOptions& options) const {
  Diff diff;
  BRAID_TRY(engine::read_diff(
      *this, {std::string(from), std::string(to), options.branch, options.from_merge_base},
      {.types = options.types}, history::collect_into(diff, options.totals_only)));
  return diff;
}

Status engine::read_commit_diff(
    const Graph& graph, std::string_view revision, std::string_view branch,
    const DiffSelection& selection,
    const std::function<Status(const CommitInfo&, DiffCursor&)>& visit) {
  const auto read = [&](const auto& store, const auto& root) -> Status {
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(const history::Revision at, history::resolve(store, *root, revision, branch));
    if (!at)
      return Error(ErrorCode::not_found, "the branch has no commits")
          .with("revision", std::string(revision));
    BRAID_ASSIGN(const history::ReadCommit stored, history::read_commit(store, at->position));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(stored.record));
    const CommitInfo info = history::to_info(store, *root, stored);
    return DiffCursor::read(store, *root, links.first_parent(), at, selection,
                            [&](DiffCursor& cursor) { return visit(info, cursor); });
  };
  return run_read(graph, {need::revision(revision, branch)}, read);
}

Result<std::string> engine::read_feed(const Graph& graph, const FeedOptions& options,
                                      const DiffSelection& selection,
                                      const history::FeedVisitor& visit) {
  return run_feed(graph, options, [&](const auto& store, const auto& root) {
    return history::visit_feed(store, *root, options, selection, visit);
  });
}

Result<FeedPage> Graph::feed(const FeedOptions& options) const {
  return run_feed(*this, options, [&](const auto& store, const auto& root) {
    return history::read_feed(store, *root, options);
  });
}

Result<std::vector<RecoveryInfo>> Graph::recoveries() const {
  return engine::run_read(
      *this, {need::action({Action::kAdmin}), need::all_branches()},
      [&](const auto& store, const auto& root) { return history::list_recoveries(store, *root); });
}

Result<std::optional<KeyUse>> Graph::find_key(std::string_view key, std::string_view actor) const {
  if (caller_ != nullptr && !caller_->actor.empty()) actor = caller_->actor;
  return engine::run_read(*this, {need::any_branch()}, [&](const auto& store, const auto& root) {
    return history::find_key(store, *root, key, actor);
  });
}

Result<AuditHead> Graph::audit_head(Position up_to) const {
  return engine::run_read(
      *this, {need::all_rows(), need::any_branch()},
      [&](const auto& store, const auto& root) { return verify::audit_head(store, *root, up_to); });
}

Result<std::string> Graph::prove(std::string_view commit, Position up_to) const {
  const auto read = [&](const auto& store, const auto& root) {
    return verify::prove(store, *root, commit, up_to);
  };
  return engine::run_read(*this, {need::action({Action::kAdmin}), need::all_branches()}, read);
}

Result<std::string> Graph::prove_continuation(Position since, Position up_to) const {
  const auto read = [&](const auto& store, const auto& root) {
    return verify::prove_continuation(store, *root, since, up_to);
  };
  return engine::run_read(*this, {need::all_rows(), need::all_branches()}, read);
}

}  // namespace braid
