// SPDX-License-Identifier: Apache-2.0
// Reads an input file of the real machine from its beginning to its end.
// Layer: env.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "braid/result.h"

namespace braid::env {

/// The function fills the buffer with the next bytes, and returns 0 at the end. It opens the file
/// when it is first called, because a load may have more files than descriptors.
/// If the file has changed since then, the end is `precondition_failed` {file, reason}.
std::function<Result<std::size_t>(char* out, std::size_t size)> file_reader(std::string path);

}  // namespace braid::env
