// SPDX-License-Identifier: Apache-2.0
// Creates a graph with an inferred schema and loads its files.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "braid/infer.h"
#include "clients/cli/context.h"
#include "clients/cli/input_options.h"

namespace braid::cli {

inline constexpr Option kInitObjects{
    .name = "--objects",
    .value = "URL",
    .help = "For a graph in PostgreSQL: keep its data files at s3://BUCKET/PREFIX"};

std::string check_infer_memory(std::string_view value);

inline constexpr Option kInferMemory{.name = "--memory",
                                     .value = "SIZE",
                                     .help = "Approximate memory limit for reading the files",
                                     .default_value = "1G",
                                     .check = check_infer_memory};

InferOptions infer_options_of(const Arguments& arguments);

/// The bytes of the inputs that can be read only once, by their index.
using PipedInputs = std::map<std::size_t, std::string>;

/// Updates the options of `files` for their load. Repeats a provisional inference if all files can
/// be read again.
Result<SchemaProposal> infer_from_files(Context& context, std::vector<InputFile>& files,
                                        const PipedInputs& piped = {});

/// `files` is the option that names the files. If the load fails, the graph is removed.
Result<int> create_inferred_graph(Context& context, const Option& files);

}  // namespace braid::cli
