// SPDX-License-Identifier: Apache-2.0
// The permissions of the machine's real files.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::env {

// A copy is no more open than its original: these two let the group or others read `path` only if
// all of them can read the graph or backup in the directory `original`. If `original` is anything
// else, such as a URL, only the owner may. The umask applies too.
/// Creates the directory, or takes the excess permissions from an existing one. That guards all
/// files in it. `permission` if an existing directory is too open and cannot be changed.
Status prepare_directory_for_copy(const std::string& original, const std::string& path);
/// Creates an empty file. If `replaced` exists, its permissions count instead of the umask.
Status create_file_for_copy(const std::string& original, const std::string& path,
                            const std::string& replaced);

/// Gives `to` the permission bits of `from`, if that exists and the file system has such bits.
void copy_permissions(const std::string& from, const std::string& to);
/// Gives `to` the owner and group of `from`, as far as this process may.
void copy_owner(const std::string& from, const std::string& to);
bool is_world_readable(const std::string& path);
/// Creates and syncs a file that only its owner can ever open. `already_exists`.
Status write_private_file(const std::string& path, std::string_view bytes);
/// Takes all permissions from the group and from others.
void make_directory_private(const std::string& path);

}  // namespace braid::env
