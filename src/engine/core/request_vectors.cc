// SPDX-License-Identifier: Apache-2.0
#include "engine/core/request_vectors.h"

#include <cstddef>
#include <functional>
#include <string_view>
#include <utility>

#include "engine/core/graph_core.h"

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

void embed_search_text(GraphCore& core, runtime::Request& request) {
  const auto vectors = make_vector_table(core, request.limits);
  if (vectors == nullptr) return;
  request.embed = [vectors](std::string_view text, std::string_view model,
                            std::size_t dimensions) -> Result<Value::Vector> {
    vectors->trim(0);  // the query has its own cache
    BRAID_TRY(vectors->search_vector_of(text, model, dimensions));
    BRAID_TRY(vectors->fetch());
    return vectors->search_vector_of(text, model, dimensions);
  };
}

void embed_search_text(const std::shared_ptr<embedding::VectorTable>& vectors,
                       runtime::Request& request) {
  if (vectors != nullptr)
    request.embed = std::bind_front(&embedding::VectorTable::search_vector_of, vectors);
}

}  // namespace braid::engine
