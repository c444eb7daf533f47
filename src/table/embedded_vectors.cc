// SPDX-License-Identifier: Apache-2.0
#include "table/embedded_vectors.h"

#include <algorithm>
#include <string>

namespace braid::table {

Result<Value> embedded_vector(const schema::NodeType& type, const schema::Embed& embed,
                              const Value& text, VectorSource& vectors) {
  const auto* const characters = text.as<std::string>();
  if (characters == nullptr || characters->empty()) return Value();
  BRAID_ASSIGN(Value::Vector vector,
               vectors.vector_of(*characters, embed.model,
                                 type.properties[embed.property].type.vector_size));
  return Value(std::move(vector));
}

Status assign_embedded_vectors(const schema::NodeType& type, const RowImage* current,
                               VectorSource& vectors,
                               std::vector<std::pair<std::size_t, Value>>& assigned) {
  const auto value_of = [&](std::size_t property) -> Value* {
    const auto found = std::ranges::find(assigned, property, &std::pair<std::size_t, Value>::first);
    return found == assigned.end() ? nullptr : &found->second;
  };
  for (const schema::Embed& embed : type.embeds) {
    const Value* const text = value_of(embed.source);
    Value* const given = value_of(embed.property);
    if (text == nullptr || (given != nullptr && !given->is_null())) continue;
    Value vector;
    if (current != nullptr && !text->is_null() && current->values[embed.source] == *text)
      vector = current->values[embed.property];
    if (vector.is_null()) {
      BRAID_ASSIGN(vector, embedded_vector(type, embed, *text, vectors));
    }
    if (given != nullptr) {
      *given = std::move(vector);
    } else {
      assigned.emplace_back(embed.property, std::move(vector));
    }
  }
  return Unit{};
}

}  // namespace braid::table
