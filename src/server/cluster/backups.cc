// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/backups.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "braid/storage.h"
#include "engine/admin/transfer/backup_store.h"
#include "engine/admin/transfer/destination.h"
#include "server/cluster/directory.h"
#include "storage/remote/store/stores.h"

namespace braid::cluster {
namespace {

/// No tenant can have this name.
constexpr std::string_view kClusterFolder = "@cluster";
constexpr std::string_view kCatalogKey = "catalog";
constexpr int kPlacesMax = 100;

std::string places_of(const std::string& destination) {
  return env::join(env::join(destination, kClusterFolder), "places");
}

Status record_place(const std::string& destination, std::string_view key,
                    const std::string& place) {
  BRAID_ASSIGN(const auto found,
               store::connect(env::real_env(), places_of(destination), store::Creation::kNone));
  if (const auto known = found.objects->get(key); known && *known == place) return Unit{};
  BRAID_ASSIGN(const auto created,
               store::connect(env::real_env(), places_of(destination), store::Creation::kCreate));
  return created.objects->put(key, place);
}

/// The location of the backups of an incarnation or of the catalog.
Result<std::string> recorded_location(const std::string& destination, std::string_view key) {
  BRAID_ASSIGN(const auto stores,
               store::connect(env::real_env(), places_of(destination), store::Creation::kNone));
  BRAID_ASSIGN(const auto place, stores.objects->get(key));
  if (place && !place->empty() && place->find("/../") == std::string::npos &&
      !place->starts_with("../"))
    return env::join(destination, *place);
  return Error(ErrorCode::not_found, "no backup is recorded for it")
      .with("file", env::join(store::printable(places_of(destination)), key))
      .with("remedy", "specify the destination of \"braid serve --backup-to\"");
}

/// `key`: under which the place is recorded; empty if it is not.
Result<PlacedBackup> back_up_beside(const std::string& destination, const std::string& first,
                                    std::string_view key, const Graph& graph) {
  std::string place = first;
  for (int refusals = 1;; ++refusals) {
    auto report = backup_graph(graph, env::join(destination, place));
    if (report) {
      if (!key.empty()) BRAID_TRY(record_place(destination, key, place));
      return PlacedBackup{place, *std::move(report)};
    }
    const std::string* const id = report.error().detail("graph");
    if (report.error().code() != ErrorCode::precondition_failed || id == nullptr ||
        refusals == kPlacesMax)
      return report.error();
    place = fmt::format("{}@{}", first, *id);
    if (refusals > 1) place += fmt::format("-{}", refusals);
  }
}

Result<CatalogContents> read_restored_catalog(const std::string& path, OpenOptions open) {
  open.read_only = true;
  BRAID_ASSIGN(const Graph catalog, Graph::open(path, open));
  return read_catalog(catalog);
}

Result<CopyReport> restore_incarnation(const std::string& destination, const Directory& target,
                                       const std::string& incarnation,
                                       const RestoreOptions& options) {
  BRAID_ASSIGN(const std::string location, recorded_location(destination, incarnation));
  return restore_graph(location, target.graph_path(incarnation), options);
}

}  // namespace

Result<PlacedBackup> back_up_served(const std::string& destination, const GraphStatus& status,
                                    const Graph& graph) {
  return back_up_beside(destination, env::join(status.tenant, status.name), status.incarnation,
                        graph);
}

Result<PlacedBackup> back_up_catalog(const std::string& destination, const Graph& catalog) {
  return back_up_beside(destination, env::join(kClusterFolder, kCatalogKey), kCatalogKey, catalog);
}

Result<bool> has_backup(const std::string& destination, const GraphStatus& status,
                        const BackupMark& backup) {
  const std::string first = status.name.empty() ? env::join(kClusterFolder, kCatalogKey)
                                                : env::join(status.tenant, status.name);
  const bool is_beside = backup.place.starts_with(first + '@') &&
                         backup.place.find('/', first.size()) == std::string::npos;
  if (backup.place != first && !is_beside) return false;
  const auto backups = engine::transfer::BackupStore::open(env::join(destination, backup.place));
  if (!backups && backups.error().code() == ErrorCode::not_found) return false;
  if (!backups) return backups.error();
  if (!std::ranges::binary_search(backups->numbers(), backup.number)) return false;
  BRAID_ASSIGN(const auto manifest, backups->read_manifest(backup.number));
  return manifest.taken_ms == backup.taken_ms;
}

Result<std::vector<RestoredGraph>> restore_cluster(const std::string& source,
                                                   const std::string& directory,
                                                   const RestoreOptions& options) {
  const bool names_catalog = env::parent_of(source).ends_with(kClusterFolder);
  const std::string destination = names_catalog ? env::parent_of(env::parent_of(source)) : source;
  if (is_storage_url(directory) ||
      engine::transfer::is_inside(env::join(directory, "x"), destination)) {
    return Error(ErrorCode::bad_request, "a cluster needs a local directory outside its backups");
  }
  const auto of_catalog = [](const Error& error) { return error.prefixed("the catalog"); };
  const auto location = names_catalog ? source : recorded_location(destination, kCatalogKey);
  if (!location) return of_catalog(location.error());
  BRAID_ASSIGN(const Directory cluster, Directory::locate(directory));
  BRAID_ASSIGN(const auto restore, cluster.begin_restore());
  const Directory& target = restore.unfinished;
  const auto catalog = restore_graph(*location, target.catalog_path(), options);
  if (!catalog) return of_catalog(catalog.error());
  BRAID_ASSIGN(const CatalogContents contents,
               read_restored_catalog(target.catalog_path(), options.open));
  std::vector<RestoredGraph> restored{{"", *catalog}};
  for (const auto& [name, row] : contents.graphs) {
    RestoredGraph& graph = restored.emplace_back(RestoredGraph{name.first + '/' + name.second, {}});
    auto report = restore_incarnation(destination, target, row.incarnation, options);
    if (report) {
      graph.report = *std::move(report);
      continue;
    }
    const Error cause = report.error().prefixed("the graph " + graph.name);
    if (cause.code() != ErrorCode::not_found && cause.code() != ErrorCode::corrupt) return cause;
    if (!options.skip_damaged) {
      return Error(ErrorCode::corrupt, fmt::format("the graph {} has no whole backup", graph.name))
          .with("cause", to_string(report.error()))
          .with("remedy", "add --skip-damaged to restore what is intact");
    }
    std::ignore = target.remove(row.incarnation);
    graph.report.skipped.push_back(cause);
    graph.report.lost.emplace_back("the whole graph");
  }
  BRAID_TRY(cluster.finish_restore(restore));
  return restored;
}

}  // namespace braid::cluster
