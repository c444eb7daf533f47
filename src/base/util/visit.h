// SPDX-License-Identifier: Apache-2.0
// Lets a visitor end a scan early without failing.
// Layer: util. Threads: that of the scan.
#pragma once

#include <cstdint>

#include "braid/result.h"

namespace braid::base {

/// What a visitor tells its scan to do next.
enum class Visit : std::uint8_t { kContinue, kStop };

constexpr Visit stop_if(bool is_done) { return is_done ? Visit::kStop : Visit::kContinue; }

/// Implements the functions named `..._until`. `scan` takes a visitor that returns a Status, and
/// ends at its first error. `visit` returns a Result<Visit>. The result is true if `visit` stopped
/// the scan. Every error of `scan` or `visit` is returned, whatever its code.
template <class Scan, class Visitor>
Result<bool> scan_until(const Scan& scan, const Visitor& visit) {
  bool is_stopped = false;
  const Status scanned = scan([&](const auto&... item) -> Status {
    BRAID_ASSIGN(const Visit next, visit(item...));
    if (next == Visit::kContinue) return Unit{};
    is_stopped = true;
    return Error(ErrorCode::cancelled, "the visitor has stopped the scan");
  });
  if (!is_stopped) BRAID_TRY(scanned);
  return is_stopped;
}

}  // namespace braid::base
