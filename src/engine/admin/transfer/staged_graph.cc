// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/staged_graph.h"

#include <tuple>

#include "braid/clone.h"
#include "engine/admin/transfer/destination.h"
#include "engine/core/handles.h"
#include "storage/remote/cache_directory.h"

namespace braid::engine::transfer {

Result<CopyReport> create_staged_graph(const std::string& destination, std::string_view schema,
                                       const std::string& actor, const CopyOptions& options,
                                       const std::function<Status(Graph&)>& fill,
                                       const Descent* descent) {
  BRAID_TRY(check_destination(destination, options));
  env::Env& machine = env::real_env();
  BRAID_ASSIGN(const StorageOptions storage, shared::with_defaults(options.open.storage));
  // No graph in shared storage has the id zero.
  BRAID_ASSIGN(const shared::CacheDirectory cache,
               shared::lock_cache_directory(machine, storage.cache_directory, Ulid{}));
  const std::string path = env::join(cache.path, "unfinished");
  BRAID_TRY(env::remove_tree(machine.files, path));
  Result<CopyReport> report = [&]() -> Result<CopyReport> {
    InitOptions init;
    init.actor = actor;
    BRAID_ASSIGN(Graph graph, init_graph(path, schema, init, options.open, descent));
    BRAID_TRY(fill(graph));
    BRAID_ASSIGN(const auto clone, clone_status(graph));
    return copy_graph_as(graph, clone ? clone->origin : std::string(), destination, options);
  }();
  std::ignore = env::remove_tree(machine.files, path);
  return report;
}

}  // namespace braid::engine::transfer
