// SPDX-License-Identifier: Apache-2.0
#include "storage/table/foreign_keys.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "base/util/warnings.h"
#include "storage/schema/column_names.h"
#include "storage/table/node_finder.h"

namespace braid::table {
namespace {

/// The properties of the target that the foreign key names. It is empty if it names the id.
std::vector<std::string> referred_properties(const schema::Reference& reference) {
  std::vector<std::string> names = reference.referred.key;
  if (!names.empty()) return names;
  const schema::NodeType& type = *reference.target->type;
  for (const schema::Member& member : type.key)
    names.push_back(type.properties[member.property].name);
  return names;
}

std::string cypher_text(std::string_view text) {
  std::string out = "'";
  for (const char each : text) {
    if (each == '\'' || each == '\\') out += '\\';
    out += each;
  }
  return out + '\'';
}

std::string cypher_element_id(const schema::NodeType& type, const std::string& id) {
  return cypher_text(type.is_schemaless ? id : type.name + ':' + id);
}

/// The condition of Cypher under which the foreign key of the row names the node `t`.
std::string naming_condition(const schema::Reference& reference, const RowFields& node) {
  const std::vector<std::string> referred = referred_properties(reference);
  const std::vector<std::string>& columns = reference.column.key;
  std::vector<std::string> parts;
  if (referred.size() > 1 && referred.size() == columns.size()) {
    for (std::size_t i = 0; i < columns.size(); ++i) {
      parts.push_back(fmt::format("toString(t.{}) = {}", base::cypher_name(referred[i]),
                                  cypher_text(key_text_of(node.find(columns[i])))));
    }
    return fmt::to_string(fmt::join(parts, " AND "));
  }
  for (const std::string& key : possible_keys(reference, node)) {
    if (!referred.empty()) {
      parts.push_back(cypher_text(key));
      continue;
    }
    for (const std::string& id : ids_of_key(reference, key))
      parts.push_back(cypher_element_id(*reference.target->type, id));
  }
  return fmt::format(
      "{} IN [{}]",
      referred.empty() ? "elementId(t)" : "toString(t." + base::cypher_name(referred.front()) + ')',
      fmt::join(parts, ", "));
}

/// A statement that gives the row the edges of its column. A single edge keeps its properties.
std::string moving_statement(const schema::Reference& reference, const RowImage& row) {
  const RowFields node(*reference.owner->type, row);
  const auto edge = [&](char name) {
    return fmt::format("(n){}-[{}:{}]-{}(t)", reference.is_reversed ? "<" : "", name,
                       base::cypher_name(reference.name), reference.is_reversed ? "" : ">");
  };
  const std::string text =
      fmt::format("MATCH (n:{}) WHERE elementId(n) = {} OPTIONAL MATCH {}",
                  base::cypher_name(reference.owner->label),
                  cypher_element_id(*reference.owner->type, row.id), edge('e'));
  const std::size_t keys = possible_keys(reference, node).size();
  if (keys == 0) return text + " DELETE e";
  const bool is_list = keys > 1 || node.is_list(reference.column);
  return fmt::format(
      "{0} WHERE NOT ({1}) WITH n, e, properties(e) AS p DELETE e "
      "WITH n, p MATCH (t:{2}) WHERE {1} MERGE {3}{4}",
      text, naming_condition(reference, node), base::cypher_name(reference.target->label),
      edge('m'), is_list ? "" : " SET m += coalesce(p, {})");
}

}  // namespace

std::string referred_key(const schema::Reference& reference, const RowImage& node) {
  const schema::NodeKind& kind = *reference.target;
  const RowFields fields(*kind.type, node);
  if (!fields.has_label(kind.label)) return {};
  const schema::KeyColumns columns{kind.label, kind.type, referred_properties(reference)};
  if (!columns.key.empty()) return fields.key(columns);
  return node.id.substr(node.id.starts_with(kind.prefix) ? kind.prefix.size() : 0);
}

bool may_be_unplanned_list(const schema::Reference& reference, const RowFields& node) {
  if (reference.column.key.size() > 1 || reference.column.separator != 0) return false;
  const Value* const value = node.find(reference.column.key.front());
  const auto* const text = value == nullptr ? nullptr : value->as<std::string>();
  return text != nullptr && text->find_first_of(kKeyDelimiters) != std::string::npos;
}

std::vector<std::string> possible_keys(const schema::Reference& reference, const RowFields& node) {
  std::vector<std::string> keys = node.keys(reference.column);
  if (!may_be_unplanned_list(reference, node)) return keys;
  const std::string text = keys.front();
  for (const char delimiter : kKeyDelimiters) {
    if (text.find(delimiter) == std::string::npos) continue;
    for (const std::string_view part : schema::split_keys(text, delimiter)) keys.emplace_back(part);
  }
  return keys;
}

Result<std::string> id_for_edge(PatternIds& patterns, const schema::Reference& reference,
                                const std::string& owner, const std::string& target,
                                std::string_view scope, const IsIdUsed& is_used) {
  const std::vector<std::string> labels{reference.name};
  PatternIds::Properties none;
  std::string encoding = ">";
  patterns.append_row(encoding, scope, *reference.table,
                      reference.table->is_schemaless ? &labels : nullptr, none);
  if (reference.is_reversed) patterns.append_bound_node(encoding, *reference.target->type, target);
  patterns.append_bound_node(encoding, *reference.owner->type, owner);
  if (!reference.is_reversed) patterns.append_bound_node(encoding, *reference.target->type, target);
  // MERGE gives up after PatternIds::kAttempts, and a load must not.
  for (std::uint64_t attempt = 0;; ++attempt) {
    std::string id = patterns.id_of(encoding, attempt, 1).text();
    BRAID_ASSIGN(const bool is_taken, is_used(id));
    if (!is_taken) return id;
  }
}

Warning unmoved_edges_note(const schema::Reference& reference, const RowImage& first,
                           std::size_t count) {
  return base::note(
      "foreign_key",
      fmt::format("only loads make {} edges from {}.{}; to move the edge{}, run: {}",
                  reference.name, reference.owner->label, fmt::join(reference.column.key, ", "),
                  count == 1 ? "" : fmt::format(" of the first of these {} rows", count),
                  moving_statement(reference, first)));
}

}  // namespace braid::table
