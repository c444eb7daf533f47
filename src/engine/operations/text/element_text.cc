// SPDX-License-Identifier: Apache-2.0
// Nodes, relationships and paths in the notation of Cypher patterns.
#include <algorithm>
#include <string_view>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "braid/elements.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/vectors.h"

namespace braid::ops {
namespace {

void append_cypher_name(std::string& out, std::string_view name) {
  const auto is_plain = [](char c) { return base::is_word_byte(c) || !base::is_ascii_byte(c); };
  if (!name.empty() && std::all_of(name.begin(), name.end(), is_plain)) {
    out += name;
  } else {
    out += base::in_backticks(name);
  }
}

void append_element_body(std::string& out, const std::vector<std::string>& labels,
                         const PropertyMap& properties, Vectors shown) {
  for (const std::string& label : labels) {
    out += ':';
    append_cypher_name(out, label);
  }
  const char* separator = labels.empty() ? "{" : " {";
  for (const auto& [name, value] : properties) {
    out += std::exchange(separator, ", ");
    append_cypher_name(out, name);
    out += ": ";
    append_shown_json(out, value, shown);
  }
  if (!properties.empty()) out += '}';
}

void append_element(std::string& out, const NodeValue& node, Vectors shown) {
  out += '(';
  append_element_body(out, node.labels, node.properties, shown);
  out += ')';
}

void append_element(std::string& out, const EdgeValue& edge, Vectors shown) {
  out += '[';
  append_element_body(out, {edge.type}, edge.properties, shown);
  out += ']';
}

void append_element(std::string& out, const PathValue& path, Vectors shown) {
  append_element(out, path.nodes[0], shown);
  for (std::size_t i = 0; i < path.edges.size(); ++i) {
    const NodeValue& before = path.nodes[i];
    const NodeValue& after = path.nodes[i + 1];
    // Nodes of different types can share an id. The value then does not tell the direction.
    const bool is_known = before.id != after.id || before.labels == after.labels;
    const bool is_forward = path.edges[i].from == before.id;
    out += is_forward ? "-" : "<-";
    append_element(out, path.edges[i], shown);
    out += is_forward && is_known ? "->" : "-";
    append_element(out, after, shown);
  }
}

}  // namespace

void append_readable(std::string& out, const Value& value) {
  append_readable(out, value, Vectors::kWhole);
}

void append_readable(std::string& out, const Value& value, Vectors shown) {
  if ((!value.is<Value::List>() && !value.is<Value::Object>()) || vector_size(value) != 0)
    return append_shown_json(out, value, shown);
  if (const auto node = as_node(value)) return append_element(out, *node, shown);
  if (const auto edge = as_edge(value)) return append_element(out, *edge, shown);
  if (const auto path = as_path(value)) return append_element(out, *path, shown);
  append_parts(out, value, shown, append_readable);
}

}  // namespace braid::ops
