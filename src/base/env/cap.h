// SPDX-License-Identifier: Apache-2.0
// An internal limit, declared where it is used. No cap changes a result: beyond it, the work takes
// another path to the same result, or ends in a conflict or an error.
//
// If the environment has BRAID_TINY_CAPS=1, every cap has its tiny value, so that tests with a few
// dozen rows cross it (CONTRIBUTING.md).
// Layer: env. Threads: any.
#pragma once

#include <cstdint>

namespace braid::env {

/// It is set before main() begins.
extern const bool kHasTinyCaps;

/// What happens to work that exceeds a cap.
enum class Beyond : std::uint8_t {
  /// It has the same result by other means: a file, a further batch, a scan, or a repeated read.
  kSpills,
  /// Less is recorded or examined, and whatever may then be wrong is a conflict.
  kConflicts,
  /// It fails with an error that has a remedy.
  kRefuses,
};

class Cap {
 public:
  /// The third argument is for the reader.
  consteval Cap(std::uint64_t normal, std::uint64_t tiny, Beyond /*beyond*/)
      : normal_(normal), tiny_(tiny) {}

  std::uint64_t operator()() const { return kHasTinyCaps ? tiny_ : normal_; }

 private:
  std::uint64_t normal_;
  std::uint64_t tiny_;
};

}  // namespace braid::env
