// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_rows.h"

#include <algorithm>

#include "formats/input/tabular/row_ids.h"
#include "txn/load/source_readings.h"

namespace braid::write {

Status PlannedRows::follow(const schema::Schema& schema) {
  BRAID_ASSIGN(plan, schema::with_plan(schema::plan_of(schema), given));
  add_read_spellings(*this);
  has_bindings = !schema::Bindings(schema, plan).empty();
  return Unit{};
}

PlannedTable* PlannedRows::table_in(std::size_t file) {
  const auto found = tables.find(file);
  return found == tables.end() ? nullptr : &found->second;
}

bool PlannedRows::has_placeholder_ids(const PlannedTable& table) const {
  return table.options.id_column == tabular::kRowIdColumn &&
         (!given.empty() || mode != table::WriteMode::append) &&
         std::ranges::none_of(tables, [](const auto& each) {
           const InputOptions& options = each.second.options;
           return options.from_column == tabular::kRowIdColumn ||
                  options.to_column == tabular::kRowIdColumn;
         });
}

Result<bool> PlannedRows::is_first_load(const table::Image& image, TableId table) const {
  if (!is_only_branch || mode != table::WriteMode::append) return false;
  return image.never_written(table);
}

Status PlannedRows::warn(const load::Warning& warning) {
  const bool is_new = warnings
                          .insert(warning.file + '\n' + warning.column + '\n' +
                                  std::string(warning.kind.row().code))
                          .second;
  return is_new ? bad_rows.warn(warning) : Unit{};
}

table::IsIdUsed id_test(const table::Image& image, TableId table) {
  return [&image, table](const std::string& id) -> Result<bool> {
    BRAID_ASSIGN(const auto stored, image.whole().find(table, id));
    return stored.has_value();
  };
}

Result<bool> is_stored_as(const table::Image& image, const NodeKind& kind, const std::string& id) {
  BRAID_ASSIGN(const auto pointer, image.find(kind.type->id, id));
  if (!pointer || !kind.type->is_schemaless || id.starts_with(kind.prefix))
    return pointer.has_value();
  if (const auto* const row = std::get_if<table::FragmentPointer>(&pointer->place)) {
    std::vector<std::string_view> labels;
    BRAID_TRY(row->fragment->labels(row->place, labels));
    return std::ranges::count(labels, kind.label) > 0;
  }
  BRAID_ASSIGN(const table::StoredRow stored, image.read(kind.type->id, *pointer));
  return RowFields(*kind.type, stored.row).has_label(kind.label);
}

}  // namespace braid::write
