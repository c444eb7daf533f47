// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/disk_usage.h"

#include <utility>
#include <vector>

namespace braid::ops {

std::uint64_t bytes_below(env::FileSystem& files, const std::string& path) {
  std::uint64_t bytes = 0;
  std::vector<std::string> left{path};
  while (!left.empty()) {
    const std::string next = std::move(left.back());
    left.pop_back();
    const auto info = files.stat(next);
    if (!info) continue;
    if (!info->is_directory) {
      bytes += info->size_bytes;
      continue;
    }
    const auto names = files.list(next);
    if (!names) continue;
    for (const std::string& name : *names) left.push_back(env::join(next, name));
  }
  return bytes;
}

}  // namespace braid::ops
