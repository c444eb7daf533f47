// SPDX-License-Identifier: Apache-2.0
// Reads a file whose name comes from a client and must not lead out of one directory.
// Threads: any; a reader, one at a time.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::env {

/// Fills the buffer with the next bytes and returns how many; 0 at the end.
using FileReader = std::function<Result<std::size_t>(char* out, std::size_t size)>;

/// `denied` unless `name` leads to a regular file without ".." and without a symbolic link. Each
/// step starts from an open directory, so a concurrent rename cannot redirect it. Errors show only
/// `name`.
Result<FileReader> read_file_below(const std::string& directory, std::string_view name);

}  // namespace braid::env
