// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/series/series_cursor.h"

#include <algorithm>
#include <string>

#include "base/value/fields.h"

namespace braid::series {

Result<bool> Cursor::fill() {
  if (next_ < page_.size()) return true;
  if (is_last_page_) return false;
  // Pages grow, so that a reader that stops early has not read much more than it used.
  const std::uint64_t limit = std::clamp<std::uint64_t>(page_.size() * 4, 64, 4'096);
  const DomainRequest request{
      std::string(kDomain), "range", id_.name,
      columnar::make_fields(
          {{"node", id_.node}, {"from", unread_.from}, {"to", unread_.to}, {"limit", limit}})};
  BRAID_ASSIGN(const QueryResult found, read_(request));
  page_.clear();
  next_ = 0;
  for (const std::vector<Value>& row : found.rows)
    page_.push_back({*row.front().as<DateTime>(), *row.back().as<double>()});
  is_last_page_ = page_.size() < limit;
  if (!is_last_page_) unread_.from.ms = page_.back().time.ms + 1;
  return !page_.empty();
}

Result<std::vector<Point>> Cursor::points(std::uint64_t limit) {
  std::vector<Point> out;
  while (limit == 0 || out.size() < limit) {
    BRAID_ASSIGN(const bool has_point, fill());
    if (!has_point) break;
    out.push_back(page_[next_++]);
  }
  return out;
}

Result<std::vector<Window>> Cursor::windows(const Windowing& windowing, std::uint64_t limit) {
  const std::int64_t width = windowing.width_ms;
  if (width <= 0 || width > kTimeMax.ms - kTimeMin.ms)
    return Error(ErrorCode::bad_request, "a window must be 1 millisecond to 19,999 years long");
  if (windowing.origin < kTimeMin || windowing.origin > kTimeMax)
    return Error(ErrorCode::bad_request, "the origin must lie in the years -9999 to 9999");
  std::vector<Window> out;
  long double sum = 0;  // does not overflow, so the average is always finite
  for (;; ++next_) {
    BRAID_ASSIGN(const bool has_point, fill());
    if (!has_point) return out;
    const auto [time, value] = page_[next_];
    if (out.empty() || time.ms - out.back().start.ms >= width) {
      if (limit != 0 && out.size() == limit) return out;
      const std::int64_t offset = (((time.ms - windowing.origin.ms) % width) + width) % width;
      out.push_back({.start = {time.ms - offset}, .min = value, .max = value, .first = value});
      sum = 0;
    }
    Window& window = out.back();
    sum += static_cast<long double>(value);
    ++window.count;
    window.sum = static_cast<double>(sum);
    window.avg = static_cast<double>(sum / static_cast<long double>(window.count));
    window.min = std::min(window.min, value);
    window.max = std::max(window.max, value);
    window.last = value;
  }
}

}  // namespace braid::series
