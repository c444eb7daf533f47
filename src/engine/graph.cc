// SPDX-License-Identifier: Apache-2.0
// The public handles: thin, on the real machine.
#include "braid/graph.h"

#include <algorithm>

#include <fmt/format.h>

#include "engine/graph_core.h"
#include "engine/guarded.h"
#include "engine/snapshot_core.h"
#include "env/file_handle.h"
#include "env/real.h"
#include "write/callers_function.h"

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
  return head ? head->id : CommitId{};
}

Version Snapshot::version() const { return core_->branch().version; }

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

std::string Snapshot::schema() const { return core_->catalog()->text(); }

Status Snapshot::export_jsonl(const ExportOptions& options, const ExportSink& sink) const {
  return guarded([&] { return core_->export_jsonl(options, without_exceptions(sink)); });
}

Status Snapshot::export_arrow(std::string_view type, const ExportSink& sink) const {
  return guarded([&] { return core_->export_arrow(type, without_exceptions(sink)); });
}

namespace {

using write::Method;

// Whoever waits for this process wants to know which one it is.
engine::CoreOptions core_options(const OpenOptions& options) {
  engine::CoreOptions core;
  core.open = options;
  core.log.accept_clock = options.accept_clock;
  core.open.process_name =
      fmt::format("{} (process {})", options.process_name, env::process_number());
  return core;
}

// The core's method for each of the table.
template <Method>
constexpr auto kMethod = nullptr;
#define BRAID_CORE_METHOD(method, ...) \
  template <>                          \
  constexpr auto kMethod<Method::method> = &engine::GraphCore::method;
BRAID_CHANGING_METHODS(BRAID_CORE_METHOD)
#undef BRAID_CORE_METHOD

template <Method method, class... Arguments>
auto change(engine::GraphCore& core, Arguments&&... arguments) {
  return guarded([&] { return (core.*kMethod<method>)(std::forward<Arguments>(arguments)...); });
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
  BRAID_ASSIGN(auto core, core_->snapshot(branch));
  return Snapshot(std::move(core));
}

Result<Snapshot> Graph::read(const ReadAt& at) const {
  BRAID_ASSIGN(auto core, guarded([&] { return core_->snapshot(at); }));
  return Snapshot(std::move(core));
}

Result<Receipt> Graph::mutate(std::string_view text, const Parameters& parameters,
                              const MutateOptions& options) {
  return change<Method::mutate>(*core_, text, parameters, options);
}

Result<Receipt> Graph::commit(const Transaction& transaction, const MutateOptions& options) {
  return change<Method::commit>(*core_, transaction, options);
}

Result<Receipt> Graph::apply(const std::vector<GraphOperation>& operations,
                             const WriteOptions& options) {
  return change<Method::apply>(*core_, operations, options);
}

Result<Receipt> Graph::replace(const GraphContent& content, Version expected,
                               const WriteOptions& options) {
  return change<Method::replace>(*core_, content, expected, options);
}

Result<MergeResult> Graph::merge(std::string_view source, const MergeOptions& options) {
  return change<Method::merge>(*core_, source, options, std::span<const DomainRequest>());
}

Result<PendingMerge> Graph::resolve_conflicts(const std::vector<ConflictResolution>& resolutions,
                                              const WriteOptions& options) {
  return change<Method::resolve_conflicts>(*core_, resolutions, options);
}

Status Graph::abort_merge(const WriteOptions& options) {
  return change<Method::abort_merge>(*core_, options);
}

Result<MergeResult> Graph::revert(std::string_view revision, const MergeOptions& options) {
  return change<Method::revert>(*core_, revision, options);
}

Result<MergeResult> Graph::cherry_pick(std::string_view revision, const MergeOptions& options) {
  return change<Method::cherry_pick>(*core_, revision, options);
}

Result<SchemaResult> Graph::apply_schema(std::string_view schema, const SchemaOptions& options) {
  return change<Method::apply_schema>(*core_, schema, options);
}

Result<BranchReceipt> Graph::create_tag(std::string_view name, const BranchOptions& options) {
  return change<Method::create_tag>(*core_, name, options);
}

Result<BranchReceipt> Graph::delete_tag(std::string_view name, const BranchOptions& options) {
  return change<Method::delete_tag>(*core_, name, options);
}

Result<MergeResult> Graph::plan_merge(std::string_view source, const MergeOptions& options) const {
  return guarded([&] { return core_->plan_merge(source, options); });
}

Result<PendingMerge> Graph::pending_merge(std::string_view branch) const {
  return guarded([&] { return core_->pending_merge(branch); });
}

Result<SchemaPlan> Graph::plan_schema(std::string_view schema, std::string_view branch) const {
  return guarded([&] { return core_->plan_schema(schema, branch); });
}

Result<std::optional<CommitId>> Graph::merge_base(std::string_view first,
                                                  std::string_view second) const {
  return guarded([&] { return core_->merge_base(first, second); });
}

Result<std::optional<CommitId>> Graph::resolve(std::string_view revision,
                                               std::string_view branch) const {
  return guarded([&] { return core_->resolve(revision, branch); });
}

Result<Diff> Graph::diff(std::string_view from, std::string_view to,
                         const DiffOptions& options) const {
  return guarded([&] { return core_->diff(from, to, options); });
}

Result<std::vector<CommitInfo>> Graph::history(const HistoryOptions& options) const {
  return guarded([&] { return core_->history(options); });
}

Result<RowHistory> Graph::row_history(const RowName& row, const HistoryOptions& options) const {
  return guarded([&] { return core_->row_history(row, options); });
}

Result<FeedPage> Graph::feed(const FeedOptions& options) const {
  return guarded([&] { return core_->feed(options); });
}

Result<std::vector<TagInfo>> Graph::tags() const {
  return guarded([&] { return core_->tags(); });
}

Result<BranchReceipt> Graph::create_branch(std::string_view name, const BranchOptions& options) {
  return change<Method::create_branch>(*core_, name, options);
}

Result<std::vector<BranchInfo>> Graph::branches() const {
  return guarded([&] { return core_->branches(); });
}

Result<BranchReceipt> Graph::delete_branch(std::string_view name, const BranchOptions& options) {
  return change<Method::delete_branch>(*core_, name, options);
}

Result<Receipt> Graph::load(std::vector<LoadSource> sources, const LoadOptions& options) {
  return change<Method::load>(*core_, std::move(sources), options);
}

Result<std::vector<CommitInfo>> Graph::log(std::string_view branch, std::uint64_t limit) const {
  return guarded([&] { return core_->history(branch, limit); });
}

Result<std::vector<CommitInfo>> Graph::domain_log(std::string_view domain,
                                                  std::uint64_t limit) const {
  return guarded([&] { return core_->domain_log(domain, limit); });
}

Result<CommitDetail> Graph::show(std::string_view commit) const {
  return guarded([&] { return core_->show(commit); });
}

Result<AuditHead> Graph::audit_head(Position up_to) const {
  return guarded([&] { return core_->audit_head(up_to); });
}

Result<std::string> Graph::prove(std::string_view commit, Position up_to) const {
  return guarded([&] { return core_->prove(commit, up_to); });
}

Result<std::string> Graph::prove_continuation(Position since, Position up_to) const {
  return guarded([&] { return core_->prove_continuation(since, up_to); });
}

Result<std::vector<RecoveryInfo>> Graph::recoveries() const {
  return guarded([&] { return core_->recoveries(); });
}

Result<std::optional<KeyUse>> Graph::find_key(std::string_view key, std::string_view actor) const {
  return guarded([&] { return core_->find_key(key, actor); });
}

Result<bool> Graph::awaits_recovery() const {
  return guarded([&] { return core_->awaits_recovery(); });
}

Result<VerifyReport> Graph::verify() const {
  return guarded([&] { return core_->verify(); });
}

Result<OptimizeReport> Graph::optimize(const OptimizeOptions& options) {
  return change<Method::optimize>(*core_, options);
}

Result<CleanupReport> Graph::cleanup(const CleanupOptions& options) {
  return change<Method::cleanup>(*core_, options);
}

Status Graph::close() { return core_->close(); }

}  // namespace braid
