// SPDX-License-Identifier: Apache-2.0
// Time series: numbers by time, stored with a graph (docs/user/data/series.md).
//
//   const braid::series::Id id{"temperature", "Sensor:s1"};
//   auto receipt = graph.commit({{braid::series::append(id, {{time, 21.5}})}});
//   auto hours = braid::series::windows(*graph.read(), id, {3'600'000});
//
// A series that does not exist has no points. Reads fail with `unsupported` on a snapshot of an
// earlier commit or time.
//
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "braid/series_requests.h"

namespace braid::series {

/// The points in order of time. `limit` 0: all.
Result<std::vector<Point>> range(const Snapshot& snapshot, const Id& id, const Range& times = {},
                                 std::uint64_t limit = 0);
/// Aggregates the points of the range. Windows without points are left out.
Result<std::vector<Window>> windows(const Snapshot& snapshot, const Id& id,
                                    const Windowing& windowing, const Range& times = {},
                                    std::uint64_t limit = 0);

struct Info {
  Id id;
  std::uint64_t points = 0;
  /// The times of the oldest and newest point.
  std::optional<DateTime> first = {};
  std::optional<DateTime> last = {};
  std::uint64_t retention_ms = 0;
};
/// The series that match the non-empty members of `filter`, by name and node.
Result<std::vector<Info>> list(const Snapshot& snapshot, const Id& filter = {});
/// nullopt if the series has neither points nor a retention period.
Result<std::optional<Info>> stat(const Snapshot& snapshot, const Id& id);
/// Whether the snapshot has the node that the series belongs to.
Result<bool> has_node(const Snapshot& snapshot, const Id& id);

struct FileOptions {
  /// Empty: detected.
  std::string time_column = {};
  std::string value_column = {};
  std::function<void(const LoadWarning&)> on_warning = {};
  std::size_t points_max = kPointsMax;
};
/// Reads points for append() from CSV, JSON, Parquet or Arrow. Rows without a value are skipped
/// with a warning. Errors have `file` and `line`; `resource_limit` beyond `points_max`.
Result<std::vector<Point>> read_points(std::vector<LoadSource> sources,
                                       const FileOptions& options = {});

}  // namespace braid::series
