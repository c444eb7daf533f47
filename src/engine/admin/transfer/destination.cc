// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/destination.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/env/permissions.h"
#include "base/env/real.h"
#include "base/util/references.h"
#include "engine/admin/transfer/backup_format.h"
#include "engine/core/graph_core.h"
#include "storage/directory/new_directory.h"
#include "storage/index/index_store.h"
#include "storage/log/record_codec.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/remote/entry.h"
#include "storage/remote/new_shared_graph.h"
#include "storage/remote/store/stores.h"
#include "txn/history/topologies.h"
#include "txn/projection/runner.h"

namespace braid::engine::transfer {
namespace {

constexpr std::size_t kAppendBytes = std::size_t{2} << 20U;

Status check_form_of_destination(const std::string& location, const CopyOptions& options) {
  const store::LocationKind kind = store::kind_of(location);
  if (!options.objects.empty() && kind != store::LocationKind::kPostgres) {
    return Error(ErrorCode::bad_request,
                 "only a graph in PostgreSQL can keep its data files elsewhere")
        .with("option", "objects");
  }
  if (kind != store::LocationKind::kDirectory) return Unit{};
  if (location.empty() || location.find("://") != std::string::npos) {
    return Error(ErrorCode::bad_request,
                 "the destination must be a directory, an s3:// URL or a postgresql:// URL");
  }
  return Unit{};
}

Result<std::unique_ptr<backend::NewGraph>> create_at(const std::string& location,
                                                     const Source& source,
                                                     const CopyOptions& options) {
  const Origin& origin = source.origin();
  BRAID_TRY(check_form_of_destination(location, options));
  if (store::kind_of(location) != store::LocationKind::kDirectory) {
    return shared::create_graph(
        env::real_env(), {location, options.objects, origin.stamp, origin.start()}, options.open);
  }
  BRAID_TRY(prepare_directory(source.original(), location));
  return backend::create_graph(env::real_env(), location, origin.stamp, origin.start(),
                               {options.open.lock_wait_ms, options.open.process_name});
}

Status put_file(backend::NewGraph& graph, const std::string& name,
                const std::function<Status(const ByteSink&)>& read, TransferCounts& counts) {
  if (!is_graph_file(name))
    return Error(ErrorCode::corrupt, "a file has an invalid name").with("file", name);
  env::FileSystem& files = graph.files();
  for (std::size_t at = name.find('/'); at != std::string::npos; at = name.find('/', at + 1))
    BRAID_TRY(env::ensure_directory(files, env::join(graph.path(), name.substr(0, at))));
  const std::string path = env::join(graph.path(), name);
  BRAID_ASSIGN(const auto file, files.open(path + ".tmp", env::OpenMode::kCreateNew));
  std::uint64_t size_bytes = 0;
  BRAID_TRY(read([&](std::string_view piece) -> Status {
    BRAID_TRY(file->write_at(size_bytes, piece));
    size_bytes += piece.size();
    return Unit{};
  }));
  BRAID_TRY(file->sync());
  counts.files += 1;
  counts.bytes += size_bytes;
  return files.rename(path + ".tmp", path);
}

Status put_records(backend::NewGraph& graph, Source& source, Position last,
                   TransferCounts& counts) {
  std::vector<log::Record> batch;
  std::uint64_t appended_bytes = counts.bytes;
  BRAID_TRY(source.read_records(last, [&](const log::Record& record) -> Status {
    batch.push_back(record);
    counts.records += 1;
    for (const log::Section& section : record.sections)
      counts.bytes += log::kSectionHeaderBytes + section.body.size();
    if (counts.bytes - appended_bytes < kAppendBytes) return Unit{};
    appended_bytes = counts.bytes;
    return graph.append(std::exchange(batch, {}));
  }));
  return batch.empty() ? Status(Unit{}) : graph.append(batch);
}

Status build_adjacency_files(GraphCore& core, const manifest::Root& root) {
  std::map<TableId, std::shared_ptr<const schema::RecordType>> edge_types;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::EdgeType& type : version->catalog->schema().edge_types())
      edge_types[type.id] = {version->catalog, &type};
  }
  for (const table::PinnedFragment& fragment : root.layers->all()) {
    const auto type = edge_types.find(fragment.pin->table);
    if (type != edge_types.end())
      BRAID_TRY(core.fragments().ensure_adjacency(*fragment.pin, type->second));
  }
  return Unit{};
}

/// The location without links, '.' and '..', and with one '/' at its end.
std::string resolved_location(std::string_view location) {
  std::string path(location.substr(0, location.find_last_not_of('/') + 1));
  if (store::kind_of(location) != store::LocationKind::kDirectory || path.empty())
    return path + '/';
  if (const auto found = env::real_env().files.canonical(path))
    return *found == "/" ? *found : *found + '/';
  const std::string parent = env::parent_of(path);
  const std::string name = path.substr(path.rfind('/') + 1);
  if (parent == path) return path + '/';
  std::string above = resolved_location(parent);
  if (name == ".") return above;
  if (name != "..") return above + name + '/';
  return resolved_location(env::parent_of(above.substr(0, above.size() - 1)));
}

}  // namespace

bool is_inside(std::string_view inner, std::string_view outer) {
  if (inner.empty() || outer.empty()) return false;
  const std::string below = resolved_location(inner);
  const std::string above = resolved_location(outer);
  return below != above && below.starts_with(above);
}

Status check_destination(const std::string& location, const CopyOptions& options) {
  BRAID_TRY(check_form_of_destination(location, options));
  env::Env& machine = env::real_env();
  if (store::kind_of(location) == store::LocationKind::kDirectory) {
    if (machine.files.stat(env::join(location, backend::kPartialFormatName))) return Unit{};
    const bool is_new = env::leads_nowhere(machine.files, location);
    BRAID_TRY(backend::GraphDirectory(machine, location).prepare_for_init());
    return is_new ? machine.files.remove_directory(location) : Unit{};
  }
  BRAID_ASSIGN(const store::Stores stores,
               store::connect(machine, location, store::Creation::kNone));
  BRAID_ASSIGN(const auto head, shared::read_head(*stores.log));
  if (!head || !head->stamp.ready) return Unit{};
  const std::string shown = store::printable(location);
  return Error(ErrorCode::already_exists, "there is a graph at " + shown + " already")
      .with("path", shown);
}

Status prepare_directory(const std::string& original, const std::string& path) {
  env::Env& machine = env::real_env();
  const backend::GraphDirectory directory(machine, path);
  const bool is_new = env::leads_nowhere(machine.files, path);
  // A directory that is refused keeps its permissions.
  BRAID_TRY(is_new ? directory.refuse_inside_graph() : check_destination(path, {}));
  Status prepared = env::prepare_directory_for_copy(original, path);
  if (!prepared && is_new) BRAID_TRY(check_destination(path, {}));  // its error has a remedy
  return prepared;
}

Result<CopyReport> fill_graph(Source& source, const Selection& selection,
                              std::string_view destination, const CopyOptions& options) {
  BRAID_ASSIGN(const auto graph, create_at(std::string(destination), source, options));
  CopyReport report{source.origin().stamp.graph, selection.point, {}};
  // First the records and the archive, which a truncation of the source would replace.
  BRAID_TRY(put_records(*graph, source, selection.point.position, report.copied));
  for (const DataFile& file : selection.files) {
    const auto read = [&](const ByteSink& sink) { return source.read_file(file, sink); };
    BRAID_TRY(put_file(*graph, file.first, read, report.copied));
  }
  for (const auto& file : selection.loose) {
    const auto read = [&](const ByteSink& sink) { return sink(file.second); };
    BRAID_TRY(put_file(*graph, file.first, read, report.copied));
  }
  BRAID_TRY(graph->finish());
  return report;
}

Result<std::shared_ptr<GraphCore>> open_idle(std::string_view location,
                                             const OpenOptions& options) {
  CoreOptions core;
  core.open = options;
  core.log.accept_clock = options.accept_clock;
  core.maintenance.in_background = false;
  return GraphCore::open(env::real_env(), location, core);
}

Status build_derived_files(GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_TRY(build_adjacency_files(core, *root));
  std::vector<table::Image> heads;
  for (const manifest::Branch* const branch : root->branches.list())
    heads.push_back(history::image_of(core.store(), root, *branch));
  core.fragments().indexes().backfill(heads);
  for (const manifest::Branch* const branch : root->branches.list()) {
    if (manifest::is_hidden(branch->name)) continue;
    history::store_topologies(core.store(), branch->name,
                              {.may_go_on = [&] { return core.check_open(); },
                               .memory_bytes = env::memory_bytes() / 4,
                               .repairs = true});
  }
  return core.projections().advance({}, ProjectionEffort::kAll);
}

Status prepare_graph(std::string_view location, const CopyOptions& options) {
  const auto prepare = [&]() -> Status {
    OpenOptions open = options.open;
    open.read_only = false;
    BRAID_ASSIGN(const auto core, open_idle(location, open));
    BRAID_TRY(build_derived_files(*core));
    return core->close();
  };
  const Status prepared = prepare();
  // A writer that was waiting for the new graph has taken over.
  if (prepared || prepared.error().code() == ErrorCode::locked) return Unit{};
  return Error(prepared.error().code(), "the graph was created, but its indexes were not built")
      .with("cause", to_string(prepared.error()))
      .with("remedy", "remove the cause, then run \"<@repair>\" on the new graph"_refs);
}

}  // namespace braid::engine::transfer
