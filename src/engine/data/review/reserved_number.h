// SPDX-License-Identifier: Apache-2.0
// A transaction returns the number of a new merge request before it commits. The reservation is in
// memory only, and keeps concurrent transactions from choosing the same number.
// Threads: one for each object.
#pragma once

#include <cstdint>
#include <memory>

#include "braid/review.h"

namespace braid::engine {

class ReservedNumber {
 public:
  ReservedNumber() = default;
  ReservedNumber(const ReservedNumber&) = delete;
  ReservedNumber& operator=(const ReservedNumber&) = delete;
  /// An unused number stays a gap if a later one is reserved.
  ~ReservedNumber();

  /// Does nothing the second time.
  Status reserve(const Graph& graph);
  /// 0 before reserve().
  std::uint64_t value() const { return value_; }

 private:
  std::weak_ptr<GraphCore> core_;
  std::uint64_t value_ = 0;
};

}  // namespace braid::engine

namespace braid::review {

/// open() under this number, unless it is 0. `read_set_changed` if another request has it.
Result<ReviewReceipt> open_numbered(Graph& graph, const Proposal& proposal,
                                    const WriteOptions& options, std::uint64_t number);

}  // namespace braid::review
