// SPDX-License-Identifier: Apache-2.0
// The public handles: thin, on the real machine.
#include "braid/graph.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/file_handle.h"
#include "base/env/real.h"
#include "braid/domain_snapshot.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/readable_commits.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/branch_statement.h"
#include "txn/write/callers_function.h"

namespace braid {

std::uint64_t default_query_memory_bytes() {
  static const std::uint64_t bytes = env::memory_bytes() / 2;
  return bytes;
}

LoadSource LoadSource::from_text(std::string name, std::string text) {
  const auto left = std::make_shared<std::pair<std::string, std::size_t>>(std::move(text), 0);
  return {std::move(name), [left](char* out, std::size_t size) -> Result<std::size_t> {
            const std::size_t part = std::min(size, left->first.size() - left->second);
            std::copy_n(left->first.data() + left->second, part, out);
            left->second += part;
            return part;
          }};
}

LoadSource LoadSource::from_file(std::string path) {
  struct Open {
    std::unique_ptr<env::File> file;
    std::uint64_t offset = 0;
  };
  const auto state = std::make_shared<Open>();
  const auto info = env::real_env().files.stat(path);
  if (info && env::is_pipe(path)) {
    return {path,
            [path, pipe = std::make_shared<std::optional<env::FileHandle>>()](
                char* out, std::size_t size) -> Result<std::size_t> {
              std::optional<env::FileHandle>& handle = *pipe;
              if (!handle) {
                BRAID_ASSIGN(handle, env::FileHandle::open(path));
              }
              return handle->read(out, size);
            }};
  }
  std::string seekable = info && info->is_special ? "" : path;
  std::string name = path;
  return {std::move(name),
          [state, path = std::move(path)](char* out, std::size_t size) -> Result<std::size_t> {
            if (state->file == nullptr) {
              BRAID_ASSIGN(state->file, env::real_env().files.open(path, env::OpenMode::kRead));
            }
            BRAID_ASSIGN(const std::size_t read, state->file->read_at(state->offset, out, size));
            state->offset += read;
            return read;
          },
          nullptr, std::move(seekable)};
}

namespace {

using engine::guarded;

/// As the caller's, but for what it throws.
ExportSink without_exceptions(const ExportSink& sink) {
  return [&sink](std::string_view piece) {
    return write::call_out("sink", [&] { return sink(piece); });
  };
}

}  // namespace

Snapshot::Snapshot(std::shared_ptr<const engine::SnapshotCore> core) : core_(std::move(core)) {}

CommitId Snapshot::commit() const {
  const auto& head = core_->branch().head;
  return head && core_->is_visible() ? head->id : CommitId{};
}

Version Snapshot::version() const {
  return core_->is_visible() ? core_->branch().version : Version{};
}

Result<QueryResult> Snapshot::query(std::string_view text, const Parameters& parameters,
                                    std::string_view name) const {
  QueryOptions options;
  options.name = name;
  return query(text, parameters, options);
}

Result<QueryResult> Snapshot::query(std::string_view text, const Parameters& parameters,
                                    const QueryOptions& options) const {
  return guarded([&] { return core_->query(text, parameters, options); });
}

Status Snapshot::query_arrow(std::string_view text, const Parameters& parameters,
                             const QueryOptions& options, const ExportSink& sink) const {
  return guarded(
      [&] { return core_->query_arrow(text, parameters, options, without_exceptions(sink)); });
}

Result<QueryResult> Snapshot::read(const DomainRequest& request) const {
  return guarded([&] { return core_->read(request); });
}

std::string Snapshot::schema() const {
  return core_->is_visible() ? core_->catalog()->text() : std::string();
}

Status Snapshot::export_jsonl(const ExportOptions& options, const ExportSink& sink) const {
  return guarded([&] { return core_->export_jsonl(options, without_exceptions(sink)); });
}

Status Snapshot::export_arrow(std::string_view type, const ExportSink& sink) const {
  return guarded([&] { return core_->export_arrow(type, without_exceptions(sink)); });
}

namespace {

using engine::GraphCore;
using engine::Permit;
namespace need = engine::need;

// Whoever waits for this process wants to know which one it is.
engine::CoreOptions core_options(const OpenOptions& options) {
  engine::CoreOptions core;
  core.open = options;
  core.log.accept_clock = options.accept_clock;
  core.open.process_name =
      fmt::format("{} (process {})", options.process_name, env::process_number());
  return core;
}

/// Either `read` or `export` is enough; the snapshot authorises each use.
template <class At>
Result<Snapshot> take_snapshot(const Graph& graph, engine::Need needed, const At& at) {
  const Permit permit(graph);
  if (const Status readable = permit.check(needed); !readable) {
    needed.request.action = Action::kExport;
    if (readable.error().code() != ErrorCode::denied || !permit.check(needed))
      return readable.error();
  }
  return permit.run({need::checked_by("take_snapshot")}, [&](GraphCore& core) -> Result<Snapshot> {
    BRAID_ASSIGN(auto taken, core.snapshot(at, permit.caller()));
    return Snapshot(std::move(taken));
  });
}

Status check_pending_merge(const Permit& permit, GraphCore& core, std::string_view branch,
                           std::string_view method) {
  if (!permit.is_checked()) return Unit{};
  // A merge whose source is gone can still be aborted.
  const Result<PendingMerge> pending = core.pending_merge(branch);
  const std::string source = pending ? pending->source : "";
  BRAID_TRY(permit.check(need::on_target(Action::kBranchMerge, source, branch, method)));
  return permit.check(need::revision(source, branch));
}

}  // namespace

Graph::Graph(std::shared_ptr<engine::GraphCore> core) : core_(std::move(core)) {}

Result<Graph> Graph::init(std::string_view path, std::string_view schema,
                          const InitOptions& init_options, const OpenOptions& options) {
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::init(env::real_env(), path, schema, init_options,
                                                core_options(options));
               }));
  return Graph(std::move(core));
}

Result<Graph> Graph::open(std::string_view path, const OpenOptions& options) {
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::open(env::real_env(), path, core_options(options));
               }));
  return Graph(std::move(core));
}

Result<Graph> Graph::in_memory(std::string_view schema, const OpenOptions& options) {
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::in_memory(env::real_env(), schema,
                                                     core_options(options));
               }));
  return Graph(std::move(core));
}

Result<Graph> Graph::as(std::shared_ptr<const Caller> caller) const {
  if (caller_ != nullptr) return Error(ErrorCode::denied, "this handle already has a caller");
  Graph handle(core_);
  handle.caller_ = std::move(caller);
  return handle;
}

Result<Snapshot> Graph::read(std::string_view branch) const {
  return take_snapshot(*this, need::read(branch), branch);
}

Result<Snapshot> Graph::read(const ReadAt& at) const {
  const std::string revision = at.commit ? at.commit->to_string() : at.revision;
  return take_snapshot(*this, need::revision(revision, at.branch), at);
}

Result<Snapshot> domain_snapshot(const Graph& graph) {
  return take_snapshot(graph, need::checked_by("SnapshotCore::check"),
                       std::string_view(manifest::kMainBranch));
}

Result<Receipt> Graph::mutate(std::string_view text, const Parameters& parameters,
                              const MutateOptions& options) {
  const Permit permit(*this);
  // A branch statement calls the other methods of this handle.
  const bool is_about_branches =
      caller_ != nullptr && engine::is_branch_statement(text, options.language);
  return permit.run(
      {need::change(options.branch, "mutate").only_if(!is_about_branches)},
      [&](GraphCore& core) { return core.mutate(text, parameters, *permit.options(options)); });
}

Result<Receipt> Graph::commit(const Transaction& transaction, const MutateOptions& options) {
  const Permit permit(*this);
  const std::string_view method = transaction.mutation ? "mutate" : "commit";
  return permit.run(
      {need::operations(transaction.operations, method),
       need::change(options.branch, method)
           .only_if(transaction.mutation || transaction.operations.empty())},
      [&](GraphCore& core) { return core.commit(transaction, *permit.options(options)); });
}

Result<Receipt> Graph::apply(const std::vector<GraphOperation>& operations,
                             const WriteOptions& options) {
  const Permit permit(*this);
  return permit.run({need::change(options.branch, "apply")}, [&](GraphCore& core) {
    return core.apply(operations, *permit.options(options));
  });
}

Result<Receipt> Graph::replace(const GraphContent& content, Version expected,
                               const WriteOptions& options) {
  const Permit permit(*this);
  return permit.run({need::change(options.branch, "replace")}, [&](GraphCore& core) {
    return core.replace(content, expected, *permit.options(options));
  });
}

Result<MergeResult> Graph::merge(std::string_view source, const MergeOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::on_target(Action::kBranchMerge, source, options.branch, "merge"),
       need::revision(source, options.branch), need::read(options.branch),
       need::on_target(Action::kBranchDelete, {}, source, "merge").only_if(options.delete_source)},
      [&](GraphCore& core) { return core.merge(source, *permit.options(options)); });
}

Result<PendingMerge> Graph::resolve_conflicts(const std::vector<ConflictResolution>& resolutions,
                                              const WriteOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::all_rows(), need::read(options.branch)}, [&](GraphCore& core) -> Result<PendingMerge> {
        BRAID_TRY(check_pending_merge(permit, core, options.branch, "resolve_conflicts"));
        BRAID_ASSIGN(PendingMerge pending,
                     core.resolve_conflicts(resolutions, *permit.options(options)));
        BRAID_TRY(permit.check(need::revision(pending.source, options.branch)));
        return pending;
      });
}

Status Graph::abort_merge(const WriteOptions& options) {
  const Permit permit(*this);
  return permit.run({need::all_rows(), need::read(options.branch)}, [&](GraphCore& core) -> Status {
    BRAID_TRY(check_pending_merge(permit, core, options.branch, "abort_merge"));
    return core.abort_merge(*permit.options(options));
  });
}

Result<MergeResult> Graph::revert(std::string_view revision, const MergeOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::change(options.branch, "revert"), need::revision(revision, options.branch),
       need::read(options.branch)},
      [&](GraphCore& core) { return core.revert(revision, *permit.options(options)); });
}

Result<MergeResult> Graph::cherry_pick(std::string_view revision, const MergeOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::change(options.branch, "cherry_pick"), need::revision(revision, options.branch),
       need::read(options.branch)},
      [&](GraphCore& core) { return core.cherry_pick(revision, *permit.options(options)); });
}

Result<SchemaResult> Graph::apply_schema(std::string_view schema, const SchemaOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::on_target(Action::kSchemaApply, {}, options.branch, "apply_schema")},
      [&](GraphCore& core) { return core.apply_schema(schema, *permit.options(options)); });
}

Result<BranchReceipt> Graph::create_tag(std::string_view name, const BranchOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::action({.action = Action::kTagManage, .method = "create_tag"}),
       need::revision(options.from)},
      [&](GraphCore& core) { return core.create_tag(name, *permit.options(options)); });
}

Result<BranchReceipt> Graph::delete_tag(std::string_view name, const BranchOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::action({.action = Action::kTagManage, .method = "delete_tag"}), need::revision(name)},
      [&](GraphCore& core) { return core.delete_tag(name, *permit.options(options)); });
}

Result<MergeResult> Graph::plan_merge(std::string_view source, const MergeOptions& options) const {
  return Permit(*this).run(
      {need::all_rows(), need::read(options.branch), need::revision(source, options.branch)},
      [&](GraphCore& core) { return core.plan_merge(source, options); });
}

Result<PendingMerge> Graph::pending_merge(std::string_view branch) const {
  const Permit permit(*this);
  return permit.run({need::all_rows(), need::read(branch)},
                    [&](GraphCore& core) -> Result<PendingMerge> {
                      BRAID_ASSIGN(PendingMerge pending, core.pending_merge(branch));
                      BRAID_TRY(permit.check(need::revision(pending.source, branch)));
                      return pending;
                    });
}

Result<SchemaPlan> Graph::plan_schema(std::string_view schema, std::string_view branch) const {
  return Permit(*this).run({need::all_rows(), need::read(branch)},
                           [&](GraphCore& core) { return core.plan_schema(schema, branch); });
}

Result<std::optional<CommitId>> Graph::merge_base(std::string_view first,
                                                  std::string_view second) const {
  return Permit(*this).run({need::revision(first), need::revision(second)},
                           [&](GraphCore& core) { return core.merge_base(first, second); });
}

Result<std::optional<CommitId>> Graph::resolve(std::string_view revision,
                                               std::string_view branch) const {
  return Permit(*this).run({need::revision(revision, branch)},
                           [&](GraphCore& core) { return core.resolve(revision, branch); });
}

Result<Diff> Graph::diff(std::string_view from, std::string_view to,
                         const DiffOptions& options) const {
  return Permit(*this).run(
      {need::revision(from, options.branch), need::revision(to, options.branch)},
      [&](GraphCore& core) { return core.diff(from, to, options, caller_.get()); });
}

Result<std::vector<CommitInfo>> Graph::history(const HistoryOptions& options) const {
  return Permit(*this).run({need::revision(options.revision, options.branch)},
                           [&](GraphCore& core) { return core.history(options, caller_.get()); });
}

Result<RowHistory> Graph::row_history(const RowName& row, const HistoryOptions& options) const {
  return Permit(*this).run(
      {need::revision(options.revision, options.branch)},
      [&](GraphCore& core) { return core.row_history(row, options, caller_.get()); });
}

Result<FeedPage> Graph::feed(const FeedOptions& options) const {
  // Whether another revision is a valid cursor tells where it points. A whole id is not checked,
  // so that the cursor of a deleted branch gives `feed_gap`.
  const bool is_revision = options.cursor != kFeedBeginning && !Ulid::parse(options.cursor);
  return Permit(*this).run({need::read(options.branch),
                            need::revision(options.cursor, options.branch).only_if(is_revision)},
                           [&](GraphCore& core) { return core.feed(options, caller_.get()); });
}

Result<std::vector<TagInfo>> Graph::tags() const {
  const Permit permit(*this);
  return permit.run({need::any_branch()}, [&](GraphCore& core) -> Result<std::vector<TagInfo>> {
    BRAID_ASSIGN(auto all, core.tags());
    BRAID_TRY(permit.filter(all, [](const TagInfo& each) { return need::revision(each.name); }));
    return all;
  });
}

Result<BranchReceipt> Graph::create_branch(std::string_view name, const BranchOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::on_target(Action::kBranchCreate, options.from, name, "create_branch"),
       need::revision(options.from)},
      [&](GraphCore& core) { return core.create_branch(name, *permit.options(options)); });
}

Result<std::vector<BranchInfo>> Graph::branches() const {
  const Permit permit(*this);
  return permit.run({need::any_branch()}, [&](GraphCore& core) -> Result<std::vector<BranchInfo>> {
    BRAID_ASSIGN(auto all, core.branches());
    BRAID_TRY(permit.filter(all, [](const BranchInfo& each) { return need::read(each.name); }));
    return all;
  });
}

Result<BranchReceipt> Graph::delete_branch(std::string_view name, const BranchOptions& options) {
  const Permit permit(*this);
  return permit.run(
      {need::on_target(Action::kBranchDelete, {}, name, "delete_branch")},
      [&](GraphCore& core) { return core.delete_branch(name, *permit.options(options)); });
}

Result<Receipt> Graph::load(std::vector<LoadSource> sources, const LoadOptions& options) {
  const Permit permit(*this);
  for (LoadSource& source : sources) source = permit.interruptible(std::move(source));
  const bool forks = !options.from.empty();
  return permit.run(
      {need::change(options.branch, "load"),
       need::on_target(Action::kBranchCreate, options.from, options.branch, "load").only_if(forks),
       need::revision(options.from).only_if(forks)},
      [&](GraphCore& core) { return core.load(std::move(sources), *permit.options(options)); });
}

Result<std::vector<CommitInfo>> Graph::log(std::string_view branch, std::uint64_t limit) const {
  return Permit(*this).run({need::read(branch)}, [&](GraphCore& core) {
    return core.history(branch, limit, caller_.get());
  });
}

Result<std::vector<CommitInfo>> Graph::domain_log(std::string_view domain,
                                                  std::uint64_t limit) const {
  const Permit permit(*this);
  return permit.run({need::domain_read(domain, {})},
                    [&](GraphCore& core) -> Result<std::vector<CommitInfo>> {
                      BRAID_ASSIGN(auto commits, core.domain_log(domain, limit, caller_.get()));
                      BRAID_TRY(engine::omit_unreadable_graph_parts(permit, core, commits));
                      return commits;
                    });
}

Result<CommitDetail> Graph::show(std::string_view commit) const {
  const Permit permit(*this);
  return permit.run({need::revision(commit)}, [&](GraphCore& core) -> Result<CommitDetail> {
    BRAID_ASSIGN(CommitDetail detail, core.show(commit, caller_.get()));
    BRAID_TRY(permit.check_commit(Action::kRead,
                                  manifest::CommitRef{detail.info.id, detail.info.position}));
    BRAID_TRY(permit.filter_operations(detail));
    return detail;
  });
}

Result<AuditHead> Graph::audit_head(Position up_to) const {
  return Permit(*this).run({need::all_rows(), need::any_branch()},
                           [&](GraphCore& core) { return core.audit_head(up_to); });
}

Result<std::string> Graph::prove(std::string_view commit, Position up_to) const {
  return Permit(*this).run({need::action({Action::kAdmin}), need::all_branches()},
                           [&](GraphCore& core) { return core.prove(commit, up_to); });
}

Result<std::string> Graph::prove_continuation(Position since, Position up_to) const {
  return Permit(*this).run({need::all_rows(), need::all_branches()},
                           [&](GraphCore& core) { return core.prove_continuation(since, up_to); });
}

Result<std::vector<RecoveryInfo>> Graph::recoveries() const {
  return Permit(*this).run({need::action({Action::kAdmin}), need::all_branches()},
                           [&](GraphCore& core) { return core.recoveries(); });
}

Result<std::optional<KeyUse>> Graph::find_key(std::string_view key, std::string_view actor) const {
  if (caller_ != nullptr && !caller_->actor.empty()) actor = caller_->actor;
  return Permit(*this).run({need::any_branch()},
                           [&](GraphCore& core) { return core.find_key(key, actor); });
}

Result<bool> Graph::awaits_recovery() const {
  return Permit(*this).run({need::any_branch()},
                           [&](GraphCore& core) { return core.awaits_recovery(); });
}

Result<VerifyReport> Graph::verify() const {
  return Permit(*this).run({need::action({Action::kAdmin}), need::all_branches()},
                           [&](GraphCore& core) { return core.verify(); });
}

Result<OptimizeReport> Graph::optimize(const OptimizeOptions& options) {
  const Permit permit(*this);
  return permit.run({need::action({.action = Action::kMaintain, .method = "optimize"})},
                    [&](GraphCore& core) { return core.optimize(*permit.options(options)); });
}

Result<CleanupReport> Graph::cleanup(const CleanupOptions& options) {
  const Permit permit(*this);
  return permit.run({need::action({.action = Action::kReclaim, .method = "cleanup"})},
                    [&](GraphCore& core) { return core.cleanup(*permit.options(options)); });
}

Status Graph::close() {
  if (caller_ != nullptr)
    return Error(ErrorCode::denied, "a handle with a caller cannot close the graph");
  return core_->close();
}

}  // namespace braid
