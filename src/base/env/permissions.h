// SPDX-License-Identifier: Apache-2.0
// The permissions of the machine's real files.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::env {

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
