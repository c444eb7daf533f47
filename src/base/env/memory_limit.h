// SPDX-License-Identifier: Apache-2.0
// The memory budget of the process, and its division (docs/user/start/limits.md).
// Threads: any; a BuildMemory belongs to one.
#pragma once

#include <atomic>
#include <cstdint>

#include "braid/result.h"

namespace braid::env {

/// `bad_request` if BRAID_MEMORY_MIB is invalid. memory_bytes() then ignores it.
Status check_memory_setting();

/// In eighths of memory_bytes(). The last eighth is for commits in flight and all that is small.
enum class MemoryShare : std::uint8_t { kArrays = 1, kCaches = 2, kWork = 4 };
std::uint64_t bytes_for(MemoryShare share);

/// What all statements and builds hold of MemoryShare::kWork.
std::atomic<std::uint64_t>& work_bytes();
/// Whether one of them may keep its `own_bytes`. A small one always may.
bool has_room_for_work(std::uint64_t own_bytes, std::uint64_t total_bytes_max);

/// The working memory of an index that is being built.
class BuildMemory {
 public:
  explicit BuildMemory(const char* subject) : subject_(subject) {}
  ~BuildMemory() { work_bytes() -= bytes_; }
  BuildMemory(const BuildMemory&) = delete;
  BuildMemory& operator=(const BuildMemory&) = delete;

  /// Errors: `resource_limit`.
  Status resize(std::uint64_t bytes);

 private:
  const char* subject_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::env
