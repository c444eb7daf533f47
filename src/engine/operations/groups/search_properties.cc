// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/groups/search_properties.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "engine/core/access/snapshot_schema.h"
#include "storage/search/field.h"

namespace braid::ops::search_group {
namespace {

using SearchedNames = std::set<std::string>;

std::vector<const schema::NodeType*> tables_with(const Snapshot& snapshot, std::string_view label) {
  std::vector<const schema::NodeType*> out;
  for (const schema::NodeType& type : engine::snapshot_schema(snapshot).node_types()) {
    if (type.is_schemaless || type.name == label || std::ranges::count(type.interfaces, label) > 0)
      out.push_back(&type);
  }
  return out;
}

struct DeclaredProperties {
  /// Empty in a schemaless graph.
  SearchedNames all;
  SearchedNames indexed;
};

bool has_own_search_index(search::Kind kind, const schema::RecordType& type, std::size_t position) {
  if (kind == search::Kind::vector) {
    const auto field = search::field_of(kind, type, position);
    return field && field->is_indexed;
  }
  // `@index` on a String serves lookups too, so only `@fulltext` marks it as the text to search.
  const auto language =
      schema::declared_language(type.properties[position].notes.unknown_annotations);
  return !language || language->has_value();
}

DeclaredProperties declared_for(search::Kind kind, const Snapshot& snapshot,
                                std::string_view label) {
  DeclaredProperties out;
  for (const schema::NodeType* type : tables_with(snapshot, label)) {
    for (std::size_t i = 0; i < type->properties.size() && !type->is_schemaless; ++i) {
      if (!search::is_searchable(kind, type->properties[i].type)) continue;
      out.all.insert(type->properties[i].name);
      if (has_own_search_index(kind, *type, i)) out.indexed.insert(type->properties[i].name);
    }
    for (const auto& index : type->named) {
      for (const std::string& name : index->properties) {
        if ((type->is_schemaless || out.all.contains(name)) &&
            !search::covering_indexes(kind, *type, label, name).empty())
          out.indexed.insert(name);
      }
    }
  }
  return out;
}

std::size_t length_if_numbers(const Value& value) {
  if (const auto* const vector = value.as<Value::Vector>()) return vector->size();
  const auto* const list = value.as<Value::List>();
  const auto is_numeric = [](const Value& each) {
    return each.is<double>() || each.is<float>() || each.is<std::int64_t>() ||
           each.is<std::uint64_t>();
  };
  return list != nullptr && std::ranges::all_of(*list, is_numeric) ? list->size() : 0;
}

}  // namespace

SearchProperties::SearchProperties(const Snapshot& snapshot, std::string label,
                                   QueryOptions options)
    : snapshot_(snapshot), label_(std::move(label)), options_(std::move(options)) {
  options_.language = Language::kCypher;
}

Result<QueryResult> SearchProperties::query_nodes(const std::string& clauses) const {
  return snapshot_.query(fmt::format("MATCH (n:{}) {}", base::in_backticks(label_), clauses), {},
                         options_);
}

Result<bool> SearchProperties::has_label() const {
  if (!engine::snapshot_schema(snapshot_).is_schemaless())
    return !tables_with(snapshot_, label_).empty();
  BRAID_ASSIGN(const QueryResult found, query_nodes("RETURN 1 LIMIT 1"));
  return !found.rows.empty();
}

Result<SearchProperties::Names> SearchProperties::keys_with(
    bool engine::LabelProperty::* content) const {
  BRAID_ASSIGN(const auto properties, engine::label_properties(snapshot_, label_, options_));
  Names out;
  for (const engine::LabelProperty& each : properties) {
    if (each.*content) out.push_back(each.name);
  }
  // A search of nodes that have no text yet finds nothing, and is no mistake.
  if (out.empty() && !properties.empty() && content == &engine::LabelProperty::has_text)
    out.push_back(properties.front().name);
  return out;
}

Result<SearchProperties::Names> SearchProperties::texts() const {
  const DeclaredProperties declared = declared_for(search::Kind::text, snapshot_, label_);
  if (!declared.indexed.empty()) return Names(declared.indexed.begin(), declared.indexed.end());
  if (engine::snapshot_schema(snapshot_).is_schemaless())
    return keys_with(&engine::LabelProperty::has_text);
  return Names(declared.all.begin(), declared.all.end());
}

Result<std::size_t> SearchProperties::vector_length(const std::string& property) const {
  BRAID_ASSIGN(
      const QueryResult found,
      query_nodes(fmt::format("WHERE n.{0} IS NOT NULL AND n.{0} <> [] RETURN n.{0} LIMIT 8",
                              base::in_backticks(property))));
  for (const std::vector<Value>& row : found.rows) {
    if (const std::size_t length = length_if_numbers(row[0]); length != 0) return length;
  }
  return std::size_t{0};
}

Result<SearchProperties::Names> SearchProperties::vectors(std::size_t length) const {
  const DeclaredProperties declared = declared_for(search::Kind::vector, snapshot_, label_);
  const SearchedNames& preferred = declared.indexed.empty() ? declared.all : declared.indexed;
  Names candidates(preferred.begin(), preferred.end());
  if (candidates.size() == 1) return candidates;
  if (preferred.empty() && engine::snapshot_schema(snapshot_).is_schemaless()) {
    BRAID_ASSIGN(candidates, keys_with(&engine::LabelProperty::has_vectors));
  }
  Names fitting;
  Names others;
  for (const std::string& name : candidates) {
    BRAID_ASSIGN(const std::size_t found, vector_length(name));
    if (found != 0 || !preferred.empty()) (found == length ? fitting : others).push_back(name);
  }
  return fitting.empty() ? others : fitting;
}

SearchProperties::Names SearchProperties::embeddings() const {
  SearchedNames names;
  if (!engine::has_embedding_endpoint(snapshot_)) return {};
  for (const schema::NodeType* type : tables_with(snapshot_, label_)) {
    for (const schema::Embed& embed : type->embeds) {
      const std::string& name = embed.index == nullptr ? type->properties[embed.property].name
                                                       : embed.index->properties.front();
      if (type->embed_of(label_, name) != nullptr) names.insert(name);
    }
  }
  return {names.begin(), names.end()};
}

}  // namespace braid::ops::search_group
