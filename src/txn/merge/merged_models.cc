// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merged_models.h"

#include <algorithm>
#include <string>

#include "storage/schema/vector_models.h"
#include "storage/table/named_constraints.h"

namespace braid::merge {
namespace {

/// Empty if that version of the type does not compute the vector, or does not know its model.
std::string model_in(schema::TypeRef side, const schema::NodeType& type,
                     const schema::Embed& embed) {
  if (!side) return {};
  const schema::Embed* const own = schema::embed_of_same_vector(
      schema::all_embeds(*side.node()), schema::pair_properties(*side.record, type), embed);
  return own == nullptr || own->dimensions != embed.dimensions ? std::string() : own->model;
}

std::string merged_model(const TypeSlot& slot, const schema::NodeType& type,
                         const schema::Embed& embed, Conflicts& conflicts) {
  Sides<std::string> models;
  for (const Side side : {kBase, kOurs, kTheirs})
    models[side] = model_in(slot.types[side], type, embed);
  if (models[kOurs].empty()) return models[kTheirs];
  if (models[kTheirs].empty() || models[kTheirs] == models[kOurs] ||
      models[kTheirs] == models[kBase])
    return models[kOurs];
  if (models[kOurs] == models[kBase]) return models[kTheirs];
  MergeConflict conflict;
  conflict.kind = MergeConflict::Kind::kSchemaConflict;
  conflict.type = table::constrained_name(type, embed.index.get());
  conflict.property =
      type.is_schemaless ? embed.vector_field : type.properties[embed.property].name;
  if (!models[kBase].empty()) conflict.base = models[kBase];
  conflict.ours = models[kOurs];
  conflict.theirs = models[kTheirs];
  conflict.message =
      "the sides computed the vectors with different models; those of the losing side become null";
  return models[winner_of(conflicts.report(std::move(conflict)))];
}

}  // namespace

Result<std::shared_ptr<const schema::Catalog>> merge_models(
    const MergedSchema& merged, const std::shared_ptr<const schema::Catalog>& ours,
    Conflicts& conflicts) {
  const auto choose = [&](const schema::NodeType& type, const schema::Embed& embed) {
    const auto slot = std::ranges::find_if(merged.slots, [&](const TypeSlot& one) {
      return !one.is_edge && one.merged && one.merged->name == type.name;
    });
    return merged_model(*slot, type, embed, conflicts);
  };
  BRAID_ASSIGN(auto catalog, schema::with_models(merged.catalog, choose));
  if (catalog == merged.catalog || catalog->text() != ours->text()) return catalog;
  schema::StableIds ids = catalog->ids();
  ids.next_id = ours->next_id();
  return ids == ours->ids() ? ours : catalog;
}

}  // namespace braid::merge
