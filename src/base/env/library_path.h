// SPDX-License-Identifier: Apache-2.0
// Finds a shared library that is installed with Braid and loaded on first use.
// Layer: env. Threads: any.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <string>

namespace braid::env {

/// The value of the environment variable, else the first candidate that exists, else the last.
/// A relative candidate starts at the program's directory.
inline std::string find_library(const char* variable,
                                std::initializer_list<const char*> candidates) {
  const char* const chosen = ::secure_getenv(variable);
  if (chosen != nullptr && *chosen != '\0') return chosen;
  std::error_code ignored;
  const auto directory = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  std::filesystem::path path;
  for (const char* candidate : candidates) {
    path = directory / candidate;
    if (path.is_absolute() && std::filesystem::exists(path, ignored)) break;
  }
  return path;
}

}  // namespace braid::env
