// SPDX-License-Identifier: Apache-2.0
// The progress of an operation as one line.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "engine/operations/progress_meter.h"

namespace braid::ops {

std::string progress_line(const Progress& progress, std::int64_t elapsed_ns) {
  constexpr std::uint64_t kCells = 20;
  std::string line(progress.stage);
  if (progress.done == 0) return line;
  const std::uint64_t done = std::min(progress.done, progress.total);
  if (progress.total != 0)
    line += fmt::format(" [{:<{}}]", std::string(done * kCells / progress.total, '='), kCells);
  line += progress.measure == Progress::Measure::kRows
              ? fmt::format(" {} rows", progress.done)
              : fmt::format(" {} MiB", progress.done >> 20U);
  if (done == progress.total || elapsed_ns <= 0) return line;
  const double share_left = static_cast<double>(progress.total - done) / static_cast<double>(done);
  const auto left_s =
      static_cast<std::uint64_t>(std::ceil(share_left * static_cast<double>(elapsed_ns) / 1e9));
  return line + fmt::format(", {}:{:02} left", left_s / 60, left_s % 60);
}

}  // namespace braid::ops
