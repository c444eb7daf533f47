// SPDX-License-Identifier: Apache-2.0
#include "storage/table/declared_keys.h"

#include <algorithm>
#include <map>

#include "base/value/fields.h"
#include "storage/table/marks.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"

namespace braid::table {

std::vector<DeclaredKey> declared_keys(schema::TypeRef type) {
  std::vector<DeclaredKey> keys;
  if (type->is_keyed()) {
    if (type.is_edge) return keys;
    DeclaredKey& own = keys.emplace_back(DeclaredKey{type->name, {}, true});
    for (const schema::Member& member : type->key)
      own.properties.push_back(type->properties[member.property].name);
    return keys;
  }
  for (const auto& each : type->named) {
    if (each->identifies_rows())
      keys.push_back({each->labels.front(), each->properties, each->is_unique()});
  }
  return keys;
}

const Value& property_named(const schema::RecordType& type, const RowImage& row,
                            std::string_view name) {
  static const Value kAbsent;
  if (type.is_schemaless) {
    const Value* const field = columnar::find_field(schemaless_properties(row), name);
    return field == nullptr ? kAbsent : *field;
  }
  const auto column = type.property_index(name);
  return column ? row.values[*column] : kAbsent;
}

std::optional<std::vector<Value>> key_values(const schema::RecordType& type, const DeclaredKey& key,
                                             const RowImage& row) {
  if (type.is_schemaless && !key.label.empty() && !has_label_or_type(row, {&key.label, 1}))
    return std::nullopt;
  std::vector<Value> values;
  for (const std::string& name : key.properties) {
    if (values.emplace_back(property_named(type, row, name)).is_null()) return std::nullopt;
  }
  return values;
}

std::string key_bytes(std::span<const Value> values) {
  std::string bytes;
  for (const Value& value : values) append_sort_key(bytes, value);
  return bytes;
}

std::uint64_t alias_hash(std::uint64_t salt, const DeclaredKey& key,
                         std::span<const Value> values) {
  std::map<std::string_view, const Value*> by_name;
  for (std::size_t i = 0; i < values.size(); ++i) by_name[key.properties[i]] = &values[i];
  std::string bytes;
  append_text_key(bytes, key.label);
  for (const auto& [name, value] : by_name) {
    append_text_key(bytes, name);
    append_sort_key(bytes, *value);
  }
  return row_mark_hash(salt + 1, bytes);
}

}  // namespace braid::table
