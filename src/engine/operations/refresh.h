// SPDX-License-Identifier: Apache-2.0
// The mode `refresh` of the operation `load`: its fields, and its reply.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "engine/operations/input_options.h"

namespace braid::ops {

inline constexpr Field kRefreshedSources{.name = "sources",
                                         .help = "The sources to refresh (default: all with files)",
                                         .repeats = true,
                                         .is_positional = true};
/// The result of the operation "source inputs".
Result<Value::Object> inputs_to_refresh(const Graph& graph, const Arguments& arguments);

/// `strategy`, and `previous`: a repeatable list of files, one for each file of `data` and in the
/// same order. They are read with the options and under the names of those.
std::span<const Field> refresh_fields();
/// Empty, or what is wrong with them.
base::MarkedText check_refresh_fields(const Arguments& arguments);

/// Loads the files and reports their warnings, but does not reply.
using LoadFiles =
    std::function<Result<Receipt>(Graph&, const std::vector<InputFile>&, const LoadOptions&)>;
Status run_refresh(Call& call, const std::vector<InputFile>& files, const LoadOptions& load,
                   const LoadFiles& step);

}  // namespace braid::ops
