// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/outdated_vectors.h"

#include <optional>
#include <string>
#include <utility>

#include "storage/schema/vector_models.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"

namespace braid::merge {
namespace {

/// The latest declaration of the same vector.
struct Predecessor {
  const schema::Embed* embed = nullptr;
  bool is_alike = false;
  /// Unless the present schema has it.
  std::optional<Position> dropped_at = {};
};

/// A conversion finds its declarations by their names.
Predecessor schemaless_predecessor(const schema::NodeType& earlier, const schema::NodeType& type,
                                   const schema::Embed& embed) {
  std::vector<std::string> labels = type.interfaces;
  labels.push_back(type.name);
  for (const schema::Embed* const was : table::embeds_for(earlier, labels)) {
    if (was->vector_field != type.properties[embed.property].name) continue;
    return {was, was->text_field == type.properties[embed.source].name &&
                     (was->model == embed.model || was->model.empty() || embed.model.empty())};
  }
  return {};
}

Predecessor predecessor_in(const schema::Schema& schema, const schema::NodeType& type,
                           const schema::Embed& embed) {
  if (schema.is_schemaless() && !type.is_schemaless)
    return schemaless_predecessor(schema.node_types().front(), type, embed);
  const schema::NodeType* const earlier = schema.node_type(type.id);
  if (earlier == nullptr || earlier->embeds.empty()) return {};
  const schema::Pairing columns = schema::pair_properties(*earlier, type);
  const schema::Embed* const was =
      schema::embed_of_same_vector(schema::all_embeds(*earlier), columns, embed);
  return {was, was != nullptr && schema::computes_alike(*was, columns, embed)};
}

Predecessor predecessor_of(const table::SchemaVersion& present, const schema::NodeType& type,
                           const schema::Embed& embed) {
  std::optional<Position> later;
  for (const auto* version = &present; version != nullptr; version = version->previous.get()) {
    Predecessor found = predecessor_in(version->catalog->schema(), type, embed);
    found.dropped_at = std::exchange(later, version->position);
    if (found.embed != nullptr) return found;
  }
  return {};
}

}  // namespace

Result<std::shared_ptr<const schema::Catalog>> with_inherited_models(
    const table::SchemaVersion& version, std::shared_ptr<const schema::Catalog> next) {
  const auto choose = [&version](const schema::NodeType& type, const schema::Embed& embed) {
    const schema::Embed* const was = predecessor_of(version, type, embed).embed;
    const bool inherits =
        was != nullptr && was->dimensions == embed.dimensions && !was->model.empty();
    return inherits ? was->model : embed.model;
  };
  return schema::with_models(std::move(next), choose);
}

OutdatedVectors::OutdatedVectors(const table::SchemaVersion& version, const schema::Schema& next) {
  for (const schema::NodeType& type : next.node_types()) {
    for (const schema::Embed& embed : type.embeds) {
      const Predecessor found = predecessor_of(version, type, embed);
      if (found.embed == nullptr || (found.is_alike && (!found.dropped_at || embed.is_given)))
        continue;
      tables_[type.id][&embed] = found.is_alike ? *found.dropped_at : Position{};
    }
  }
}

bool OutdatedVectors::clear(const schema::RecordType& type, Position stamp,
                            table::RowImage& row) const {
  const auto outdated = tables_.find(type.id);
  if (outdated == tables_.end()) return false;
  bool has_lost = false;
  for (const schema::Embed* const embed : table::embeds_of(*schema::TypeRef{&type}.node(), row)) {
    const auto from = outdated->second.find(embed);
    if (from == outdated->second.end() || stamp < from->second ||
        table::value_of_member(row.values, embed->vector()).is_null())
      continue;
    table::assign_member(row.values, embed->vector(), Value());
    has_lost = true;
  }
  return has_lost;
}

}  // namespace braid::merge
