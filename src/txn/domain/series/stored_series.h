// SPDX-License-Identifier: Apache-2.0
// The entries and effects of one time series (docs/formats/series.md).
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/series_requests.h"
#include "txn/commit/domain_entries.h"

namespace braid::series {

inline constexpr char kSummaryPrefix = 's';

struct Summary {
  std::uint64_t points = 0;
  std::uint64_t retention_ms = 0;
  /// 0 without points.
  DateTime first = {};
  DateTime last = {};
  friend bool operator==(const Summary&, const Summary&) = default;
};
Result<Summary> decode_summary(std::string_view stored);
/// The node in the key of an entry; empty for a series without one.
std::string_view node_of_entry(std::string_view key);

class StoredSeries {
 public:
  /// The arguments outlive it.
  StoredSeries(const commit::DomainView& view, std::string_view name, std::string_view node)
      : view_(view), name_(name), node_(node) {}

  /// Zeros if the series does not exist.
  Result<Summary> summary() const;
  Result<std::optional<double>> value_at(DateTime time) const;
  /// Visits the points in order until `visit` returns false. It starts at the oldest point, past
  /// the tombstones that retention leaves, and does not read the summary, which every append
  /// changes.
  Status scan(const Range& range, const std::function<bool(const Point&)>& visit) const;
  Result<std::optional<DateTime>> first_in(const Range& range) const;
  /// Requires: there is a point at `range.from`.
  Result<DateTime> last_in(Range range) const;

 private:
  const commit::DomainView& view_;
  std::string_view name_;
  std::string_view node_;
};

/// What one operation does to a series. No time is both written and removed.
struct Effect {
  Summary before;
  Summary after;
  std::vector<Point> written = {};
  std::vector<DateTime> removed = {};
};
/// nullopt if nothing changes.
std::optional<Value::Object> encode_effect(const std::string& node, const Effect& effect);
Status apply_effect(std::string_view name, const Value::Object& effect,
                    commit::DomainWrites& writes);

}  // namespace braid::series
