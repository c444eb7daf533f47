// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/vector_cells.h"

#include <algorithm>
#include <utility>

#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"

namespace braid::merge {

std::vector<Cell> typed_cells(schema::TypeRef type) {
  using enum schema::Member::Kind;
  std::vector<Cell> cells;
  if (type.is_edge) cells.push_back({{source}, {target}});
  for (std::size_t i = 0; i < type->properties.size(); ++i) {
    if (!type.is_edge && type.node()->embed_of(i) != nullptr) continue;
    Cell& cell = cells.emplace_back(Cell{{property, i}});
    if (type.is_edge || type->is_schemaless) continue;
    for (const schema::Embed& embed : type.node()->embeds) {
      if (embed.source == i) cell.push_back(embed.vector());
    }
  }
  return cells;
}

bool merge_text_cell(const Cell& cell, const std::optional<table::RowImage>& base,
                     const table::RowImage& ours, const table::RowImage& theirs, Yielding yielding,
                     table::RowImage& merged) {
  const Cell text{cell.front()};
  const Cell vectors(cell.begin() + 1, cell.end());
  const auto is_in_base = [&](const schema::Member& vector) {
    return base && !base->values[vector.property].is_null();
  };
  if (!same_cell(ours, theirs, text)) {
    const bool is_ours_newer = keeps_cell(theirs, base, text);
    const table::RowImage& older = is_ours_newer ? theirs : ours;
    const auto yields = [&](const schema::Member& vector) {
      return yielding == Yielding::kAllVectors || !is_in_base(vector) ||
             keeps_cell(older, base, {vector});
    };
    if (!keeps_cell(older, base, text) || !std::ranges::all_of(vectors, yields)) return false;
    copy_cell(is_ours_newer ? ours : theirs, merged, cell);
    return true;
  }
  std::vector<Value> chosen;
  for (const schema::Member& vector : vectors) {
    // A provider need not answer twice with the same numbers, so either first vector will do.
    bool takes_theirs = ours.values[vector.property].is_null();
    if (is_in_base(vector) && keeps_cell(ours, base, text)) {
      takes_theirs = keeps_cell(ours, base, {vector});
      if (!takes_theirs && !keeps_cell(theirs, base, {vector}) &&
          !same_cell(ours, theirs, {vector}))
        return false;
    }
    chosen.push_back((takes_theirs ? theirs : ours).values[vector.property]);
  }
  for (std::size_t i = 0; i < vectors.size(); ++i)
    merged.values[vectors[i].property] = std::move(chosen[i]);
  return true;
}

bool has_only_new_vectors(schema::TypeRef type, const std::optional<table::RowImage>& base,
                          const table::RowImage& row, Yielding yielding) {
  if (!base || !type || type.is_edge || type.node()->embeds.empty()) return false;
  table::RowImage rest = row;
  for (const schema::Embed* const embed : table::embeds_of(*type.node(), row)) {
    const Value& earlier = table::value_of_member(base->values, embed->vector());
    if (earlier.is_null() || yielding == Yielding::kAllVectors)
      table::assign_member(rest.values, embed->vector(), earlier);
  }
  return rest == *base;
}

}  // namespace braid::merge
