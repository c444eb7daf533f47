// SPDX-License-Identifier: Apache-2.0
// Reports how far a long operation is.
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace braid {

struct Progress {
  enum class Measure : std::uint8_t { kRows, kBytes };
  /// For people, such as "comparing". It is valid during the call.
  std::string_view stage;
  Measure measure = Measure::kRows;
  /// Within this stage. A total of 0 is unknown.
  std::uint64_t done = 0;
  std::uint64_t total = 0;
};

/// Called by one thread at a time, perhaps not the caller's, and never after the operation has
/// returned. It must not use the graph.
using ProgressFunction = std::function<void(const Progress&)>;

}  // namespace braid
