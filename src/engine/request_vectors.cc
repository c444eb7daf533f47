// SPDX-License-Identifier: Apache-2.0
#include "engine/request_vectors.h"

#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/graph_core.h"

namespace braid::engine {

std::shared_ptr<embedding::VectorTable> make_vector_table(GraphCore& core,
                                                          const datum::Budget::Limits& limits) {
  if (core.embedder() == nullptr) return nullptr;
  auto poll = [&core,
               budget = std::make_shared<datum::Budget>(core.env().clock, limits)]() -> Status {
    BRAID_TRY(core.check_open());
    return budget->poll();
  };
  return std::make_shared<embedding::VectorTable>(*core.embedder(), std::move(poll),
                                                  limits.memory_bytes);
}

}  // namespace braid::engine
