// SPDX-License-Identifier: Apache-2.0
#include "base/env/cache_memory.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/env/file_handle.h"
#include "base/env/fork.h"

namespace braid::env {
namespace {

constexpr std::size_t kCacheFileBytes = std::size_t{64} << 20U;
constexpr std::size_t kLargeBlockBytes = std::size_t{64} << 10U;
/// A large block follows the pointer that owns it.
using BlockOwner = std::shared_ptr<char>;

/// Applies to the whole pages of the range.
void advise_pages(const void* memory, std::size_t size_bytes, int advice) {
  const auto page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  if (size_bytes < 8 * page_bytes) return;
  const std::size_t skipped = page_bytes - (reinterpret_cast<std::uintptr_t>(memory) % page_bytes);
  ::madvise(static_cast<char*>(const_cast<void*>(memory)) + skipped,
            (size_bytes - skipped) / page_bytes * page_bytes, advice);
}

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

std::shared_ptr<char> CacheMemory::allocate_in_file(std::size_t size_bytes) {
  if (size_bytes > kCacheFileBytes / 8) return map_temporary_file(size_bytes);
  const std::size_t padded_bytes = ((size_bytes / 64) + 1) * 64;
  const Lock lock(mutex_);
  std::shared_ptr<char> file = file_.lock();
  if (file == nullptr || file_free_bytes_ < padded_bytes) {
    file_free_bytes_ = kCacheFileBytes;
    file_ = file = map_temporary_file(kCacheFileBytes);
    if (file == nullptr) return nullptr;
  }
  file_free_bytes_ -= padded_bytes;
  // Other blocks may keep the file for long. A forked child shares it with its parent.
  return {file.get() + file_free_bytes_, [file, size_bytes, depth = fork_depth()](char* data) {
            if (depth == fork_depth()) advise_pages(data, size_bytes, MADV_REMOVE);
          }};
}

std::shared_ptr<char> CacheMemory::allocate(std::size_t size_bytes) {
  if (heap_bytes_ + size_bytes > heap_bytes_max_) {
    if (auto mapped = allocate_in_file(size_bytes)) return mapped;
  }
  char* const memory = std::allocator<char>().allocate(size_bytes);
  heap_bytes_ += size_bytes;
  return {memory, [this, size_bytes](char* data) {
            std::allocator<char>().deallocate(data, size_bytes);
            heap_bytes_ -= size_bytes;
          }};
}

void* allocate_large(std::size_t size_bytes) {
  if (size_bytes < kLargeBlockBytes) return std::allocator<char>().allocate(size_bytes);
  const BlockOwner owner = CacheMemory::of_process().allocate(sizeof(BlockOwner) + size_bytes);
  return std::construct_at(reinterpret_cast<BlockOwner*>(owner.get()), owner) + 1;
}

void free_large(void* block, std::size_t size_bytes) {
  if (size_bytes < kLargeBlockBytes)
    return std::allocator<char>().deallocate(static_cast<char*>(block), size_bytes);
  const BlockOwner last = std::move(*(static_cast<BlockOwner*>(block) - 1));
}

std::size_t small_block_bytes(std::size_t size_bytes) {
  return size_bytes < kLargeBlockBytes ? size_bytes : 0;
}

void prefault([[maybe_unused]] const void* memory, [[maybe_unused]] std::size_t size_bytes) {
#ifdef MADV_POPULATE_WRITE
  advise_pages(memory, size_bytes, MADV_POPULATE_WRITE);
#endif
}

}  // namespace braid::env
