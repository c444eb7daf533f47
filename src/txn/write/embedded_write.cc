// SPDX-License-Identifier: Apache-2.0
#include "txn/write/embedded_write.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "txn/write/writer.h"

namespace braid::write {
namespace {

constexpr int kFetchRoundsMax = 8;

}  // namespace

Result<table::BuiltChanges> build_fetching(const commit::BuildFunction& build,
                                           const table::Image& image,
                                           embedding::VectorTable* vectors) {
  if (vectors == nullptr) return build(image);
  for (int round = 0; round <= kFetchRoundsMax; ++round) {
    vectors->begin_pass();
    auto built = build(image);
    if (built ? !vectors->has_misses() : !vectors->has_search_miss()) return built;
    BRAID_TRY(vectors->fetch());
  }
  return Error(ErrorCode::resource_limit,
               "the statement chains too many searches by text; split it")
      .with("resource", "embedding_rounds");
}

commit::BuildFunction fetching_vectors(commit::BuildFunction build,
                                       const std::shared_ptr<embedding::VectorTable>& vectors) {
  if (vectors == nullptr) return build;
  return [inner = std::move(build), vectors](const table::Image& image) {
    return build_fetching(inner, image, vectors.get());
  };
}

Error with_embedding_remedy(const Error& error, const schema::Schema& schema,
                            const Writer& writer) {
  const std::string* const constraint = error.detail("constraint");
  const std::string* const name = error.detail("type");
  const std::string* const field = error.detail("field");
  if (constraint == nullptr || *constraint != "required" || name == nullptr || field == nullptr)
    return error;
  const schema::NodeType* const type =
      schema.is_schemaless() ? &schema.node_types().front() : schema.node_type(*name);
  const schema::Embed* const embed = type == nullptr ? nullptr : type->embed_of(*name, *field);
  if (embed == nullptr || error.detail("remedy") != nullptr) return error;
  if (writer.options().embedder == nullptr)
    return error.with("remedy",
                      fmt::format("give the vector, or {}", embedding::kConfigureEndpoint));
  return error.with(
      "remedy",
      fmt::format("give the vector, or a value for {} that is not empty",
                  type->is_schemaless ? embed->text_field : type->properties[embed->source].name));
}

}  // namespace braid::write
