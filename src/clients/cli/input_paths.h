// SPDX-License-Identifier: Apache-2.0
// Expands the patterns and directories among a command's input files.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>
#include <vector>

#include "clients/cli/context.h"

namespace braid::cli {

/// Keeps the order of `names`, except that the parts of a table (X.csv, X_1.csv, X_2.csv) are put
/// together and in order. `not_found` for a pattern or directory without files.
Result<std::vector<std::string>> expand_paths(const Context& context,
                                              const std::vector<std::string>& names);

}  // namespace braid::cli
