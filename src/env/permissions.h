// SPDX-License-Identifier: Apache-2.0
// The permissions of the machine's real files.
// Threads: any.
#pragma once

#include <string>

namespace braid::env {

/// Gives `to` the permission bits of `from`, if that exists and the file system has such bits.
void copy_permissions(const std::string& from, const std::string& to);

}  // namespace braid::env
