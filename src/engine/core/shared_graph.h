// SPDX-License-Identifier: Apache-2.0
// Creates and opens graphs in S3 and PostgreSQL. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/env.h"
#include "braid/graph_types.h"
#include "braid/warning.h"
#include "storage/schema/catalog.h"

namespace braid::engine {

/// With InitOptions::if_not_exists, it succeeds for an existing graph with any schema.
Status create_shared_graph(env::Env& env, std::string_view location, const schema::Catalog& catalog,
                           const InitOptions& init_options, const OpenOptions& options);

/// What the operator should know about the back ends, and this process has not yet reported.
std::vector<Warning> take_storage_warnings();

class GraphCore;
/// The size of a folder of the graph in the object store; nullopt if it is kept elsewhere.
Result<std::optional<std::uint64_t>> shared_folder_bytes(GraphCore& core,
                                                         const std::string& folder);

}  // namespace braid::engine
