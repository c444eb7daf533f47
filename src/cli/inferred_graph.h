// SPDX-License-Identifier: Apache-2.0
// Creates a graph with an inferred schema and loads its files.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>
#include <string_view>

#include "braid/infer.h"
#include "cli/context.h"

namespace braid::cli {

std::string check_infer_memory(std::string_view value);

inline constexpr Option kInferMemory{.name = "--memory",
                                     .value = "SIZE",
                                     .help = "Approximate memory limit for reading the files",
                                     .default_value = "1G",
                                     .check = check_infer_memory};

InferOptions infer_options_of(const Arguments& arguments);

/// `files` is the option that names the files. If the load fails, the graph is removed.
Result<int> create_inferred_graph(Context& context, const Option& files);

}  // namespace braid::cli
