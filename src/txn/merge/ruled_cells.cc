// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/ruled_cells.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/value/value_codec.h"
#include "storage/table/declared_keys.h"
#include "storage/table/schemaless_row.h"

namespace braid::merge {
namespace {

std::set<std::string> names_for_rules(schema::TypeRef type, const table::RowImage& row) {
  if (type->is_schemaless) {
    const std::vector<std::string> labels = table::labels_or_type(row);
    return {labels.begin(), labels.end()};
  }
  std::set<std::string> names{type->name};
  if (!type.is_edge) names.insert(type.node()->interfaces.begin(), type.node()->interfaces.end());
  return names;
}

}  // namespace

bool is_ruled(const domain::RuledTypes& rules, schema::TypeRef type, const table::RowImage& row) {
  return std::ranges::any_of(names_for_rules(type, row),
                             [&](const std::string& name) { return rules.contains(name); });
}

RuledDifference ruled_difference(const domain::RuledTypes& rules, schema::TypeRef type,
                                 const table::RowImage& one, const table::RowImage& other) {
  const std::set<std::string> own = names_for_rules(type, one);
  const std::set<std::string> others = names_for_rules(type, other);
  const auto differs = [&](const std::string& label) {
    return own.contains(label) != others.contains(label);
  };
  RuledDifference found = RuledDifference::kNone;
  for (const auto& [name, reads] : rules) {
    if (differs(name)) return RuledDifference::kPresence;
    if (!own.contains(name)) continue;
    if (reads.has_all_labels ? own != others : std::ranges::any_of(reads.labels, differs))
      return RuledDifference::kPresence;
    for (const std::string& property : reads.properties) {
      const Value& left = table::property_named(*type.record, one, property);
      const Value& right = table::property_named(*type.record, other, property);
      if (left.is_null() != right.is_null()) return RuledDifference::kPresence;
      if (!columnar::same_value(left, right)) found = RuledDifference::kValues;
    }
  }
  return found;
}

}  // namespace braid::merge
