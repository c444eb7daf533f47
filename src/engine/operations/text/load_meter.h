// SPDX-License-Identifier: Apache-2.0
// How far a load is, as one line for whoever waits.
// Layer: operations.
// Threads: immutable; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "braid/graph.h"

namespace braid::ops {

class LoadMeter {
 public:
  /// `bytes_total`: of text, if that is known. `begin_ns`: by a steady clock.
  LoadMeter(std::optional<std::uint64_t> bytes_total, std::int64_t begin_ns)
      : bytes_total_(bytes_total), begin_ns_(begin_ns) {}

  /// A bar and the time that is left as far as the total is known, the rate, the rows. Once all is
  /// read, that it is being written.
  std::string line(const LoadProgress& progress, std::int64_t now_ns) const;

 private:
  std::optional<std::uint64_t> bytes_total_;
  std::int64_t begin_ns_;
};

}  // namespace braid::ops
