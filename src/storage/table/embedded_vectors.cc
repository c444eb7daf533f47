// SPDX-License-Identifier: Apache-2.0
#include "storage/table/embedded_vectors.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "storage/table/change_builder.h"

namespace braid::table {
namespace {

std::string id_of_new_node(const schema::NodeType& type,
                           const std::vector<std::pair<std::size_t, Value>>& assigned) {
  RowWrite row;
  row.type = &type;
  row.assigned = assigned;
  auto id = id_of(std::move(row));
  return id ? *std::move(id) : std::string();
}

}  // namespace

Result<Value> embedded_vector(const schema::NodeType& type, const schema::Embed& embed,
                              const Value& text, VectorSource& vectors) {
  const auto* const characters = text.as<std::string>();
  if (characters == nullptr || characters->empty()) return Value();
  BRAID_ASSIGN(Value::Vector vector,
               vectors.vector_of(*characters, embed.model,
                                 type.properties[embed.property].type.vector_size));
  return Value(std::move(vector));
}

Error with_refused_row(const Error& error, const schema::NodeType& type, const schema::Embed& embed,
                       std::string_view id) {
  if (error.reason() != ErrorReason::kTextRefused) return error;
  const std::string& field = type.properties[embed.source].name;
  const Error named = error.with("type", type.name).with("field", field);
  if (id.empty()) return named.prefixed(fmt::format("{} of a new {}", field, type.name));
  return named.with("id", std::string(id))
      .prefixed(fmt::format("{} of {} \"{}\"", field, type.name, id));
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
      auto computed = embedded_vector(type, embed, *text, vectors);
      if (!computed) {
        return with_refused_row(computed.error(), type, embed,
                                current != nullptr ? current->id : id_of_new_node(type, assigned));
      }
      vector = *std::move(computed);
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
