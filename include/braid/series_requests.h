// SPDX-License-Identifier: Apache-2.0
// The values and write operations of time series. Include series.h to use them.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/domain.h"

namespace braid::series {

inline constexpr std::string_view kDomain = "series";
/// The number of points that one operation adds, and the number that it removes. Both fit into one
/// log record.
inline constexpr std::size_t kPointsMax = 100'000;
/// Points lie in the years -9999 to 9999.
inline constexpr DateTime kTimeMin{-377'705'116'800'000};
inline constexpr DateTime kTimeMax{253'402'300'799'999};

struct Id {
  /// Also the scope of the operations.
  std::string name;
  /// The node that it belongs to, as Cypher's elementId() returns it: "Sensor:s1". May be empty.
  std::string node = {};
  friend bool operator==(const Id&, const Id&) = default;
};

struct Point {
  DateTime time;
  /// Must be finite.
  double value = 0;
  friend bool operator==(const Point&, const Point&) = default;
};

/// Includes `from` and excludes `to`.
struct Range {
  DateTime from = kTimeMin;
  DateTime to = {kTimeMax.ms + 1};
};

/// Intervals of equal length, one of which starts at `origin`.
struct Windowing {
  std::int64_t width_ms = 0;
  DateTime origin = {};
};

/// The aggregates of a window that has at least one point.
struct Window {
  DateTime start;
  std::uint64_t count = 0;
  double sum = 0;
  double min = 0;
  double max = 0;
  double avg = 0;
  double first = 0;
  double last = 0;
  friend bool operator==(const Window&, const Window&) = default;
};

/// What happens to a point whose time already has a different value.
enum class OnDuplicate : std::uint8_t {
  kReplace,
  kKeep,
  kError,  ///< the transaction fails with `key_conflict`
};

// Each result has `removed`, `points` (the size of the series afterwards) and `more`, which is true
// if more than kPointsMax points were due for removal.

/// Adds points in any order. The result also has `inserted`, `replaced`, `unchanged` and `expired`.
DomainRequest append(const Id& id, const std::vector<Point>& points,
                     OnDuplicate on_duplicate = OnDuplicate::kReplace);
/// Adds one point at the time of the commit. The result also has that `time`.
DomainRequest append_now(const Id& id, double value,
                         OnDuplicate on_duplicate = OnDuplicate::kReplace);
/// Sets the retention period, which this operation and each later append enforce. 0 keeps all.
DomainRequest retain(const Id& id, std::uint64_t retention_ms);
/// Removes the points in the range; without one, the series and its retention period.
DomainRequest remove(const Id& id, const std::optional<Range>& range = {});

}  // namespace braid::series
