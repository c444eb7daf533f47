// SPDX-License-Identifier: Apache-2.0
// Counts memory that the entries of caches share in ways that no entry can describe, such as the
// nodes of persistent trees. A cache of such entries sets CacheOptions::holds_charges.
// Threads: any.
#pragma once

#include <cstddef>

namespace braid::env {

/// A member that charges its object to the pool of the process for as long as the object lives.
class CacheCharge {
 public:
  /// The allocator's header, and the control block of a shared pointer.
  static constexpr std::size_t kOverheadBytes = 32;

  CacheCharge() = default;
  explicit CacheCharge(std::size_t bytes) { resize(bytes); }
  CacheCharge(const CacheCharge& other) : CacheCharge(other.bytes_) {}
  CacheCharge& operator=(const CacheCharge& other) {
    if (this != &other) resize(other.bytes_);
    return *this;
  }
  ~CacheCharge() { resize(0); }

  std::size_t bytes() const { return bytes_; }
  /// Evicts nothing, so it may be called under any lock. The next addition to a cache evicts.
  void resize(std::size_t bytes);

 private:
  std::size_t bytes_ = 0;
};

}  // namespace braid::env
