// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/embedding_index.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "storage/schema/schemaless.h"

namespace braid::schema {
namespace {

bool is_storable_setting(const std::string& text) {
  return text.find('\0') == std::string::npos && base::utf8_end(text) == text.size();
}

Member member_called(const NodeType& type, const std::string& name) {
  if (type.is_schemaless) return {Member::Kind::field, kPropertiesProperty, name};
  return {Member::Kind::property, type.property_index(name).value_or(0)};
}

}  // namespace

std::string problem_of_embed(const NamedDeclaration& index) {
  if (!index.computes_vectors())
    return index.embed_model.empty() && !index.is_given
               ? ""
               : "a computed vector needs a text; also set `embed.source`";
  if (index.is_edge) return "only the vectors of nodes can be computed";
  if (index.dimensions == 0)
    return "a computed vector needs a size; set `vector.dimensions` to that of the model";
  if (!is_storable_setting(index.embed_source) || !is_storable_setting(index.embed_model) ||
      !is_storable_setting(index.recorded_model))
    return "the names of the text and the model must be UTF-8 without NUL";
  if (index.embed_source == index.properties.front())
    return "the vector would replace its text; index another property, such as embedding";
  return {};
}

std::string problem_of_embed(const NamedDeclaration& index, const NodeType& type) {
  const std::string& name = index.properties.front();
  if (!type.is_schemaless) {
    const Property* const text = type.property(index.embed_source);
    if (text == nullptr || text->type.kind != columnar::ScalarKind::string ||
        text->type.shape != columnar::Shape::scalar)
      return fmt::format("{} has no String property {} to embed", type.name, index.embed_source);
    if (type.property(name)->type.shape != columnar::Shape::vector)
      return fmt::format("{}.{} is computed, so it must be a Vector({})", type.name, name,
                         index.dimensions);
  }
  const Member text = member_called(type, index.embed_source);
  for (const std::string& label : index.labels) {
    const Embed* const other = type.embed_of(label, name);
    if (other != nullptr &&
        (other->text() != text || other->declared_model() != index.embed_model ||
         other->dimensions != index.dimensions))
      return fmt::format("{}.{} is already computed in another way; keep one declaration", label,
                         name);
  }
  return {};
}

void attach_embed(const std::shared_ptr<const NamedDeclaration>& index, NodeType& type) {
  const Member vector = member_called(type, index->properties.front());
  const Member text = member_called(type, index->embed_source);
  Embed embed{vector.property, text.property, index->embed_model, index->dimensions,
              index,           vector.name,   text.name};
  embed.is_given = index->is_given;
  embed.is_recorded = embed.model.empty() && !index->recorded_model.empty();
  if (embed.is_recorded) embed.model = index->recorded_model;
  if (type.embed_of(embed.property) != nullptr ||
      std::ranges::count(type.embeds, index, &Embed::index) > 0)
    return;
  // The order of the declarations depends on the direction of a merge, and their names do not.
  const auto later = std::ranges::find_if(type.embeds, [&](const Embed& other) {
    return other.index != nullptr && other.index->name > index->name;
  });
  type.embeds.insert(later, std::move(embed));
}

void detach_embed(NodeType& type) {
  std::erase_if(type.embeds, [](const Embed& embed) { return embed.index != nullptr; });
  for (const auto& declaration : type.named) {
    if (declaration->computes_vectors()) attach_embed(declaration, type);
  }
}

}  // namespace braid::schema
