// SPDX-License-Identifier: Apache-2.0
// The progress of an operation as one line.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "engine/operations/progress_meter.h"

namespace braid::ops {

std::string progress_line(const Progress& progress, std::int64_t elapsed_ns,
                          std::uint64_t first_done) {
  constexpr std::uint64_t kCells = 20;
  // The bar, its brackets, and room for the time that is left.
  constexpr std::size_t kTextWithBarMax = 79 - (kCells + 3) - 13;
  const bool counts_rows = progress.measure == Progress::Measure::kRows;
  const bool is_small = progress.total != 0 && progress.total < (std::uint64_t{10} << 20U);
  const unsigned byte_shift = is_small ? 10 : 20;
  const std::string_view byte_unit = is_small ? "KiB" : "MiB";
  const unsigned shift = counts_rows ? 0 : byte_shift;
  const std::string_view unit = counts_rows ? "rows" : byte_unit;
  std::string line(progress.stage);
  if (progress.total == 0)
    return progress.done == 0 ? line : fmt::format("{} {} {}", line, progress.done >> shift, unit);
  const std::uint64_t done = std::min(progress.done, progress.total);
  const std::string of_total = fmt::format(" of {} {}", progress.total >> shift, unit);
  const std::size_t digits = fmt::formatted_size("{}", progress.total >> shift);
  if (line.size() + 1 + digits + of_total.size() <= kTextWithBarMax)
    line += fmt::format(" [{:<{}}]", std::string(done * kCells / progress.total, '='), kCells);
  line += fmt::format(" {}{}", done >> shift, of_total);
  if (done == progress.total || done <= first_done || elapsed_ns <= 0) return line;
  const double share_left =
      static_cast<double>(progress.total - done) / static_cast<double>(done - first_done);
  const auto left_s =
      static_cast<std::uint64_t>(std::ceil(share_left * static_cast<double>(elapsed_ns) / 1e9));
  return line + fmt::format(", {}:{:02} left", left_s / 60, left_s % 60);
}

}  // namespace braid::ops
