// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/schema.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::schema {
namespace {

template <class T>
bool within(const std::optional<RangeLimit>& low, const std::optional<RangeLimit>& high, T value) {
  if (low && !(std::get<T>(*low) <= value)) return false;
  return !high || value <= std::get<T>(*high);
}

template <class Types, class Index, class Key>
auto find_in(const Types& types, const Index& index, const Key& key) {
  const auto found = index.find(key);
  return found == index.end() ? nullptr : &types[found->second];
}

}  // namespace

bool Range::admits(std::int64_t value) const { return within(low, high, value); }
bool Range::admits(std::uint64_t value) const { return within(low, high, value); }
bool Range::admits(double value) const { return within(low, high, value); }

std::optional<std::size_t> RecordType::property_index(std::string_view property_name) const {
  const auto found = by_name_.find(property_name);
  if (found == by_name_.end()) return std::nullopt;
  return found->second;
}

std::optional<std::size_t> RecordType::property_index(PropertyId property_id) const {
  const auto found = by_id_.find(property_id);
  if (found == by_id_.end()) return std::nullopt;
  return found->second;
}

const Property* RecordType::property(std::string_view property_name) const {
  return find_in(properties, by_name_, property_name);
}

const Property* RecordType::property(PropertyId property_id) const {
  return find_in(properties, by_id_, property_id);
}

bool RecordType::is_key_member(std::size_t property_position) const {
  const Member member{Member::Kind::property, property_position};
  return std::find(key.begin(), key.end(), member) != key.end();
}

const Range* RecordType::range_of(std::size_t property_position) const {
  const auto found = std::find_if(ranges.begin(), ranges.end(), [&](const Range& range) {
    return range.property == property_position;
  });
  return found == ranges.end() ? nullptr : &*found;
}

void RecordType::rebuild_lookups() {
  by_name_.clear();
  by_id_.clear();
  base::ByteWriter layout;
  for (std::size_t i = 0; i < properties.size(); ++i) {
    layout.varint(properties[i].id.value);
    layout.u8(static_cast<std::uint8_t>(properties[i].type.kind));
    by_name_.emplace(properties[i].name, i);
    if (properties[i].id.value != 0) by_id_.emplace(properties[i].id, i);
  }
  layout_ = base::xxh3_128(layout.view()).low;
}

const Embed* NodeType::embed_of(std::size_t property_position) const {
  const auto found = std::find_if(embeds.begin(), embeds.end(), [&](const Embed& embed) {
    return !is_schemaless && embed.property == property_position;
  });
  return found == embeds.end() ? nullptr : &*found;
}

const Embed* NodeType::embed_of(std::string_view label, std::string_view property_name) const {
  const auto found = std::ranges::find_if(embeds, [&](const Embed& embed) {
    if (!is_schemaless) return properties[embed.property].name == property_name;
    return embed.vector_field == property_name &&
           (label.empty() || std::ranges::count(embed.index->labels, label) > 0);
  });
  return found == embeds.end() ? nullptr : &*found;
}

const NamedDeclaration* Schema::named(std::string_view name) const {
  const NamedDeclaration* const* const found = named_.find(name);
  return found == nullptr ? nullptr : *found;
}

const NodeType* Schema::node_type(std::string_view name) const {
  return find_in(node_types_, lookups_->nodes_by_name, name);
}

const EdgeType* Schema::edge_type(std::string_view name) const {
  return find_in(*edge_types_, lookups_->edges_by_name, name);
}

const EdgeType* Schema::edge_type_folded(std::string_view spelling) const {
  return find_in(*edge_types_, lookups_->edges_by_folded_name, base::lower_case(spelling));
}

const NodeType* Schema::node_type(TableId id) const {
  return find_in(node_types_, lookups_->nodes_by_id, id);
}

const EdgeType* Schema::edge_type(TableId id) const {
  return find_in(*edge_types_, lookups_->edges_by_id, id);
}

const EdgeType* Schema::table_between(const EdgeType& edge, const NodeType& from,
                                      const NodeType& to) const {
  for (const EdgeType& table : tables_of(edge)) {
    if (&from_type(table) == &from && &to_type(table) == &to) return &table;
  }
  return nullptr;
}

std::vector<EdgeType>& Schema::own_edge_types() {
  if (edge_types_.use_count() > 1)
    edge_types_ = std::make_shared<std::vector<EdgeType>>(*edge_types_);
  return *edge_types_;
}

RecordType& Schema::own_table(bool is_edge, std::size_t position) {
  if (is_edge) return own_edge_types()[position];
  return node_types_.edit(position);
}

void Schema::rebuild_lookups() {
  Lookups made;
  for (std::size_t i = 0; i < node_types_.size(); ++i) {
    NodeType& type = node_types_.edit(i);
    type.rebuild_lookups();
    made.nodes_by_name.emplace(type.name, i);
    if (type.id.value != 0) made.nodes_by_id.emplace(type.id, i);
  }
  for (std::size_t i = 0; i < edge_types_->size(); ++i) {
    EdgeType& type = own_edge_types()[i];
    type.rebuild_lookups();
    made.edges_by_name.emplace(type.name, i);
    made.edges_by_name.emplace(type.table_name, i);
    made.edges_by_folded_name.emplace(base::lower_case(type.name), i);
    if (type.id.value != 0) made.edges_by_id.emplace(type.id, i);
  }
  lookups_ = std::make_shared<const Lookups>(std::move(made));
}

}  // namespace braid::schema
