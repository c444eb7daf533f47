// SPDX-License-Identifier: Apache-2.0
#include "storage/table/index_definition.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/schema/schemaless.h"
#include "storage/state/keys.h"
#include "storage/table/kept_keys.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"

namespace braid::table {
namespace {

bool is_keyed_by_one_string(const schema::RecordType& type) {
  if (type.key.size() != 1 || type.key[0].kind != schema::Member::Kind::property) return false;
  const columnar::PropertyType& key = type.properties[type.key[0].property].type;
  return key.kind == columnar::ScalarKind::string && key.shape != columnar::Shape::list;
}

// Indexes the members before the first endpoint or vector.
void add_definition(const schema::RecordType& type, const std::vector<schema::Member>& members,
                    IndexDefinition::Kind kind, std::vector<IndexDefinition>& out) {
  IndexDefinition index{kind, 0, {}};
  base::ByteWriter ids;
  for (const schema::Member& member : members) {
    if (member.kind != schema::Member::Kind::property) break;
    const schema::Property& property = type.properties[member.property];
    if (property.type.shape == columnar::Shape::vector) break;
    index.properties.push_back(member.property);
    ids.u64(property.id.value);
  }
  const auto is_same = [&](const IndexDefinition& other) {
    return other.properties == index.properties;
  };
  if (index.properties.empty() || std::any_of(out.begin(), out.end(), is_same)) return;
  index.id = base::xxh3_128(ids.view()).low;
  out.push_back(std::move(index));
}

void for_each_schemaless_key(const std::vector<Value>& values, std::size_t size_max,
                             const KeyVisitor& visit, const RowChange* change = nullptr) {
  const auto visit_truncated = [&](std::string_view head, std::string_view tail) {
    head = head.substr(0, size_max);
    visit(head, tail.substr(0, size_max - head.size()));
  };
  const auto visit_label = [&](const Value& label) {
    const auto* const text = label.as<std::string>();
    if (text != nullptr && (change == nullptr || !keeps_label_keys(*change)))
      visit_truncated(label_key(*text), {});
  };
  if (const auto* const labels = values[schema::kLabelsProperty].as<Value::List>()) {
    for (const Value& label : *labels) visit_label(label);
  } else {
    visit_label(values[schema::kTypeProperty]);
  }
  const auto* const properties = values[schema::kPropertiesProperty].as<Value::Object>();
  if (properties == nullptr) return;
  std::string key;
  for (std::size_t i = 0; i < properties->names.size(); ++i) {
    if (change != nullptr && keeps_property_key(*change, i)) continue;
    key.clear();
    append_sort_key(key, properties->values[i], size_max);
    visit_truncated(property_key_prefix(properties->names[i]), key);
  }
}

}  // namespace

std::vector<IndexDefinition> indexes_of(const schema::RecordType& type) {
  using enum IndexDefinition::Kind;
  if (type.is_schemaless)
    return {IndexDefinition{schemaless, 0, {schema::kLabelsProperty, schema::kPropertiesProperty}}};
  std::vector<IndexDefinition> out;
  if (is_keyed_by_one_string(type)) add_definition(type, type.key, id_order, out);
  for (const auto& members : type.indexes) add_definition(type, members, declared, out);
  add_definition(type, type.key, constraint, out);
  for (const auto& members : type.uniques) add_definition(type, members, constraint, out);
  return out;
}

IndexDefinition undeclared_index(const schema::RecordType& type,
                                 const std::vector<std::string>& properties) {
  std::vector<schema::Member> members;
  members.reserve(properties.size());
  for (const std::string& name : properties)
    members.push_back({schema::Member::Kind::property, type.property_index(name).value_or(0)});
  std::vector<IndexDefinition> out;
  add_definition(type, members, IndexDefinition::Kind::constraint, out);
  return std::move(out.front());
}

std::string label_key(std::string_view label) {
  std::string key = "L";
  append_text_key(key, label);
  return key;
}

std::string property_key_prefix(std::string_view name) {
  std::string key;
  append_text_key(key, name);
  return key;
}

void for_each_key(const IndexDefinition& index, const std::vector<Value>& values,
                  std::size_t size_max, const KeyVisitor& visit) {
  if (index.kind == IndexDefinition::Kind::schemaless)
    return for_each_schemaless_key(values, size_max, visit);
  std::string key;
  for (const std::size_t property : index.properties)
    append_sort_key(key, values[property], size_max);
  visit({}, std::string_view(key).substr(0, size_max));
}

void append_index_entries(const IndexDefinition& index, TableId table, const RowImage& row,
                          RecordPlace place, std::vector<state::StateWrite>& writes,
                          const RowChange* change) {
  state::IndexKey entry{table, place.branch, index.id, {}, row.id, place.position};
  const auto append = [&](std::string_view head, std::string_view tail) {
    entry.values.assign(head).append(tail);
    writes.push_back({state::index_key(entry), std::string()});
  };
  if (index.kind == IndexDefinition::Kind::schemaless) {
    for_each_schemaless_key(row.values, kIndexKeyBytesMax, std::cref(append), change);
  } else {
    for_each_key(index, row.values, kIndexKeyBytesMax, std::cref(append));
  }
}

bool has_schemaless_key(const RowImage& row, std::string_view key) {
  const auto is_key = [key](const std::string& made) {
    return std::string_view(made).substr(0, kIndexKeyBytesMax) == key;
  };
  if (key.starts_with(label_key("").front()))
    return std::ranges::any_of(labels_or_type(row), is_key, label_key);
  const Value::Object& properties = schemaless_properties(row);
  for (std::size_t i = 0; i < properties.names.size(); ++i) {
    std::string made = property_key_prefix(properties.names[i]);
    if (!key.starts_with(std::string_view(made).substr(0, kIndexKeyBytesMax))) continue;
    std::string tail;
    append_sort_key(tail, properties.values[i], kIndexKeyBytesMax);
    if (is_key(made.append(tail))) return true;
  }
  return false;
}

}  // namespace braid::table
