// SPDX-License-Identifier: Apache-2.0
// Finds the side files without which an SQLite database is incomplete.
// Layer: input.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "base/env/file_system.h"

namespace braid::tabular::sqlite {

inline constexpr std::string_view kMagic("SQLite format 3\0", 16);

/// `bad_request` if `path` is a database with a write-ahead log that is not empty, or with a hot
/// journal. Any other path passes.
Status check_journals(env::FileSystem& files, const std::string& path);

}  // namespace braid::tabular::sqlite
