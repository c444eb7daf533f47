// SPDX-License-Identifier: Apache-2.0
#include "query/plan/names.h"

#include <algorithm>

#include "base/util/ascii.h"

namespace braid::algebra {

std::string loose_name(std::string_view name) {
  std::string out = base::lower_case(name);
  std::erase(out, '_');
  return out;
}

bool has_label(const schema::NodeType& type, std::string_view label) {
  return type.name == label || std::ranges::find(type.interfaces, label) != type.interfaces.end();
}

std::vector<const schema::EdgeType*> edge_tables(const schema::Schema& schema,
                                                 std::string_view type) {
  std::vector<const schema::EdgeType*> out;
  for (const schema::EdgeType& table : schema.edge_types()) {
    if (declared_name(table) == type) out.push_back(&table);
  }
  if (!out.empty()) return out;
  const std::string loose = loose_name(type);
  for (const schema::EdgeType& table : schema.edge_types()) {
    if (loose_name(declared_name(table)) != loose) continue;
    if (!out.empty() && declared_name(*out.front()) != declared_name(table)) return {};
    out.push_back(&table);
  }
  return out;
}

std::string_view declared_name(const schema::EdgeType& table) { return table.name; }

}  // namespace braid::algebra
