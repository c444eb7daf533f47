// SPDX-License-Identifier: Apache-2.0
// The part of a command line whose order matters: lists of files and the options after each.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "base/env/file_system.h"
#include "clients/cli/command.h"

namespace braid::cli {

/// The option with Field::is_file_list, or null.
const Field* file_list_of(const Command& command);

/// Returns Arguments::file_groups, and removes the file names that the parser does not expect from
/// `words`. If the graph is named nowhere else, it is the last extra name that is not in `files` as
/// a file.
std::vector<ops::FileGroup> take_file_groups(const Command& command, env::FileSystem& files,
                                             std::vector<std::string>& words);

}  // namespace braid::cli
