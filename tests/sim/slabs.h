// SPDX-License-Identifier: Apache-2.0
// Memory for small objects that die together, as those of a universe do: each is put behind the one
// before, and a slab is used again when all of its objects are gone (D. R. Hanson, "Fast allocation
// and deallocation of memory based on object lifetimes", 1990, with a count for each slab).
// Threads: one; owns() may be asked by any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace braid::sim {

/// All zeros at first: a static one takes no room in the program, and works before main().
template <std::size_t kSlabs>
class Slabs {
 public:
  static constexpr std::size_t kSlabBytes = 32 << 10;
  static constexpr std::size_t kObjectBytesMax = 1 << 10;
  static constexpr std::size_t kAlignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;

  /// Null for no bytes, for more than kObjectBytesMax, and if no slab is free.
  void* allocate(std::size_t bytes) {
    if (bytes == 0 || bytes > kObjectBytesMax) return nullptr;
    bytes = (bytes + kAlignment - 1) / kAlignment * kAlignment;
    if (next_ + bytes > end_ && !open_slab()) return nullptr;
    const std::size_t offset = next_;
    next_ += bytes;
    users_[offset / kSlabBytes] += 1;
    return &bytes_[offset];
  }

  bool owns(const void* object) const { return offset_of(object) < bytes_.size(); }

  /// Requires: allocate() gave it.
  void deallocate(const void* object) { release(offset_of(object) / kSlabBytes); }

 private:
  std::size_t offset_of(const void* object) const {
    return reinterpret_cast<std::uintptr_t>(object) - reinterpret_cast<std::uintptr_t>(&bytes_);
  }

  void release(std::size_t slab) {
    if (--users_[slab] == 0) spare_[spare_count_++] = slab;
  }

  [[gnu::noinline]] bool open_slab() {
    if (end_ != 0) release(end_ / kSlabBytes - 1);
    next_ = end_ = 0;
    if (spare_count_ == 0 && touched_count_ == kSlabs) return false;
    const std::size_t slab = spare_count_ > 0 ? spare_[--spare_count_] : touched_count_++;
    users_[slab] = 1;
    next_ = slab * kSlabBytes;
    end_ = next_ + kSlabBytes;
    return true;
  }

  /// What is left of the open slab, as offsets; zero if none is open.
  std::size_t next_ = 0;
  std::size_t end_ = 0;
  std::size_t spare_count_ = 0;
  std::size_t touched_count_ = 0;
  /// The objects of each slab, and one more while it is open.
  std::array<std::uint32_t, kSlabs> users_{};
  std::array<std::size_t, kSlabs> spare_{};
  alignas(kAlignment) std::array<std::byte, kSlabs * kSlabBytes> bytes_{};
};

}  // namespace braid::sim
