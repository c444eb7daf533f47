// SPDX-License-Identifier: Apache-2.0
// Infers a schema from the input files of a call.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "braid/infer.h"
#include "engine/operations/input_options.h"

namespace braid::ops {

std::string check_infer_memory(std::string_view value);

inline constexpr Field kInferMemory{.name = "memory",
                                    .placeholder = "SIZE",
                                    .help = "Approximate memory limit for reading the files",
                                    .default_value = "1G",
                                    .check = check_infer_memory};

InferOptions infer_options_of(const Arguments& arguments);

/// The bytes of the inputs that can be read only once, by their index.
using PipedInputs = std::map<std::size_t, std::string>;

/// Updates the fields of `files` for their load. Repeats a provisional inference if all files can
/// be read again.
Result<SchemaProposal> infer_from_files(Call& call, std::vector<InputFile>& files,
                                        const PipedInputs& piped = {});

/// sources_of(), with the bytes of `piped` in place of their streams.
std::vector<LoadSource> replayed_sources(Call& call, const std::vector<InputFile>& files,
                                         const PipedInputs& piped);

}  // namespace braid::ops
