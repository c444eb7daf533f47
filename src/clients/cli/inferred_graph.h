// SPDX-License-Identifier: Apache-2.0
// Creates a graph with an inferred schema and loads its files.
// Layer: cli.
// Threads: one thread.
#pragma once

#include "clients/cli/context.h"
#include "engine/operations/inference.h"

namespace braid::cli {

inline constexpr Field kInitObjects{
    .name = "objects",
    .placeholder = "URL",
    .help = "For a graph in PostgreSQL: keep its data files at s3://BUCKET/PREFIX"};

/// `files` is the option that names the files. If the load fails, the graph is removed.
Result<int> create_inferred_graph(Context& context, const Field& files);

}  // namespace braid::cli
