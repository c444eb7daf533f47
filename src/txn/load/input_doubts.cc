// SPDX-License-Identifier: Apache-2.0
#include "txn/load/input_doubts.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "formats/input/tabular/mapping/header.h"

namespace braid::write {

void InputDoubts::add_file(std::uint64_t id) {
  Input& input = inputs_[id];
  if (!input.keyless_file && load_.places[files_.size()].has_no_key)
    input.keyless_file = files_.size();
  input.unread += load_.bad_rows.skipped_in(files_.size());
  input.files.push_back(files_.size());
  files_.push_back({id});
}

void InputDoubts::add_lost(std::uint64_t id, const schema::RecordType& type,
                           const table::RowImage& row) {
  Input& input = inputs_[id];
  const std::string label(RowFields(type, row).label());
  LostRows& lost = input.lost[{type.id, label}];
  if (lost.ids.empty()) {
    lost = {input.files, &type, label, {}, keeps_rows(id)};
    std::erase_if(lost.files, [&](std::size_t file) { return !load_.places[file].has_no_key; });
  }
  lost.ids.push_back(row.id);
}

bool InputDoubts::keeps_rows(std::uint64_t id) const {
  const auto found = inputs_.find(id);
  return found != inputs_.end() && found->second.unread + found->second.unidentified > 0 &&
         found->second.keyless_doubts.empty();
}

Result<std::vector<const LostRows*>> InputDoubts::judge_lost(const table::Image& source,
                                                             const table::Image& target,
                                                             const RowTest& is_new) {
  std::vector<const LostRows*> deleted;
  for (auto& [id, input] : inputs_) {
    for (const auto& entry : input.lost) {
      BRAID_ASSIGN(auto doubt, keyless_doubt(load_, source, target, entry.second, is_new));
      if (!doubt) continue;
      input.keyless_doubts.push_back(*std::move(doubt));
      if (entry.second.are_kept) deleted.push_back(&entry.second);
    }
  }
  return deleted;
}

RowCounts InputDoubts::counts_of(std::uint64_t id) {
  const Input& input = inputs_[id];
  RowCounts counts = input.versions.counts();
  counts.added -= std::min(counts.added, input.unapplied);
  if (keeps_rows(id)) counts.removed = 0;
  counts.unreadable = input.unread + input.unidentified;
  counts.bad = input.unidentified;
  for (const std::size_t file : input.files) counts.bad += load_.bad_rows.skipped_in(file);
  return counts;
}

Status InputDoubts::report_kept() const {
  for (const auto& [id, input] : inputs_) {
    if (!keeps_rows(id) || input.versions.counts().stored == 0) continue;
    BRAID_TRY(load_.bad_rows.warn(
        {"rejected_rows",
         fmt::format("{} of the rows cannot be identified, so this version deletes no row; it "
                     "lacks {} of the stored ones",
                     input.unread + input.unidentified, input.versions.counts().removed),
         load_.rows.files()[input.files.front()]}));
  }
  return Unit{};
}

bool InputDoubts::is_terminated(std::uint64_t id) {
  return std::ranges::all_of(inputs_[id].files, [&](std::size_t file) {
    return load_.places[file].is_terminated.value_or(false);
  });
}

void InputDoubts::add_columns(std::size_t file, const table::RowWrite& row) {
  add_column_names(salt_, row, files_[file].loaded_columns);
  add_column_names(salt_, row, inputs_[files_[file].id].loaded_columns);
}

void InputDoubts::add_dropped(std::size_t file, const SuppliedValues& values,
                              const SupplierIds& before, const schema::RecordType& type,
                              const table::RowImage& row) {
  if (values.dropped().empty()) return;
  File& own = files_[file];
  for (const std::string_view name : values.dropped()) {
    const auto has_column = [&](std::uint64_t other) {
      return std::ranges::count(
                 other == own.id ? own.loaded_columns : inputs_[other].loaded_columns, name,
                 &ColumnNames::value_type::second) > 0;
    };
    if (std::ranges::none_of(before, has_column)) own.dropped.emplace(name);
  }
  write::add_columns(salt_, type, row, own.stored_columns);
}

bool InputDoubts::needs_recount() const {
  return std::ranges::any_of(inputs_,
                             [](const auto& each) { return each.second.versions.needs_recount(); });
}

void InputDoubts::list(std::uint64_t id, const Supplier& earlier, const schema::Schema& old_types,
                       const schema::Schema& new_types, std::vector<Doubt>& doubts) {
  const Input& input = inputs_[id];
  const std::string name = input.files.size() == 1 && earlier.columns.size() <= 1
                               ? load_.rows.files()[input.files.front()]
                               : name_of(id, earlier);
  std::vector<Doubt> own = input.keyless_doubts;
  if (earlier.source.is_incomplete) {
    own.push_back({"its last version cannot be restored",
                   ", so rows that it has lost would stay, and deleted rows would return "
                   "(<previous> supplies that version)"_refs});
  }
  VersionDoubts::Versions versions{earlier.source.allows_loss, true, false, old_types, new_types};
  for (const std::size_t file : input.files) {
    if (earlier.is_terminated && !load_.places[file].is_terminated.value_or(true))
      versions.has_lost_line_break = true;
    const PlannedTable* const table = load_.table_in(file);
    if (table == nullptr || (new_types.is_schemaless() && !table->has_one_label))
      versions.has_tables = false;
    if (table == nullptr) continue;
    for (const auto& [column, target] : table->options.rename) {
      const tabular::HeaderField field = tabular::parse_header_field(target);
      if (!field.declared.empty())
        versions.retyped.insert(field.name.empty() ? column : field.name);
    }
  }
  std::ranges::move(input.versions.doubts(versions, counts_of(id)), std::back_inserter(own));
  for (Doubt& doubt : own)
    doubts.push_back({std::move(doubt.text), std::move(doubt.advice), id, name});
  for (const std::size_t file : input.files) list_dropped(file, earlier, doubts);
}

void InputDoubts::list_dropped(std::size_t file, const Supplier& earlier,
                               std::vector<Doubt>& doubts) {
  ColumnNames added = files_[file].loaded_columns;
  for (const std::uint64_t column : files_[file].stored_columns) added.erase(column);
  for (const auto& kind : earlier.columns) {
    for (const std::uint64_t column : kind.second) added.erase(column);
  }
  const PlannedTable* const table = load_.table_in(file);
  for (const std::string& column : files_[file].dropped) {
    doubts.push_back(
        {fmt::format("the column \"{}\" is missing or empty", column),
         table == nullptr ? "" : rename_advice(column, added, table->options, files_.size() > 1),
         files_[file].id, load_.rows.files()[file]});
  }
}

}  // namespace braid::write
