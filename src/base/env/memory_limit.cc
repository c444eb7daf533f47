// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <sys/resource.h>
#include <unistd.h>

#include "base/env/real.h"

namespace braid::env {
namespace {

/// RLIMIT_DATA also counts pages that are never touched, above all the stacks of threads.
std::uint64_t data_limit_bytes() {
  constexpr std::uint64_t kUntouchedBytes = std::uint64_t{512} << 20U;
  rlimit limit{};
  if (::getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return UINT64_MAX;
  return limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur / 2, kUntouchedBytes);
}

/// UINT64_MAX if only the machine limits the process.
std::uint64_t imposed_limit_bytes() {
  static const std::uint64_t limit =
      std::min(group_memory_bytes(posix_file_system()), data_limit_bytes());
  return limit;
}

}  // namespace

std::uint64_t memory_bytes() {
  const auto pages = static_cast<std::uint64_t>(std::max(1L, ::sysconf(_SC_PHYS_PAGES)));
  const auto page_bytes = static_cast<std::uint64_t>(std::max(1L, ::sysconf(_SC_PAGESIZE)));
  return std::min(pages * page_bytes, imposed_limit_bytes());
}

std::uint64_t within_group_limit(std::uint64_t bytes) {
  const std::uint64_t limit = imposed_limit_bytes();
  return limit == UINT64_MAX ? bytes : std::min(bytes, limit / 4 * 3);
}

}  // namespace braid::env
