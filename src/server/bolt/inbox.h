// SPDX-License-Identifier: Apache-2.0
// Collects one message from its chunks, within the limits on size, memory and time.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/budget/budget.h"
#include "server/bolt/service.h"
#include "server/packstream/packstream.h"

namespace braid::bolt {

class Inbox {
 public:
  explicit Inbox(const Service& service);

  /// Takes chunks from `input`, and returns true at the end of a message. `check_large` is asked
  /// once a message exceeds 64 KiB. A refused message is read to its end and dropped: a driver
  /// reads no reply while it sends, and would retry after a disconnect.
  bool fill(std::string_view& input, const std::function<Status()>& check_large);
  bool is_refused() const { return refusal_.has_value(); }
  Result<packstream::Message> decode(packstream::Dialect dialect);
  /// Returns the memory of the decoded message, which it stops counting.
  std::uint64_t clear();
  /// When more of an incomplete message must have arrived.
  std::int64_t deadline_ms() const { return deadline_ms_; }

 private:
  Status hold(std::uint64_t bytes);
  Status admit(std::size_t bytes_before, const std::function<Status()>& check_large);

  const Service& service_;
  base::Budget budget_;
  base::Reservation held_{budget_};
  std::uint64_t decoded_bytes_ = 0;
  std::string message_;
  std::optional<Error> refusal_;
  /// Of a chunk that has partly arrived.
  std::size_t pending_bytes_ = 0;
  std::int64_t deadline_ms_ = INT64_MAX;
};

}  // namespace braid::bolt
