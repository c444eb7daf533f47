// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/load_meter.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

namespace braid::ops {

std::string LoadMeter::line(const LoadProgress& progress, std::int64_t now_ns) const {
  if (bytes_total_ && progress.bytes_read >= *bytes_total_) {
    return fmt::format("{} rows parsed, writing", progress.rows_parsed);
  }
  // Parquet is not read as a stream of bytes.
  if (!bytes_total_ && progress.bytes_read == 0 && progress.rows_parsed > 0)
    return fmt::format("{} rows", progress.rows_parsed);
  const double seconds = std::max(static_cast<double>(now_ns - begin_ns_) / 1e9, 1e-3);
  const double rate = static_cast<double>(progress.bytes_read) / seconds;
  std::string out = fmt::format("{} MiB, {:.0f} MiB/s, {} rows", progress.bytes_read >> 20U,
                                rate / (1U << 20U), progress.rows_parsed);
  if (!bytes_total_ || progress.bytes_read == 0) return out;
  constexpr std::uint64_t kCells = 20;
  const std::uint64_t full = progress.bytes_read * kCells / *bytes_total_;
  const double left = static_cast<double>(*bytes_total_ - progress.bytes_read) / rate;
  const auto left_s = static_cast<std::uint64_t>(std::ceil(left));
  return fmt::format("[{:<{}}] {}, {}:{:02} left", std::string(full, '='), kCells, out, left_s / 60,
                     left_s % 60);
}

}  // namespace braid::ops
