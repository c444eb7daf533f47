// SPDX-License-Identifier: Apache-2.0
#include "txn/write/embedded_write.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "txn/write/writer.h"

namespace braid::write {
namespace {

constexpr int kFetchRoundsMax = 8;
constexpr const char* kMissingVectors = "missing_vectors";

}  // namespace

commit::BuildFunction rejecting_placeholders(commit::BuildFunction build,
                                             std::shared_ptr<embedding::VectorTable> vectors) {
  return [inner = std::move(build),
          known = std::move(vectors)](const table::Image& image) -> Result<table::BuiltChanges> {
    known->begin_pass();
    auto built = inner(image);
    if (built ? !known->has_misses() : !known->has_search_miss()) return built;
    return Error(ErrorCode::internal, "vectors must be fetched first")
        .with(kMissingVectors, "true");
  };
}

commit::BuildFunction fetching_vectors(commit::BuildFunction build,
                                       const std::shared_ptr<embedding::VectorTable>& vectors) {
  if (vectors == nullptr) return build;
  return [checked = rejecting_placeholders(std::move(build), vectors),
          vectors](const table::Image& image) -> Result<table::BuiltChanges> {
    for (int round = 0; round <= kFetchRoundsMax; ++round) {
      auto built = checked(image);
      if (built || built.error().detail(kMissingVectors) == nullptr) return built;
      BRAID_TRY(vectors->fetch());
    }
    return Error(ErrorCode::resource_limit,
                 "the statement chains too many searches by text; split it")
        .with("resource", "embedding_rounds");
  };
}

Result<commit::Outcome> commit_with_vectors(const Gateway& gateway,
                                            const commit::MutationBatch& batch,
                                            embedding::VectorTable& vectors,
                                            std::shared_ptr<const manifest::Root> root,
                                            const CommitOnRoot& commit) {
  for (int round = 0;; ++round) {
    auto outcome = commit(std::exchange(root, nullptr));
    if (outcome || outcome.error().detail(kMissingVectors) == nullptr) return outcome;
    if (round == kFetchRoundsMax) {
      return Error(ErrorCode::read_set_changed,
                   "concurrent commits kept changing the text to embed; retry the transaction");
    }
    BRAID_TRY(vectors.fetch());
    BRAID_ASSIGN(root, gateway.writer().root());
    // A retry with the same key may have committed during the fetch.
    BRAID_ASSIGN(auto answered, gateway.stored_answer(batch));
    if (answered) return *std::move(answered);
  }
}

Error with_embedding_remedy(const Error& error, const schema::Schema& schema,
                            const Writer& writer) {
  const std::string* const constraint = error.detail("constraint");
  const std::string* const name = error.detail("type");
  const std::string* const field = error.detail("field");
  if (constraint == nullptr || *constraint != "required" || name == nullptr || field == nullptr)
    return error;
  const schema::NodeType* const type = schema.node_type(*name);
  if (type == nullptr || error.detail("remedy") != nullptr) return error;
  for (const schema::Embed& embed : type->embeds) {
    if (type->properties[embed.property].name != *field) continue;
    if (writer.options().embedder == nullptr)
      return error.with("remedy",
                        fmt::format("give the vector, or {}", embedding::kConfigureEndpoint));
    return error.with("remedy", fmt::format("give the vector, or a value for {} that is not empty",
                                            type->properties[embed.source].name));
  }
  return error;
}

}  // namespace braid::write
