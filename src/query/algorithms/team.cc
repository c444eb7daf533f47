// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/team.h"

#include <algorithm>
#include <atomic>
#include <vector>

namespace braid::algorithms {

Status Team::run(std::size_t count, std::size_t part_size,
                 const std::function<Status(const Part&)>& work) const {
  const std::size_t parts = (count + part_size - 1) / part_size;
  std::vector<Status> outcomes(std::min(lanes_, parts), Unit{});
  std::atomic<std::size_t> next{0};
  crew_.run(outcomes.size(), [&](std::size_t lane) {
    Budget own(budget_, Cancellation());
    Status& outcome = outcomes[lane];
    for (std::size_t part = next++; part < parts && outcome; part = next++) {
      const std::size_t begin = part * part_size;
      outcome = own.poll();
      if (outcome) outcome = work({begin, std::min(count, begin + part_size), lane, own});
      if (!outcome) next = parts;
    }
  });
  for (Status& outcome : outcomes) BRAID_TRY(std::move(outcome));
  return Unit{};
}

}  // namespace braid::algorithms
