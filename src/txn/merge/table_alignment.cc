// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/table_alignment.h"

#include <algorithm>
#include <array>

#include "storage/table/row_hash.h"
#include "txn/merge/merged_catalog.h"
#include "txn/merge/schema_step.h"

namespace braid::merge {
namespace {

/// Whether the table has one id everywhere, and no side has dropped it.
bool keeps_identity(const MergedTable& table,
                    const Sides<std::optional<history::WrittenRows>>& written) {
  const Sides<schema::TypeRef>& types = table.slot().types;
  const auto has_other_id = [&](schema::TypeRef type) {
    return type && type->id != table.type()->id;
  };
  return std::ranges::none_of(types, has_other_id) &&
         std::ranges::all_of(std::array{kOurs, kTheirs}, [&](Side side) {
           if (!written[side]) return false;
           return types[side] ? !written[side]->has_replaced_values(types[kBase], types[side])
                              : !types[kBase];
         });
}

}  // namespace

MergedTables tables_of_result(const MergedSchema& merged, const MergeInputs& inputs) {
  MergedTables tables;
  for (const TypeSlot& slot : merged.slots) {
    if (!slot.merged) continue;
    const schema::TypeRef type = type_for(merged.catalog->schema(), merged.slots, slot);
    tables.try_emplace(type->id, slot, type, inputs);
  }
  return tables;
}

TableAlignments align_tables(const MergeInputs& inputs, const schema::Schema& result,
                             const MergedTables& tables,
                             const Sides<std::optional<history::WrittenRows>>& written) {
  const schema::Schema& base = inputs.of(kBase).schema();
  const std::array steps{
      SchemaStep(inputs.ours->schema(), result), SchemaStep(inputs.theirs->schema(), result),
      SchemaStep(base, inputs.ours->schema()), SchemaStep(base, inputs.theirs->schema())};
  const SchemaStep& from_ours = steps.front();
  TableAlignments out;
  for (const auto& entry : tables) {
    const TableId id = entry.first;
    TableAlignment& alignment = out[id];
    alignment.is_aligned =
        keeps_identity(entry.second, written) && !entry.second.has_foreign_vectors(kOurs) &&
        !entry.second.has_foreign_vectors(kTheirs) &&
        std::ranges::all_of(steps, [id](const SchemaStep& step) { return step.extends(id); });
    const TableStep change = from_ours.of(id);
    alignment.new_indexes = change.new_indexes;
    alignment.rechecks_endpoints = change.changes_endpoints;
    alignment.rechecks_rows = change.rechecks_rows();
    alignment.rechecks_sources = from_ours.tightens_cardinality(id);
  }
  // The tables of an edge type share a @card, so they are treated alike.
  for (const schema::EdgeType& edge : result.edge_types()) {
    if (out[edge.id].is_aligned && keeps_identity(tables.at(result.from_type(edge).id), written) &&
        keeps_identity(tables.at(result.to_type(edge).id), written))
      continue;
    for (const schema::EdgeType& sibling : result.tables_of(edge))
      out[sibling.id].is_aligned = false;
  }
  return out;
}

Result<std::uint64_t> rows_affected_by_schema(const MergeInputs& inputs,
                                              const MergedSchema& merged) {
  std::uint64_t rows = 0;
  if (merged.catalog == inputs.ours->catalog()) return rows;
  const schema::Schema& result = merged.catalog->schema();
  const SchemaStep step(inputs.ours->schema(), result);
  const auto count = [&](Side side, const MergedTable& table) -> Status {
    const schema::TypeRef type = table.slot().types[side];
    if (!type) return Unit{};
    BRAID_ASSIGN(const auto fragments,
                 inputs.of(side).commits().front()->image.fragments(type->id));
    for (const table::PinnedFragment& pinned : fragments) rows += pinned.pin->summary.rows;
    return Unit{};
  };
  const MergedTables tables = tables_of_result(merged, inputs);
  for (const auto& [id, table] : tables) {
    if (table.needs_rewrite() || step.changes_endpoints(id) || !step.new_indexes(id).empty())
      BRAID_TRY(count(kOurs, table));
    if (step.tightens_cardinality(id))
      BRAID_TRY(count(kOurs, tables.at(result.from_type(*table.type().edge()).id)));
    // A revert restores the values that a schema change has dropped, under new ids.
    const schema::TypeRef theirs = table.slot().types[kTheirs];
    const bool is_restored =
        theirs && table.takes_from_base() &&
        (theirs->id != id || table::drops_values(*theirs.record, table.type().record));
    if (table.needs_rewrite() || is_restored) BRAID_TRY(count(kTheirs, table));
  }
  return rows;
}

}  // namespace braid::merge
