// SPDX-License-Identifier: Apache-2.0
// The public handles: thin, on the real machine.
#include "braid/graph.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/file_handle.h"
#include "base/env/file_reader.h"
#include "base/env/memory_limit.h"
#include "base/env/real.h"
#include "base/env/terminal.h"
#include "braid/domain_snapshot.h"
#include "engine/core/graph_calls.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "engine/core/load.h"
#include "engine/core/refresh.h"
#include "engine/core/snapshot_core.h"
#include "txn/load/load_operation.h"
#include "txn/load/schema_of_load.h"

namespace braid {

std::uint64_t default_query_memory_bytes() { return env::bytes_for(env::MemoryShare::kWork); }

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
  return {path, env::file_reader(path), nullptr, info && info->is_special ? "" : path};
}

using engine::guarded;

Snapshot::Snapshot(std::shared_ptr<const engine::SnapshotCore> core) : core_(std::move(core)) {}

CommitId Snapshot::commit() const {
  const auto& head = core_->branch().head;
  return head && core_->is_visible() ? head->id : CommitId{};
}

Version Snapshot::version() const {
  return core_->is_visible() ? core_->branch().version : Version{};
}

Result<QueryResult> Snapshot::read(const DomainRequest& request) const {
  return guarded([&] { return core_->read(request); });
}

std::string Snapshot::schema() const {
  return core_->is_visible() ? core_->catalog()->text() : std::string();
}

namespace {

using engine::GraphCore;
using engine::Permit;

// Whoever waits for this process wants to know which one it is.
engine::CoreOptions core_options(const OpenOptions& options) {
  engine::CoreOptions core;
  core.open = options;
  core.log.accept_clock = options.accept_clock;
  // Queries cache the unflushed rows, which take several times their size once they are decoded.
  core.maintenance.fold_bytes = std::min(core.maintenance.fold_bytes, env::memory_bytes() / 128);
  core.followed_bytes_max = std::min(core.followed_bytes_max, env::memory_bytes() / 16);
  const std::string packs = env::environment_variable("BRAID_PACK_LOG").value_or("");
  core.maintenance.packs_log =
      options.pack_log && (packs.empty() || packs == "1" || packs == "true" || packs == "on");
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

}  // namespace

Graph::Graph(std::shared_ptr<engine::GraphCore> core) : core_(std::move(core)) {}

Result<Graph> engine::init_graph(std::string_view path, std::string_view schema,
                                 const InitOptions& init_options, const OpenOptions& options,
                                 const Descent* descent) {
  BRAID_TRY(env::check_memory_setting());
  CoreOptions own = core_options(options);
  if (descent != nullptr) own.descent = *descent;
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::init(env::real_env(), path, schema, init_options, own);
               }));
  return Handles::graph(core);
}

Result<Graph> engine::open_graph(std::string_view path, const OpenOptions& options) {
  BRAID_TRY(env::check_memory_setting());
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::open(env::real_env(), path, core_options(options));
               }));
  return Handles::graph(core);
}

Result<Graph> engine::graph_in_memory(std::string_view schema, const OpenOptions& options) {
  BRAID_TRY(env::check_memory_setting());
  BRAID_ASSIGN(auto core, guarded([&] {
                 return engine::GraphCore::in_memory(env::real_env(), schema,
                                                     core_options(options));
               }));
  return Handles::graph(core);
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

Result<Receipt> Graph::load(std::vector<LoadSource> sources, const LoadOptions& options) {
  return engine::load_in_stages(*this, std::move(sources), options, {});
}

Result<Receipt> engine::load_in_stages(Graph& graph, std::vector<LoadSource> sources,
                                       const LoadOptions& options, const ProgressFunction& stages,
                                       std::vector<LoadSource> requested) {
  if (options.mode == LoadMode::kRefresh)
    return refresh_in_stages(graph, std::move(sources), options, stages, std::move(requested));
  for (LoadSource& source : sources) source = Permit(graph).interruptible(std::move(source));
  const bool forks = !options.from.empty();
  Graph bulk = engine::Handles::for_bulk_work(graph);
  return engine::run_write(
      bulk,
      {need::change(options.branch, "load"),
       need::on_target(Action::kBranchCreate, options.from, options.branch, "load").only_if(forks),
       need::revision(options.from).only_if(forks)},
      options, [&](const auto& writer, const auto& own) {
        return write::commit_load(writer, std::move(sources), own, stages, std::move(requested),
                                  merge::open_load_schema);
      });
}

Result<bool> Graph::awaits_recovery() const {
  return Permit(*this).run({need::any_branch()}, [&](GraphCore& core) -> Result<bool> {
    if (core.shared_storage() == nullptr) return core.awaits_recovery();
    BRAID_TRY(core.check_open());
    return false;  // a shared log withholds nothing, and each read looks for its end
  });
}

Status Graph::close() {
  if (caller_ != nullptr)
    return Error(ErrorCode::denied, "a handle with a caller cannot close the graph");
  return core_->close();
}

}  // namespace braid
