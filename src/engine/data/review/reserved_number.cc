// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/reserved_number.h"

#include <algorithm>

#include "engine/data/review/request_access.h"

namespace braid::engine {

ReservedNumber::~ReservedNumber() {
  if (const auto core = core_.lock())
    core->reserved_request().compare_exchange_strong(value_, value_ - 1);
}

Status ReservedNumber::reserve(const Graph& graph) {
  if (value_ != 0) return Unit{};
  BRAID_ASSIGN(GraphCore* const core, Permit(graph).core({need::any_branch()}));
  std::uint64_t highest = core->reserved_request();
  std::uint64_t number = 0;
  do {
    BRAID_ASSIGN(const auto root, core->root());
    BRAID_ASSIGN(const std::uint64_t last,
                 domain::read_request_number(review_entries(*root), domain::kLastRequestKey));
    number = std::max(highest, last) + 1;
  } while (!core->reserved_request().compare_exchange_weak(highest, number));
  value_ = number;
  core_ = core->weak_from_this();
  return Unit{};
}

}  // namespace braid::engine
