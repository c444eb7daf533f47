// SPDX-License-Identifier: Apache-2.0
// A second name for an immutable file.
// Threads: any.
#pragma once

#include <string_view>

#include "base/env/file_system.h"

namespace braid::env {

/// Makes `to`, which must not exist, a hard link to `from`. Does not sync. Returns false if that
/// fails, as it does on all but the machine's own file system; the caller then copies the file.
bool try_hard_link(FileSystem& files, std::string_view from, std::string_view to);

}  // namespace braid::env
