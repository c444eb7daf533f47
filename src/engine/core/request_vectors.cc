// SPDX-License-Identifier: Apache-2.0
#include "engine/core/request_vectors.h"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "engine/core/graph_core.h"
#include "query/runtime/search/text_embedder.h"

namespace braid::engine {
namespace {

class TableEmbedder final : public runtime::TextEmbedder {
 public:
  /// Unless `fetches`, an unknown text gets a placeholder, and the statement must run again.
  TableEmbedder(std::shared_ptr<embedding::VectorTable> vectors, bool fetches)
      : vectors_(std::move(vectors)), fetches_(fetches) {}

  Result<Value::Vector> embed_query(std::string_view text, std::string_view model,
                                    std::size_t dimensions) override {
    const std::string own(text);
    BRAID_TRY(fetch({&own, 1}, model, dimensions, embedding::Role::kQuery));
    return vectors_->search_vector_of(text, model, dimensions);
  }

  Result<embedding::Vectors> embed_documents(std::span<const std::string> texts,
                                             std::string_view model,
                                             std::size_t dimensions) override {
    constexpr auto kRole = embedding::Role::kDocument;
    BRAID_TRY(fetch(texts, model, dimensions, kRole));
    embedding::Vectors all;
    for (const std::string& text : texts) {
      Result<Value::Vector> vector = vectors_->search_vector_of(text, model, dimensions, kRole);
      if (!vector) return vector.error().with("row", all.size());
      all.push_back(*std::move(vector));
    }
    return all;
  }

  std::size_t batch_size() const override { return vectors_->client()->batch_size(); }

 private:
  Status fetch(std::span<const std::string> texts, std::string_view model, std::size_t dimensions,
               embedding::Role role) {
    if (!fetches_) return Unit{};
    vectors_->trim(0);  // the query has its own cache
    for (const std::string& text : texts)
      BRAID_TRY(vectors_->search_vector_of(text, model, dimensions, role));
    return vectors_->fetch();
  }

  std::shared_ptr<embedding::VectorTable> vectors_;
  bool fetches_;
};

}  // namespace

std::shared_ptr<embedding::VectorTable> make_vector_table(GraphCore& core,
                                                          const datum::Budget::Limits& limits,
                                                          bool has_given) {
  if (core.embedder() == nullptr && !has_given) return nullptr;
  auto poll = [&core,
               budget = std::make_shared<datum::Budget>(core.env().clock, limits)]() -> Status {
    BRAID_TRY(core.check_open());
    return budget->poll();
  };
  return std::make_shared<embedding::VectorTable>(core.embedder(), std::move(poll),
                                                  limits.memory_bytes, has_given);
}

void embed_search_text(GraphCore& core, runtime::Request& request) {
  const auto vectors = make_vector_table(core, request.limits);
  if (vectors != nullptr) request.embedder = std::make_shared<TableEmbedder>(vectors, true);
}

void embed_search_text(const std::shared_ptr<embedding::VectorTable>& vectors,
                       runtime::Request& request) {
  if (vectors != nullptr && vectors->client() != nullptr)
    request.embedder = std::make_shared<TableEmbedder>(vectors, false);
}

}  // namespace braid::engine
