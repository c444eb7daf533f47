// SPDX-License-Identifier: Apache-2.0
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "braid/review.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/salvage.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "storage/fragments/chunk_store.h"
#include "storage/remote/store/stores.h"

namespace braid::engine::transfer {
namespace {

using TypeNames = std::set<std::string>;

/// An export alone would not notice every altered byte.
Status check_table_files(GraphCore& core, const manifest::Root& root,
                         const manifest::Branch& branch, TableId id) {
  for (const table::LineageStep& step : root.lineage(branch)) {
    BRAID_ASSIGN(const table::LayersAt layers, root.layers->at(id, step.branch, step.up_to));
    for (const table::PinnedFragment& pinned : layers.pinned)
      BRAID_TRY(core.fragments().check_whole(*pinned.pin));
    if (layers.fold == nullptr) continue;
    for (const table::PinnedFragment& pinned : layers.fold->fragments)
      BRAID_TRY(core.fragments().check_whole(*pinned.pin));
    break;
  }
  return Unit{};
}

Result<ExportOptions> select_types(GraphCore& core, const Snapshot& snapshot,
                                   const std::string& name, RepairReport& report) {
  BRAID_ASSIGN(const auto root, core.root());
  const manifest::Branch* const branch = root->branch(name);
  if (branch == nullptr) return Error(ErrorCode::not_found, "there is no branch " + name);
  const schema::Schema& types = root->catalogs->schema_at(branch->catalog);
  TypeNames all;
  TypeNames lost;
  const auto check = [&](const schema::RecordType& type) -> Status {
    all.insert(type.name);
    Status read = check_table_files(core, *root, *branch, type.id);
    if (types.is_schemaless()) return read;  // its labels share one table
    if (read)
      read = snapshot.export_jsonl({{type.name}}, [](std::string_view) { return Status(Unit{}); });
    if (read || !is_damage(read.error())) return read;
    lost.insert(type.name);
    return Unit{};
  };
  for (const schema::NodeType& type : types.node_types()) BRAID_TRY(check(type));
  for (const schema::EdgeType& type : types.edge_types()) {
    BRAID_TRY(check(type));
    if (lost.contains(types.from_type(type).name) || lost.contains(types.to_type(type).name))
      lost.insert(type.name);
  }
  if (lost.empty()) return ExportOptions{};
  for (const std::string& type : lost) {
    all.erase(type);
    report.lost.push_back("all rows of the type " + type);
  }
  if (all.empty()) return Error(ErrorCode::corrupt, "every type has damaged data");
  return ExportOptions{{all.begin(), all.end()}};
}

Status load_into_new_graph(const std::string& original, const Snapshot& snapshot,
                           const ExportOptions& selected, const RepairOptions& options) {
  if (store::kind_of(options.into) != store::LocationKind::kDirectory) {
    return Error(ErrorCode::unsupported, "rows can be salvaged only into a directory")
        .with("remedy", "salvage into a directory, then use \"<@copy>\""_refs);
  }
  BRAID_TRY(prepare_directory(original, options.into));
  BRAID_ASSIGN(Graph graph, init_graph(options.into, snapshot.schema(),
                                       {false, options.actor, options.objects}, options.open));
  env::FileSystem& files = env::real_env().files;
  const std::string path = env::join(options.into, "salvaged.jsonl");
  BRAID_ASSIGN(const auto file, files.open(path, env::OpenMode::kCreateNew));
  std::uint64_t offset = 0;
  BRAID_TRY(snapshot.export_jsonl(selected, [&](std::string_view piece) {
    return file->write_at(std::exchange(offset, offset + piece.size()), piece);
  }));
  offset = 0;
  const auto read = [&](char* out, std::size_t size) {
    Result<std::size_t> count = file->read_at(offset, out, size);
    if (count) offset += *count;
    return count;
  };
  LoadOptions how;
  how.given_vectors = true;
  how.actor = options.actor;
  how.purpose = "repair: salvaged rows";
  const auto loaded = graph.load({LoadSource{path, read}}, how);
  if (!loaded) {
    return Error(loaded.error().code(), "the salvaged rows could not be loaded into the new graph")
        .with("cause", to_string(loaded.error()))
        .with("remedy", fmt::format("the rows are in {}; load them with \"<@load>\""_refs, path));
  }
  BRAID_TRY(files.remove(path));
  return graph.close();
}

Error nothing_to_salvage(const Error& cause) {
  if (!is_damage(cause) && cause.detail("file") == nullptr) return cause;
  return Error(ErrorCode::corrupt, "the damage leaves no rows that can be salvaged")
      .with("cause", to_string(cause))
      .with("remedy", "restore a backup");
}

}  // namespace

Status salvage_rows(const std::string& location, const RepairOptions& options,
                    RepairReport& report) {
  OpenOptions open = options.open;
  open.read_only = true;
  env::Mutex mutex;
  std::set<std::string> lost_blobs;
  const auto core = open_idle(location, open);
  if (!core) return nothing_to_salvage(core.error());
  (*core)->fragments().chunks().read_lost_as_empty([&](const base::Digest& digest) {
    const env::Lock lock(mutex);
    lost_blobs.insert(base::hex_of(digest));
  });
  const std::string branch(options.rows_of.empty() ? manifest::kMainBranch
                                                   : std::string_view(options.rows_of));
  BRAID_ASSIGN(const Snapshot snapshot, Handles::graph(*core).read(branch));
  const auto selected = select_types(**core, snapshot, branch, report);
  if (!selected) return nothing_to_salvage(selected.error());
  for (const std::string& digest : lost_blobs)
    report.lost.push_back(fmt::format("the Blob value with the SHA-256 {}, now empty", digest));
  report.lost.push_back(fmt::format(
      "everything except the current rows of {}: the graph id, history, other branches, tags, "
      "receipts, and domains such as keys, blobs and work items",
      branch));
  if (const auto protections = review::protections(Handles::graph(*core))) {
    for (const review::Protection& each : *protections)
      report.lost.push_back(fmt::format("the protection of the branch {}", each.branch));
  } else {
    report.lost.emplace_back("any branch protections");
  }
  report.records_lost = (*core)->log().tail().last.value;
  return options.into.empty() ? Status(Unit{})
                              : load_into_new_graph(location, snapshot, *selected, options);
}

}  // namespace braid::engine::transfer
