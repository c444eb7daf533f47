// SPDX-License-Identifier: Apache-2.0
#include "base/env/memory_limit.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>

#include "base/env/fork.h"
#include "base/env/real.h"
#include "base/env/terminal.h"

namespace braid::env {
namespace {

/// UINT64_MAX if it is not set.
Result<std::uint64_t> memory_setting() {
  constexpr std::uint32_t kMebibytesMin = 64;
  const std::string text = environment_variable("BRAID_MEMORY_MIB").value_or("");
  if (text.empty()) return std::uint64_t{UINT64_MAX};
  std::uint32_t mebibytes = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, mebibytes).ptr == end && mebibytes >= kMebibytesMin)
    return std::uint64_t{mebibytes} << 20U;
  return Error(ErrorCode::bad_request, "BRAID_MEMORY_MIB must be a whole number of at least 64")
      .with("actual", text)
      .with("remedy", "give the mebibytes without a unit, such as 2048, or unset the variable");
}

/// RLIMIT_DATA also counts pages that are never touched, above all the stacks of threads.
std::uint64_t data_limit_bytes() {
  constexpr std::uint64_t kUntouchedBytes = std::uint64_t{512} << 20U;
  rlimit limit{};
  if (::getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return UINT64_MAX;
  return limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur / 2, kUntouchedBytes);
}

/// UINT64_MAX if only the machine limits the process.
std::uint64_t imposed_limit_bytes() {
  static const std::uint64_t kLimit = [] {
    const Result<std::uint64_t> setting = memory_setting();
    return std::min({setting ? *setting : UINT64_MAX, group_memory_bytes(posix_file_system()),
                     data_limit_bytes()});
  }();
  return kLimit;
}

}  // namespace

std::uint64_t memory_bytes() {
  static const auto kMachineBytes = static_cast<std::uint64_t>(
      std::max(1L, ::sysconf(_SC_PHYS_PAGES)) * std::max(1L, ::sysconf(_SC_PAGESIZE)));
  return std::min(kMachineBytes, imposed_limit_bytes());
}

std::uint64_t within_group_limit(std::uint64_t bytes) {
  const std::uint64_t limit = imposed_limit_bytes();
  return limit == UINT64_MAX ? bytes : std::min(bytes, limit / 4 * 3);
}

Status check_memory_setting() {
  BRAID_TRY(memory_setting());
  return Unit{};
}

std::uint64_t bytes_for(MemoryShare share) {
  return memory_bytes() / 8 * static_cast<std::uint64_t>(share);
}

std::atomic<std::uint64_t>& work_bytes() {
  struct Work {
    std::atomic<std::uint64_t> bytes{0};
  };
  return per_process<Work>().bytes;
}

bool has_room_for_work(std::uint64_t own_bytes, std::uint64_t total_bytes_max) {
  return work_bytes() <= total_bytes_max || own_bytes <= total_bytes_max / 32;
}

Status BuildMemory::resize(std::uint64_t bytes) {
  work_bytes() += bytes - std::exchange(bytes_, bytes);
  if (has_room_for_work(bytes, bytes_for(MemoryShare::kWork))) return Unit{};
  return Error(ErrorCode::resource_limit,
               std::string("there is not enough memory to build ") + subject_)
      .with("resource", "memory")
      .with("limit", bytes_for(MemoryShare::kWork))
      .with("actual", work_bytes().load())
      .with("remedy", "try again when fewer queries run, or give the process more memory");
}

}  // namespace braid::env
