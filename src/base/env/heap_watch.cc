// SPDX-License-Identifier: Apache-2.0
#include "base/env/heap_watch.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include <malloc.h>

#include "base/env/cache_pool.h"
#include "base/env/fork.h"
#include "base/env/real.h"

namespace braid::env {
namespace {

// These are in sixteenths of the budget. The shares other than that of statements add up to eight.
constexpr std::uint64_t kHeapLimitParts = 10;
constexpr std::uint64_t kHeapWorkPartsMax = 6;

constexpr int kHeapHalvingsMax = 3;
constexpr std::int64_t kHeapGapNsMin = 50'000'000;
constexpr std::int64_t kHeapGapNsMax = 10'000'000'000;
constexpr std::int64_t kHeapGapPerMeasuring = 100;

/// The resident memory that no file backs, or UINT64_MAX if it is unknown.
std::uint64_t anonymous_resident_bytes() {
  const int file = ::open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  if (file < 0) return UINT64_MAX;
  std::array<char, 256> text{};
  const ssize_t size = ::read(file, text.data(), text.size() - 1);
  ::close(file);
  const char* const end = text.data() + std::max<ssize_t>(size, 0);
  std::array<std::uint64_t, 3> pages{};  // The total, the resident and the shared ones.
  const char* at = text.data();
  for (std::uint64_t& count : pages) {
    const auto parsed = std::from_chars(at, end, count);
    if (parsed.ec != std::errc() || parsed.ptr == end) return UINT64_MAX;
    at = parsed.ptr + 1;
  }
  if (pages[1] <= pages[2]) return UINT64_MAX;
  return (pages[1] - pages[2]) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

/// It is about zero if a sanitizer or another allocator has replaced that of the C library.
std::uint64_t allocator_total_bytes() {
#if defined(__GLIBC__) && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 33)
  const struct mallinfo2 totals = ::mallinfo2();
  return totals.uordblks + totals.hblkhd;
#else
  return 0;
#endif
}

// The allocator walks its free lists under its locks, so it is asked only if its answer can matter.
std::uint64_t process_heap_bytes() {
  const std::uint64_t resident = anonymous_resident_bytes();
  return resident < memory_bytes() / 2 ? resident : allocator_total_bytes();
}

}  // namespace

HeapWatch::HeapWatch(const Clock& clock, std::function<std::uint64_t()> measure,
                     std::uint64_t budget_bytes)
    : clock_(clock), measure_(std::move(measure)), budget_bytes_(budget_bytes) {}

void HeapWatch::start_for_process() {
  struct OfProcess {
    HeapWatch watch{system_clock(), process_heap_bytes, memory_bytes()};
  };
  CachePool::of_process().set_heap_watch(&per_process<OfProcess>().watch);
}

std::uint64_t HeapWatch::measure() {
  const std::int64_t started_ns = clock_.steady_ns();
  const std::uint64_t heap = heap_bytes_ = measure_();
  measuring_ns_ = clock_.steady_ns() - started_ns;
  return heap - std::min({heap, work_bytes().load(), budget_bytes_ / 16 * kHeapWorkPartsMax});
}

std::uint64_t HeapWatch::limit_bytes() const {
  return std::max(budget_bytes_ / 16 * kHeapLimitParts, unevictable_bytes_ + (budget_bytes_ / 8));
}

void HeapWatch::check(CachePool& pool) {
  std::uint64_t bytes = measure();
  unevictable_bytes_ = std::min(unevictable_bytes_, bytes);
  if (bytes > limit_bytes()) bytes = evict(pool, bytes);
  // The heap is assumed to grow by at most one byte in a nanosecond.
  const auto room_ns = static_cast<std::int64_t>(limit_bytes() - bytes);
  const std::int64_t gap_ns = std::max(std::clamp(room_ns, kHeapGapNsMin, kHeapGapNsMax),
                                       kHeapGapPerMeasuring * measuring_ns_);
  next_ns_ = clock_.steady_ns() + gap_ns;
}

// What an entry really holds is unknown, so the caches are halved until the heap has room to grow.
std::uint64_t HeapWatch::evict(CachePool& pool, std::uint64_t bytes) {
  const std::uint64_t goal_bytes = limit_bytes() - (budget_bytes_ / 16);
  for (int step = 0; step <= kHeapHalvingsMax && bytes > goal_bytes; ++step) {
    const std::uint64_t evicted =
        pool.evict_down_to(step < kHeapHalvingsMax ? pool.entry_bytes() / 2 : 0);
    evictions_ += evicted;
    if (evicted > 0) bytes = measure();
  }
  if (bytes > goal_bytes) unevictable_bytes_ = bytes;
  return bytes;
}

}  // namespace braid::env
