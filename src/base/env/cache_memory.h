// SPDX-License-Identifier: Apache-2.0
// Memory for decoded copies of mapped files. Readers keep plain pointers into it, so it cannot be
// evicted. Beyond a limit it is therefore backed by temporary files, which the kernel can page out.
// Threads: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "base/env/mutex.h"

namespace braid::env {

class CacheMemory {
 public:
  /// With 0, the limit is a quarter of memory_bytes().
  explicit CacheMemory(std::uint64_t heap_bytes_max = 0) : heap_bytes_max_(heap_bytes_max) {}
  static CacheMemory& of_process();

  /// Uninitialised, and aligned for any number. It must be released before this object is. Uses
  /// the heap beyond the limit only if no temporary file can be created.
  std::shared_ptr<char> allocate(std::size_t size_bytes) BRAID_EXCLUDES(mutex_);
  std::uint64_t heap_bytes() const { return heap_bytes_; }

 private:
  bool fits_heap(std::size_t size_bytes) BRAID_REQUIRES(mutex_);

  Mutex mutex_;
  std::uint64_t heap_bytes_max_ BRAID_GUARDED_BY(mutex_);
  std::atomic<std::uint64_t> heap_bytes_{0};
  /// The mapping that is being filled, from its end.
  std::weak_ptr<char> file_ BRAID_GUARDED_BY(mutex_);
  std::size_t file_free_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

/// A hint that all of this memory is about to be written. It saves a page fault for each page.
void prefault(const void* memory, std::size_t size_bytes);

}  // namespace braid::env
