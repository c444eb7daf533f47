// SPDX-License-Identifier: Apache-2.0
// The memory and CPU limits of the process's control groups, versions 1 and 2. Sources: cgroups(7)
// and proc_pid_mountinfo(5).
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/real.h"
#include "base/util/ascii.h"

namespace braid::env {
namespace {

constexpr std::uint64_t kNoGroupLimit = UINT64_MAX;

/// The kernel's files report no size. Empty if the file cannot be read.
std::string kernel_file(FileSystem& files, const std::string& path) {
  constexpr std::size_t kStepBytes = 8192;
  std::string text;
  const auto file = files.open(path, OpenMode::kRead);
  for (bool more = file.ok(); more;) {
    const std::size_t at = text.size();
    text.resize(at + kStepBytes);
    const auto size = (*file)->read_at(at, text.data() + at, kStepBytes);
    text.resize(at + (size ? *size : 0));
    more = size && *size == kStepBytes;
  }
  return text;
}

bool names_controller(std::string_view controllers, std::string_view wanted) {
  return std::ranges::count(base::split_at(controllers, ','), wanted) > 0;
}

/// Version 2 writes "max" for no limit, and version 1 a number near 2^63, or -1.
std::uint64_t group_limit_in(std::string_view text) {
  const auto bytes = base::leading_number<std::uint64_t>(text);
  return bytes > 0 && bytes < (std::uint64_t{1} << 62) ? bytes : kNoGroupLimit;
}

/// mountinfo writes a space as \040 and a backslash as \134.
std::string mount_path(std::string_view text) {
  std::string path;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '\\' && at + 3 < text.size()) {
      std::from_chars(text.data() + at + 1, text.data() + at + 4, byte, 8);
      at += 3;
    }
    path += static_cast<char>(byte);
  }
  return path == "/" ? "" : path;
}

struct GroupPlace {
  std::string mount;
  std::string below;
};

/// A container often mounts only its own part of the hierarchy.
GroupPlace place_of_group(std::string_view mounts, const std::string& group, bool is_unified,
                          const std::string& controller) {
  for (const std::string_view line : base::split_at(mounts, '\n')) {
    if (line.find(is_unified ? " - cgroup2 " : " - cgroup ") == std::string_view::npos) continue;
    const auto fields = base::split_at(line, ' ');
    if (fields.size() < 5 || (!is_unified && !names_controller(fields.back(), controller)))
      continue;
    const std::string root = mount_path(fields[3]);
    if ((group + '/').starts_with(root + '/'))
      return {mount_path(fields[4]), group.substr(root.size())};
  }
  return {is_unified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/" + controller, group};
}

/// The least of `limit_of(directory, is_unified)` over the process's groups and their ancestors.
template <class LimitOf>
std::uint64_t least_group_limit(FileSystem& files, const std::string& controller,
                                const LimitOf& limit_of) {
  std::string groups = kernel_file(files, "/proc/self/cgroup");
  if (groups.empty()) groups = "0::/\n1:" + controller + ":/";
  const std::string mounts = kernel_file(files, "/proc/self/mountinfo");
  std::uint64_t least = kNoGroupLimit;
  for (const std::string_view line : base::split_at(groups, '\n')) {
    const auto fields = base::split_at(line, ':');
    const bool is_unified = line.starts_with("0::");
    if (fields.size() < 3 || (!is_unified && !names_controller(fields[1], controller))) continue;
    std::string group(line.substr(fields[0].size() + fields[1].size() + 2));
    if (group == "/") group.clear();
    for (GroupPlace place = place_of_group(mounts, group, is_unified, controller);;) {
      least = std::min(least, limit_of(place.mount + place.below, is_unified));
      const std::size_t slash = place.below.rfind('/');
      if (slash == std::string::npos) break;
      place.below.resize(slash);
    }
  }
  return least;
}

}  // namespace

std::uint64_t group_memory_bytes(FileSystem& files) {
  return least_group_limit(files, "memory", [&](const std::string& directory, bool is_unified) {
    const auto limit_in = [&](const char* name) {
      return group_limit_in(kernel_file(files, directory + name));
    };
    // Above memory.high, the kernel throttles the process until it nearly stands still.
    if (is_unified) return std::min(limit_in("/memory.max"), limit_in("/memory.high"));
    constexpr std::string_view kKey = "hierarchical_memory_limit ";  // also of unmounted ancestors
    const std::string stat = kernel_file(files, directory + "/memory.stat");
    const std::size_t at = stat.find(kKey);
    return std::min(
        limit_in("/memory.limit_in_bytes"),
        at == std::string::npos ? kNoGroupLimit : group_limit_in(stat.substr(at + kKey.size())));
  });
}

std::uint64_t group_processors(FileSystem& files) {
  return least_group_limit(files, "cpu", [&](const std::string& directory, bool is_unified) {
    const std::string quota =
        kernel_file(files, directory + (is_unified ? "/cpu.max" : "/cpu.cfs_quota_us"));
    const std::string period = is_unified ? quota.substr(std::min(quota.find(' '), quota.size()))
                                          : kernel_file(files, directory + "/cpu.cfs_period_us");
    const std::uint64_t quota_us = group_limit_in(quota);
    const std::uint64_t period_us = group_limit_in(base::trim(period));
    if (quota_us == kNoGroupLimit || period_us == kNoGroupLimit) return kNoGroupLimit;
    return (quota_us + period_us - 1) / period_us;
  });
}

}  // namespace braid::env
