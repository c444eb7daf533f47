// SPDX-License-Identifier: Apache-2.0
// Memory for arrays that grow with the graph. Readers keep plain pointers into it, so it cannot be
// evicted. Beyond a limit it is therefore backed by temporary files, which the kernel can page out.
// Threads: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/env/memory_limit.h"
#include "base/env/mutex.h"

namespace braid::env {

class CacheMemory {
 public:
  CacheMemory() : CacheMemory(bytes_for(MemoryShare::kArrays)) {}
  explicit CacheMemory(std::uint64_t heap_bytes_max) : heap_bytes_max_(heap_bytes_max) {}
  static CacheMemory& of_process();

  /// Uninitialised, and aligned for any number. It must be released before this object is. Uses
  /// the heap beyond the limit only if no temporary file can be created.
  std::shared_ptr<char> allocate(std::size_t size_bytes) BRAID_EXCLUDES(mutex_);
  std::uint64_t heap_bytes() const { return heap_bytes_; }

 private:
  /// Null if there is no space.
  std::shared_ptr<char> allocate_in_file(std::size_t size_bytes) BRAID_EXCLUDES(mutex_);

  Mutex mutex_;
  const std::uint64_t heap_bytes_max_;
  std::atomic<std::uint64_t> heap_bytes_{0};
  /// The mapping that is being filled, from its end.
  std::weak_ptr<char> file_ BRAID_GUARDED_BY(mutex_);
  std::size_t file_free_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

/// Small blocks come from the heap, and others from CacheMemory::of_process().
void* allocate_large(std::size_t size_bytes);
void free_large(void* block, std::size_t size_bytes);
/// What CacheMemory does not count of such a block: all of a small one, and nothing of another.
std::size_t small_block_bytes(std::size_t size_bytes);

template <class T>
struct LargeAllocator {
  using value_type = T;  // NOLINT(readability-identifier-naming): the standard library's name
  LargeAllocator() = default;
  template <class Other>
  explicit LargeAllocator(const LargeAllocator<Other>& /*other*/) {}
  T* allocate(std::size_t count) { return static_cast<T*>(allocate_large(count * sizeof(T))); }
  void deallocate(T* block, std::size_t count) {
    free_large(static_cast<void*>(block), count * sizeof(T));
  }
  friend bool operator==(const LargeAllocator&, const LargeAllocator&) = default;
};
template <class T>
using LargeVector = std::vector<T, LargeAllocator<T>>;

/// A hint that all of this memory is about to be written. It saves a page fault for each page.
void prefault(const void* memory, std::size_t size_bytes);

}  // namespace braid::env
