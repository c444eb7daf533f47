// SPDX-License-Identifier: Apache-2.0
// Suggestions for an unknown command or option.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/cli/reference.h"

namespace braid::cli {

/// The error for the first unknown word, if any: "unknown command qurey; did you mean query?".
/// `arguments` does not include the program name.
std::optional<std::string> unknown_word(const CommandText& program,
                                        const std::vector<std::string>& arguments);

}  // namespace braid::cli
