// SPDX-License-Identifier: Apache-2.0
#include "base/env/cache_memory.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/env/file_handle.h"
#include "base/env/fork.h"
#include "base/env/real.h"

namespace braid::env {
namespace {

constexpr std::size_t kCacheFileBytes = std::size_t{64} << 20U;

std::shared_ptr<char> map_temporary_file(std::size_t size_bytes) {
  const Result<FileHandle> file = FileHandle::temporary();
  // The space is reserved, because a full disk would otherwise raise SIGBUS.
  if (!file || ::posix_fallocate(file->descriptor(), 0, static_cast<off_t>(size_bytes)) != 0)
    return nullptr;
  void* const mapped =
      ::mmap(nullptr, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file->descriptor(), 0);
  if (mapped == MAP_FAILED) return nullptr;
  return {static_cast<char*>(mapped), [size_bytes](char* data) { ::munmap(data, size_bytes); }};
}

}  // namespace

CacheMemory& CacheMemory::of_process() {
  return per_process<CacheMemory>();  // a forked child must not fill its parent's shared mapping
}

bool CacheMemory::fits_heap(std::size_t size_bytes) {
  if (heap_bytes_max_ == 0) {
    // A short query does not pay for reading the limit.
    if (heap_bytes_ + size_bytes <= kCacheFileBytes / 2) return true;
    heap_bytes_max_ = memory_bytes() / 4;
  }
  return heap_bytes_ + size_bytes <= heap_bytes_max_;
}

std::shared_ptr<char> CacheMemory::allocate(std::size_t size_bytes) {
  const Lock lock(mutex_);
  if (!fits_heap(size_bytes)) {
    const std::size_t padded_bytes = (size_bytes / 64 + 1) * 64;
    std::shared_ptr<char> file = file_.lock();
    if (file == nullptr || file_free_bytes_ < padded_bytes) {
      file_free_bytes_ = std::max(padded_bytes, kCacheFileBytes);
      file_ = file = map_temporary_file(file_free_bytes_);
    }
    file_free_bytes_ -= padded_bytes;
    if (file != nullptr) return {file, file.get() + file_free_bytes_};
  }
  char* const memory = std::allocator<char>().allocate(size_bytes);
  heap_bytes_ += size_bytes;
  return {memory, [this, size_bytes](char* data) {
            std::allocator<char>().deallocate(data, size_bytes);
            heap_bytes_ -= size_bytes;
          }};
}

void prefault([[maybe_unused]] const void* memory, [[maybe_unused]] std::size_t size_bytes) {
#ifdef MADV_POPULATE_WRITE
  const auto page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  if (size_bytes < 8 * page_bytes) return;
  const std::size_t skipped = page_bytes - reinterpret_cast<std::uintptr_t>(memory) % page_bytes;
  ::madvise(static_cast<char*>(const_cast<void*>(memory)) + skipped, size_bytes - skipped,
            MADV_POPULATE_WRITE);
#endif
}

}  // namespace braid::env
