// SPDX-License-Identifier: Apache-2.0
// The size of a directory.
// Layer: operations.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>

#include "base/env/file_system.h"

namespace braid::ops {

/// The bytes of all files below the path. A file that is deleted meanwhile is not counted.
std::uint64_t bytes_below(env::FileSystem& files, const std::string& path);

}  // namespace braid::ops
