// SPDX-License-Identifier: Apache-2.0
// How much of a real disk is in use. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace braid::env {

/// The space that the files below a directory occupy. Holes do not count, and a file with several
/// names counts once. It visits every file, and skips those that it cannot read.
std::uint64_t directory_disk_bytes(const std::string& directory);
/// What an unprivileged user may still write to the file system of `path`.
std::optional<std::uint64_t> free_disk_bytes(const std::string& path);

}  // namespace braid::env
