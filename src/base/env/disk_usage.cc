// SPDX-License-Identifier: Apache-2.0
#include "base/env/disk_usage.h"

#include <set>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <utility>
#include <vector>

#include "base/env/real.h"

namespace braid::env {

std::uint64_t directory_disk_bytes(const std::string& directory) {
  constexpr std::uint64_t kStatBlockBytes = 512;
  std::uint64_t bytes = 0;
  std::set<std::pair<dev_t, ino_t>> linked;
  for (std::vector<std::string> pending = {directory}; !pending.empty();) {
    const std::string parent = std::move(pending.back());
    pending.pop_back();
    const auto names = posix_file_system().list(parent);
    if (!names) continue;
    for (const std::string& name : *names) {
      std::string path = join(parent, name);
      struct stat info = {};
      if (::lstat(path.c_str(), &info) != 0) continue;
      if (S_ISDIR(info.st_mode)) {
        pending.push_back(std::move(path));
      } else if (info.st_nlink == 1 || linked.emplace(info.st_dev, info.st_ino).second) {
        bytes += static_cast<std::uint64_t>(info.st_blocks) * kStatBlockBytes;
      }
    }
  }
  return bytes;
}

std::optional<std::uint64_t> free_disk_bytes(const std::string& path) {
  struct statvfs info = {};
  if (::statvfs(path.c_str(), &info) != 0) return std::nullopt;
  return std::uint64_t{info.f_bavail} * info.f_frsize;
}

}  // namespace braid::env
