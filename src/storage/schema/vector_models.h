// SPDX-License-Identifier: Apache-2.0
// The models of computed vectors. The commit of a property's first vector records its model in the
// schema, and later versions of the schema inherit the record.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/catalog.h"
#include "storage/schema/evolution.h"

namespace braid::schema {

/// The recorded model of vectors whose requests name no model.
inline constexpr std::string_view kEndpointsModel = "(default)";

/// Returns the model to record, or nothing to record none.
using ModelChoice = std::function<std::string(const NodeType&, const Embed&)>;
/// With these records for the vectors that declare no model. Returns `catalog` if it has them.
Result<std::shared_ptr<const Catalog>> with_models(std::shared_ptr<const Catalog> catalog,
                                                   const ModelChoice& choose);
NamedDeclaration without_record(NamedDeclaration declaration);
Document without_records(Document document);
/// Whether they differ at most in what writes record by themselves: plans and models.
bool differ_only_in_records(const Schema& one, const Schema& other);

std::vector<const Embed*> all_embeds(const NodeType& type);

// `columns` pairs the properties of the type of `later` with those of another version of it.

/// The member of `earlier` that computes the same property as `later`, or null.
const Embed* embed_of_same_vector(std::span<const Embed* const> earlier, const Pairing& columns,
                                  const Embed& later);
/// Whether the vectors of `earlier` are valid under `later`. An unknown model fits any other.
bool computes_alike(const Embed& earlier, const Pairing& columns, const Embed& later);
/// Whether `later` no longer computes a vector that `earlier` does, or computes it in another way.
bool ends_computation(const Schema& earlier, const Schema& later);

}  // namespace braid::schema
