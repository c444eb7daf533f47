// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/type_lookup.h"

#include <span>
#include <string>
#include <vector>

#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

template <class Types, class Type = std::ranges::range_value_t<Types>>
const Type* loosely_named_type(const Types& types, std::string_view name) {
  if (name.empty()) return nullptr;
  const std::string key = match_key(name);
  const Type* best = nullptr;
  int best_rank = 0;
  bool is_tied = false;
  for (const Type& type : types) {
    const std::string own = match_key(type.name);
    int rank = is_plural_of(key, own) ? 1 : 0;
    if (own == key) rank = 2;
    if (type.notes.description == name) rank = 3;
    if (rank > best_rank) {
      best = &type;
      best_rank = rank;
      is_tied = false;
    } else if (best != nullptr && rank == best_rank && type.name != best->name) {
      is_tied = true;
    }
  }
  return is_tied ? nullptr : best;
}

}  // namespace

const schema::NodeType* find_node_type(const schema::Schema& schema, std::string_view name) {
  const schema::NodeType* const exact = schema.node_type(name);
  return exact != nullptr ? exact : loosely_named_type(schema.node_types(), name);
}

const schema::EdgeType* find_edge_type(const schema::Schema& schema, std::string_view name) {
  const schema::EdgeType* const exact = schema.edge_type(name);
  return exact != nullptr ? exact : loosely_named_type(schema.edge_types(), name);
}

const schema::NodeType* find_type_of_ids(const schema::Schema& schema, std::string_view name) {
  if (const schema::NodeType* type = find_node_type(schema, name)) return type;
  const std::string key = match_key(name);
  return key.ends_with("id") ? find_node_type(schema, key.substr(0, key.size() - 2)) : nullptr;
}

NamedTypes find_types(const schema::Schema& schema, std::string_view name) {
  const NamedTypes exact{schema.node_type(name), schema.edge_type(name)};
  if (!exact.empty()) return exact;
  return {find_node_type(schema, name), find_edge_type(schema, name)};
}

NamedTypes types_of_file(const schema::Schema& schema, std::string_view path) {
  if (is_placeholder_name(path)) return {};
  const std::vector<std::string> all = file_words(path);
  const std::span<const std::string> words = all;
  NamedTypes found = find_types(schema, file_stem(path));
  std::string name = join_words(words);
  if (const std::string stem = file_stem(path);
      stem.ends_with(".nodes") || stem.ends_with(".edges")) {
    const NamedTypes both = find_types(schema, stem.substr(0, stem.rfind('.')));
    found =
        stem.ends_with(".nodes") ? NamedTypes{.node = both.node} : NamedTypes{.edge = both.edge};
  }
  if (found.empty()) found = find_types(schema, name);
  for (std::size_t begin = 1; found.empty() && begin + 1 < words.size(); ++begin) {
    const schema::NodeType* const from = find_node_type(schema, join_words(words.first(begin)));
    for (std::size_t end = begin + 1; from != nullptr && end < words.size(); ++end) {
      const auto* edge = find_edge_type(schema, join_words(words.subspan(begin, end - begin)));
      const auto* to = find_node_type(schema, join_words(words.subspan(end)));
      if (edge != nullptr && to != nullptr) return {nullptr, edge, from, to};
    }
  }
  name.erase(name.find_last_not_of("0123456789") + 1);
  return found.empty() ? find_types(schema, name) : found;
}

std::string suggest_type(const schema::Schema& schema, std::string_view name) {
  std::vector<std::string> names;
  names.reserve(schema.node_types().size() + schema.edge_types().size());
  for (const schema::NodeType& type : schema.node_types()) names.push_back(type.name);
  for (const schema::EdgeType& type : schema.edge_types()) {
    if (names.back() != type.name) names.push_back(type.name);
  }
  if (names.empty()) return "add the type with \"<@schema apply>\""_refs;
  const std::string similar = base::did_you_mean(
      name, names, [](const std::string& item) { return std::string_view(item); });
  return similar.empty() ? "the types are " + excerpt_of(join_words(names, ", ")) : similar;
}

const schema::EdgeType* find_edge_table(const schema::Schema& schema, std::string_view name,
                                        std::string_view from, std::string_view to) {
  const schema::EdgeType* const edge = find_edge_type(schema, name);
  if (edge == nullptr) return nullptr;
  for (const schema::EdgeType& pair : schema.tables_of(*edge)) {
    if (&schema.from_type(pair) == find_node_type(schema, from) &&
        &schema.to_type(pair) == find_node_type(schema, to))
      return &pair;
  }
  return nullptr;
}

}  // namespace braid::tabular
