// SPDX-License-Identifier: Apache-2.0
// Expands the patterns and directories among the names of input files.
// Layer: input.
// Threads: any.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/env/file_system.h"
#include "braid/result.h"

namespace braid::load {

struct InputPaths {
  /// In the order in which they are loaded.
  std::vector<std::string> files;
  /// One line for each directory with entries that are left out.
  std::vector<std::string> notes = {};
  /// For each file, the given name under which it was found.
  std::map<std::string, std::string> locations = {};
};

/// Any other name stays as it is, and so does "-". `not_found` if a pattern or a directory has no
/// data files.
Result<InputPaths> expand_input_paths(env::FileSystem& files,
                                      const std::vector<std::string>& names);

/// The entries of a directory that its load may read, as far as their names show.
std::vector<std::string> data_files_among(const std::vector<std::string>& names);

}  // namespace braid::load
