// SPDX-License-Identifier: Apache-2.0
// The field `auto` of the operation `load`: decides from the graph and the inputs whether to infer,
// and what gives the types (docs/user/interfaces/python.md).
// Layer: operations.
// Threads: one thread.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "engine/operations/input_options.h"

namespace braid::ops {

inline constexpr std::string_view kAutoChoices[] = {"infer", "rows", "tables"};
inline constexpr Field kAuto{
    .name = "auto",
    .placeholder = "WHAT",
    .help =
        "Leave a choice to Braid. With infer, it infers a plan if a schemaless graph needs one. "
        "With rows, the types that the rows of a single file name take precedence over the file's "
        "name. With tables, each <type> names a table as a file name would; repeatable"_refs,
    .choices = kAutoChoices,
    .repeats = true};

/// Loads the files through this call, with or without inference.
using LoadReading =
    std::function<Result<Receipt>(Call&, const std::vector<InputFile>&, bool infers)>;

/// Calls `read` at most twice. `infers`: other fields already ask for inference.
Result<Receipt> load_automatically(Call& call, Graph& graph, std::vector<InputFile> files,
                                   const LoadOptions& load, bool infers, const LoadReading& read);

}  // namespace braid::ops
