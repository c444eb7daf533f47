// SPDX-License-Identifier: Apache-2.0
// Reads a range of a series page by page, as points or as windows.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "braid/graph_types.h"
#include "braid/series_requests.h"

namespace braid::series {

class Cursor {
 public:
  /// Answers every request from the same snapshot.
  using Read = std::function<Result<QueryResult>(const DomainRequest&)>;
  Cursor(Read read, Id id, const Range& range)
      : read_(std::move(read)), id_(std::move(id)), unread_(range) {}

  // Each returns the next `limit` results, or all for 0. It returns fewer only at the end.
  Result<std::vector<Point>> points(std::uint64_t limit);
  /// `bad_request` for a width or origin that is out of range.
  Result<std::vector<Window>> windows(const Windowing& windowing, std::uint64_t limit);

 private:
  /// Makes page_[next_] the next point. Returns false at the end.
  Result<bool> fill();

  Read read_;
  Id id_;
  Range unread_;
  std::vector<Point> page_;
  std::size_t next_ = 0;
  bool is_last_page_ = false;
};

}  // namespace braid::series
