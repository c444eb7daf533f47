// SPDX-License-Identifier: Apache-2.0
// Decides whether a load infers (docs/user/data/loading.md#when-a-load-infers).
// Layer: operations.
// Threads: one thread.
#pragma once

#include <vector>

#include "engine/operations/input_options.h"

namespace braid::ops {

inline constexpr Field kInfer{
    .name = "infer",
    .type = FieldType::kFlag,
    .help =
        "Find the types, keys, edges and foreign keys from the content; a schemaless graph "
        "does so by default for a table that has no plan",
    .excludes = "no_infer"};
inline constexpr Field kNoInfer{.name = "no_infer",
                                .type = FieldType::kFlag,
                                .help = "Find no keys or edges, and only follow the stored plan"};

/// It looks at the graph, the options and the format of each input, but parses no row. It also
/// settles InputFile::is_table_name for a load that will not infer.
bool decide_inference(Call& call, const Graph& graph, const LoadOptions& load,
                      std::vector<InputFile>& files);

}  // namespace braid::ops
