// SPDX-License-Identifier: Apache-2.0
// The threads that run one algorithm. Work is cut into parts whose bounds do not depend on the
// number of threads, and each part writes only its own results, so no result depends on it either.
// Layer: algorithms. Threads: one calls run(); the parts run on several.
#pragma once

#include <cstddef>
#include <functional>

#include "base/env/crew.h"
#include "query/datum/budget.h"

namespace braid::algorithms {

using datum::Budget;

class Team {
 public:
  struct Part {
    std::size_t begin = 0;
    std::size_t end = 0;
    /// Below lanes(). Two parts that run at the same time have different lanes.
    std::size_t lane = 0;
    /// For step() only.
    Budget& budget;
  };

  explicit Team(Budget& budget, env::Crew crew = {})
      : budget_(budget), crew_(crew), lanes_(crew.threads()) {}

  Budget& budget() const { return budget_; }
  std::size_t lanes() const { return lanes_; }
  /// Cuts the items from 0 to `count` into parts. It stops at the first error, which may be the
  /// budget's.
  Status run(std::size_t count, std::size_t part_size,
             const std::function<Status(const Part&)>& work) const;

 private:
  Budget& budget_;
  env::Crew crew_;
  std::size_t lanes_;
};

/// The size of a part if each item costs about as much as reading the arcs of a vertex.
inline constexpr std::size_t kPartVertices = 4096;

}  // namespace braid::algorithms
