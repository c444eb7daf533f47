// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/schema_step.h"

#include <algorithm>

#include "txn/merge/draft.h"

namespace braid::merge {

SchemaStep::SchemaStep(const schema::Schema& before, const schema::Schema& after)
    : before_(before), after_(after) {
  if (&before != &after) changes_ = schema::list_changes(before, after);
}

TableStep SchemaStep::of(TableId table) const {
  const schema::RecordType* const was = table::type_of(before_, table);
  const schema::RecordType* const is = table::type_of(after_, table);
  const bool is_edge = after_.edge_type(table) != nullptr;
  if (was == nullptr) return {{is, is_edge}};
  const auto tightens = [&](const SchemaChange& change) {
    return change.kind == SchemaChange::Kind::kTighten && change.type == is->name &&
           change.is_edge == is_edge && !change.property.empty();
  };
  const bool is_tightened =
      is != nullptr && (has_new_required(*was, *is) || std::ranges::any_of(changes_, tightens));
  return {{is, is_edge},
          is_tightened,
          changes_endpoints(table),
          table::drops_values(*was, is),
          new_indexes(table)};
}

bool SchemaStep::changes_endpoints(TableId table) const {
  const schema::EdgeType* const was = before_.edge_type(table);
  const schema::EdgeType* const is = after_.edge_type(table);
  return was != nullptr && is != nullptr &&
         (before_.from_type(*was).id != after_.from_type(*is).id ||
          before_.to_type(*was).id != after_.to_type(*is).id);
}

std::vector<std::uint32_t> SchemaStep::new_indexes(TableId table) const {
  const schema::RecordType* const was = table::type_of(before_, table);
  const schema::RecordType* const is = table::type_of(after_, table);
  std::vector<std::uint32_t> constraints;
  if (was == nullptr || is == nullptr || was == is) return constraints;
  std::size_t unchanged = 0;
  if (before_.shares_types_with(after_)) {
    const auto difference = was->uniques.difference_to(is->uniques);
    unchanged = difference.erased.empty() ? difference.kept : difference.erased.front();
  }
  for (auto i = static_cast<std::uint32_t>(unchanged); i < is->uniques.size(); ++i) {
    if (!keeps_unique_index(*was, *is, i)) constraints.push_back(i);
  }
  return constraints;
}

bool SchemaStep::tightens_cardinality(TableId table) const {
  const schema::EdgeType* const was = before_.edge_type(table);
  const schema::EdgeType* const is = after_.edge_type(table);
  if (is == nullptr || table::type_of(before_, after_.from_type(*is).id) == nullptr) return false;
  const schema::Cardinality& allowed = is->cardinality;
  if (was == nullptr) return allowed.min > 0;
  const schema::Cardinality held =
      changes_endpoints(table) ? schema::Cardinality{} : was->cardinality;
  if (allowed.min > held.min || (allowed.max && (!held.max || allowed.max < held.max))) return true;
  return allowed.min > 0 &&
         std::ranges::any_of(before_.tables_of(*was), [&](const schema::EdgeType& other) {
           const schema::EdgeType* const kept = after_.edge_type(other.id);
           return kept == nullptr || kept->first_table != is->first_table;
         });
}

bool SchemaStep::extends(TableId table) const {
  if (tightens_cardinality(table)) return false;
  const schema::RecordType* const was = table::type_of(before_, table);
  const schema::RecordType* const is = table::type_of(after_, table);
  if (was == nullptr) return true;
  if (is == nullptr || was->uniques.size() != is->uniques.size()) return false;
  const schema::EdgeType* const edge = after_.edge_type(table);
  if (edge != nullptr && edge->cardinality.limits() &&
      edge->table_count != before_.edge_type(table)->table_count)
    return false;
  return !of(table).needs_scan();
}

}  // namespace braid::merge
