// SPDX-License-Identifier: Apache-2.0
// What the files of a state can be, checked before RocksDB or a copy meets them. RocksDB believes a
// directory: it waits for ever at a pipe, reads some files whole, replays a write-ahead file though
// its own are off, and ends the process at a file number beyond its range.
//
// Invariants
//   S15  A file that no state can have is neither given to RocksDB nor copied.
// Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/env/file_system.h"

namespace braid::state {

/// Names the manifest in use; without it no state opens.
inline constexpr std::string_view kCurrentFile = "CURRENT";
inline constexpr std::string_view kManifestPrefix = "MANIFEST-";

/// As FileSystem::list(); a loop of links is `not_found`, like a link that leads nowhere.
Result<std::vector<std::string>> list_state(env::FileSystem& files, std::string_view directory);

/// Before RocksDB opens the directory: `not_found` {directory} where no state was ever made,
/// `corrupt` {file} where a part of one is, or a file that no state has. Names that mean nothing
/// to RocksDB may stand beside them, such as the folders that some file servers make.
Status check_state_directory(env::FileSystem& files, std::string_view directory);

/// Before a file of a state is read to its end: `corrupt` {file} if no state has such a one, or if
/// it has more than a GiB and does not end as a table. Success if there is nothing.
Status check_file_to_copy(env::FileSystem& files, const std::string& path);

/// The names in a copy of a state, ascending. Errors: those of listing, and check_file_to_copy().
Result<std::vector<std::string>> files_to_copy(env::FileSystem& files, std::string_view directory);

/// `corrupt` if a table file that the manifest names is missing or has another size. A reader does
/// not notice that: it shows an earlier flush. Meaningless while a writer has the directory open.
Status check_table_files(env::FileSystem& files, std::string_view directory);

}  // namespace braid::state
