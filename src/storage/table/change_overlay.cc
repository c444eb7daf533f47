// SPDX-License-Identifier: Apache-2.0
// Lays the row of a load over the stored one (change_builder.h).
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/document.h"
#include "base/value/restored_type.h"
#include "storage/schema/schemaless.h"
#include "storage/table/change_builder.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "storage/table/row_errors.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

// A merge changes values, and keeps their types.
Status keep_stored_types(const RowWrite& write, const RowImage& stored, RowImage& row) {
  const Value::Object& given = schemaless_properties(row);
  std::optional<Value::Object> kept;
  for (std::size_t i = 0; i < given.names.size(); ++i) {
    const Value& value = given.values[i];
    const Value* const model = columnar::find_member(schemaless_properties(stored), given.names[i]);
    if (model == nullptr || value == *model) continue;
    Result<Value> restored = columnar::restore_type(value, *model, {columnar::Notation::kLoad});
    if (!restored) {
      return row_error(
                 ErrorCode::type_error,
                 fmt::format("the property {}: {}", given.names[i], restored.error().message()),
                 *write.type, write.ordinal, stored.id)
          .with("field", given.names[i])
          .with("remedy", "correct the value, or change its type with <mode replace>"_refs);
    }
    if (*restored == value) continue;
    if (!kept) kept = given;
    kept->values[i] = *std::move(restored);
  }
  if (kept) row.values[schema::kPropertiesProperty] = *std::move(kept);
  return Unit{};
}

}  // namespace

Result<bool> lay_over(const RowWrite& write, WriteMode mode, StoredRow& stored, RowChange& change) {
  if (mode != WriteMode::replace &&
      (stored.row.src != change.row.src || stored.row.dst != change.row.dst)) {
    return other_ends(write, stored.row);
  }
  change.kind = ChangeKind::update;
  change.previous = stored.stamp;
  BRAID_TRY(share_equal_values(*write.type, stored.row, change.row));
  if (write.type->is_schemaless) {
    if (write.is_edge && labels_or_type(change.row) != labels_or_type(stored.row)) {
      return row_error(ErrorCode::key_conflict,
                       fmt::format("the edge \"{}\" already has the type {}", stored.row.id,
                                   shown_type_name(*write.type, stored.row)),
                       *write.type, write.ordinal, stored.row.id)
          .with("remedy", "give the new edge another id");
    }
    if (mode == WriteMode::merge) BRAID_TRY(keep_stored_types(write, stored.row, change.row));
    complete_schemaless_row(change.row, mode == WriteMode::merge ? &stored.row : nullptr);
    note_kept_keys(stored.row, change);
  } else if (mode == WriteMode::merge) {
    RowImage merged = stored.row;
    for (const auto& [index, value] : write.assigned) {
      merged.values[index] = change.row.values[index];
    }
    change.row = std::move(merged);
  }
  if (change.row == stored.row) return false;
  BRAID_TRY(load_hashed_values(*write.type, &stored.row, &change.row));
  return true;
}

}  // namespace braid::table
