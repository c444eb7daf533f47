// SPDX-License-Identifier: Apache-2.0
#include "txn/write/embedded_write.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "storage/schema/vector_models.h"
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

Status record_models(const Writer& writer, const table::VectorGaps& gaps,
                     commit::PreparedChange& change) {
  if (gaps.models.empty()) return Unit{};
  BRAID_ASSIGN(const auto root, writer.root());
  if (!root->catalogs->has(change.token.catalog))
    return commit::read_set_changed(change, commit::kSchemaMember, root->position);
  const auto& previous = root->catalogs->at(change.token.catalog)->catalog;
  const auto choose = [&](const schema::NodeType& type, const schema::Embed& embed) {
    const auto is_own = [&](const table::FirstModel& first) {
      return first.table == type.id && first.embed < type.embeds.size() &&
             &type.embeds[first.embed] == &embed;
    };
    const auto found = std::ranges::find_if(gaps.models, is_own);
    return found == gaps.models.end() ? embed.model : found->model;
  };
  BRAID_ASSIGN(const auto recorded,
               schema::with_models(change.catalog != nullptr ? change.catalog : previous, choose));
  const std::uint64_t next_id = std::max(recorded->next_id(), root->catalogs->next_id());
  BRAID_ASSIGN(const schema::Catalog next, recorded->with_named({}, {}, next_id));
  if (change.catalog == nullptr) change.newest_catalog = root->catalogs->newest();
  // A concurrent first writer changes the schema too, so one of the two is built again.
  change.build = nullptr;
  return set_catalog(change, next, *previous);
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
