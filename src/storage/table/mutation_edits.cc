// SPDX-License-Identifier: Apache-2.0
// MutationBuilder: updates of single values, and other rows that need no lookup by id.
#include <algorithm>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/util/text_order.h"
#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/schema/bindings.h"
#include "storage/schema/schemaless.h"
#include "storage/table/effects.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "storage/table/mutation_builder.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

Error no_row_to_update(const schema::RecordType& type, std::string_view id) {
  return row_error(ErrorCode::not_found, "there is no " + cited_row(type, id), type, kNoOrdinal,
                   id);
}

/// `members` ascend by name, as do those of the object.
void set_members(Value::Object& object, std::span<std::pair<std::string_view, Value>> members) {
  Value::Object out;
  out.names.reserve(object.names.size() + members.size());
  out.values.reserve(out.names.capacity());
  std::size_t at = 0;
  const auto keep_next = [&] {
    out.names.push_back(std::move(object.names[at]));
    out.values.push_back(std::move(object.values[at++]));
  };
  for (auto& [name, value] : members) {
    while (at < object.names.size() && object.names[at] < name) keep_next();
    if (at < object.names.size() && object.names[at] == name) ++at;
    if (value.is_null()) continue;
    out.names.emplace_back(name);
    out.values.push_back(std::move(value));
  }
  while (at < object.names.size()) keep_next();
  object = std::move(out);
}

/// Notes the cells that change if a column gets this value.
void note_change(const schema::RecordType& type, const RowImage& row, std::size_t column,
                 const Value& value, RowNote& note) {
  if (!type.is_schemaless)
    return note.use.add_cell(property_cell(type.properties[column].name), RowUse::kChanged);
  RowImage before{{}, {}, {}, {Value::List(), Value::Object()}};
  RowImage after = before;
  before.values[column] = row.values[column];
  after.values[column] = value;
  note.add_changes(type, before, after);
}

RowNote note_of_edit(const schema::RecordType& type, const MutationBuilder::Edit& changes) {
  RowNote note;
  if (type.is_schemaless) {
    for (const auto& [name, value] : changes.members) note.assign(name);
  } else {
    for (const auto& [index, value] : changes.assigned) note.assign(type.properties[index].name);
  }
  return note;
}

}  // namespace

void MutationBuilder::note_assigned(Table& table, Row row,
                                    const std::vector<std::pair<std::size_t, Value>>& assigned,
                                    const std::vector<std::string>* named) {
  const schema::RecordType& type = *table.type;
  if (row.before.stamp == Position{}) return;
  RowNote& note = table.notes[row.position];
  if (named != nullptr) {
    for (const std::string& name : *named) note.assign(name);
    return;
  }
  for (const auto& [index, value] : assigned) {
    if (!type.is_schemaless) {
      note.assign(type.properties[index].name);
    } else if (const auto* const properties = value.as<Value::Object>()) {
      note.assign_all(type, *row.now);
      for (const std::string& name : properties->names) note.assign(name);
    }
  }
}

Status MutationBuilder::check_update(const schema::RecordType& type, const RowImage& row,
                                     std::size_t index, const Value& value) {
  BRAID_ASSERT(index < type.properties.size());
  BRAID_TRY(check_assigned(type, index, value));
  if (!type.is_key_member(index) || columnar::same_value(row.values[index], value)) return Unit{};
  return row_error(ErrorCode::constraint_violation,
                   fmt::format("{} of {} \"{}\" is part of its key and cannot change",
                               type.properties[index].name, type.name, row.id),
                   type, kNoOrdinal, row.id)
      .with("constraint", "key")
      .with("field", type.properties[index].name);
}

Status MutationBuilder::update(TableId table_id, std::string_view id,
                               const std::vector<std::pair<std::size_t, Value>>& assigned,
                               const std::vector<std::string>* named, Reading reading) {
  Table& table = table_of(table_id);
  const schema::RecordType& type = *table.type;
  read_key(table_id, id);
  BRAID_ASSIGN(const Row row, row_of(table, id, reading));
  if (!row.now) return no_row_to_update(type, id);
  note_assigned(table, row, assigned, named);
  std::vector<std::pair<std::size_t, Value>> with_vectors;
  if (const schema::NodeType* const node = embedding_type(table_id)) {
    with_vectors = assigned;
    BRAID_TRY(assign_vectors(
        {.type = *node, .before = &*row.now, .assigned = with_vectors, .named = named}));
  }
  for (const auto& [index, value] : with_vectors.empty() ? assigned : with_vectors) {
    BRAID_TRY(check_update(type, *row.now, index, value));
    row.now->values[index] = value.is_null() ? type.properties[index].default_value : value;
  }
  return Unit{};
}

Result<bool> MutationBuilder::edit_values(const Table& table, RowImage& row, Edit& changes,
                                          RowNote& note) {
  const schema::RecordType& type = *table.type;
  if (const schema::NodeType* const node = embedding_type(type.id)) {
    BRAID_TRY(assign_vectors({.type = *node,
                              .before = &row,
                              .assigned = changes.assigned,
                              .members = &changes.members}));
  }
  bool is_changed = false;
  for (auto& [index, value] : changes.assigned) {
    BRAID_TRY(check_update(type, row, index, value));
    if (value.is_null()) value = type.properties[index].default_value;
    if (columnar::same_value(row.values[index], value)) continue;
    if (columnar::is_reference(row.values[index])) {
      BRAID_ASSIGN(row.values[index], load_value(row.values[index]));  // the hash loses it
    }
    note_change(type, row, index, value, note);
    hash_.note_edit(type, table.is_edge, row, index, false);
    row.values[index] = std::move(value);
    hash_.note_edit(type, table.is_edge, row, index, true);
    is_changed = true;
  }
  return is_changed;
}

Result<bool> MutationBuilder::edit_members(const Table& table, RowImage& row, Edit& changes) {
  constexpr std::size_t kColumn = schema::kPropertiesProperty;
  std::erase_if(changes.members, [&](const auto& member) {
    const Value* const stored = columnar::find_member(schemaless_properties(row), member.first);
    return stored == nullptr ? member.second.is_null()
                             : columnar::same_value(*stored, member.second);
  });
  if (changes.members.empty()) return false;
  hash_.note_edit(*table.type, table.is_edge, row, kColumn, false);
  auto* const properties = const_cast<Value::Object*>(row.values[kColumn].as<Value::Object>());
  if (properties == nullptr) return Error(ErrorCode::corrupt, "a row has no object of properties");
  set_members(*properties, changes.members);
  BRAID_TRY(check_assigned(*table.type, kColumn, row.values[kColumn]));
  hash_.note_edit(*table.type, table.is_edge, row, kColumn, true);
  return true;
}

Result<std::uint64_t> MutationBuilder::edit(TableId table_id, std::string_view id, Edit& changes) {
  BRAID_TRY(step());
  Table& table = table_of(table_id);
  read_key(table_id, id);
  std::optional<StoredRow>& stored = changes.stored;
  if (!stored) {
    BRAID_ASSIGN(stored, stored_row(table, id, Reading::kReferences));
  }
  if (!stored || known(table, id)) return no_row_to_update(*table.type, id);
  RowImage& row = stored->row;
  BRAID_TRY(load_checked_values(image_.schema(), *table.type, row));
  const std::string tuples = all_unique_tuples(*table.type, row);
  RowNote note = note_of_edit(*table.type, changes);
  BRAID_ASSIGN(const bool has_new_values, edit_values(table, row, changes, note));
  BRAID_ASSIGN(const bool has_new_members, edit_members(table, row, changes));
  const bool is_changed = has_new_values || has_new_members;
  for (const auto& [name, value] : changes.members)
    note.use.add_cell(property_cell(name), RowUse::kChanged);
  marker_.add_row(*table.type, std::move(note), row, stored->stamp);
  std::uint64_t bytes = 0;
  if (!is_changed) return bytes;
  if (tuples != all_unique_tuples(*table.type, row)) table.changes_tuples = true;
  for (const Value& value : row.values) bytes += base::memory_of(value);
  const auto is_bound = [&](const auto& assigned) {
    return table.type->is_schemaless ||
           plan_->has_property(table.type->properties[assigned.first].name);
  };
  const auto is_bound_member = [&](const auto& member) {
    return plan_->has_property(member.first);
  };
  if (plan_ != nullptr && !table.is_edge &&
      (std::ranges::any_of(changes.assigned, is_bound) ||
       std::ranges::any_of(changes.members, is_bound_member)))
    table.bound_edits.push_back(table.edited.size());
  table.edited.push_back({ChangeKind::update, stored->stamp, std::move(row)});
  table.edited_ordinals.push_back(kNoOrdinal);
  if (!table.type->is_schemaless) return bytes;
  // edit_members() has left only the members that differ. Other values may be whole columns.
  const bool sets_document = std::ranges::count(changes.assigned, schema::kPropertiesProperty,
                                                &std::pair<std::size_t, Value>::first) > 0;
  const auto keeps = [&](std::string_view name) {
    return !sets_document &&
           !std::ranges::binary_search(changes.members, name, {},
                                       &std::pair<std::string_view, Value>::first);
  };
  note_kept_keys(!has_new_values, std::cref(keeps), table.edited.back());
  return bytes;
}

// A statement draws its ids in sequence, so they are all new if the first one is.
Status MutationBuilder::add_fresh(Table& table, const RowWrite& write, RowImage made) {
  BRAID_TRY(step());
  if (!std::exchange(table.has_fresh_rows, true)) {
    BRAID_ASSIGN(const auto stored, stored_row(table, made.id, Reading::kReferences));
    if (stored) return exists_already(write, made.id);
    table.edited.reserve(table.edited.capacity() + table.expected_rows);
  }
  BRAID_TRY(load_hashed_values(*table.type, nullptr, &made));
  hash_.replace(*table.type, table.is_edge, nullptr, &made);
  table.edited.push_back({ChangeKind::insert, Position{}, std::move(made)});
  table.edited_ordinals.push_back(write.ordinal);
  (table.is_edge ? counts_.edges_inserted : counts_.nodes_inserted) += 1;
  return validate_row({*table.type, table.edited.back(), write.ordinal}, poll_);
}

Status MutationBuilder::settle_edited(Table& table, PendingRows::Table& out) {
  if (table.edited.empty()) return Unit{};
  std::vector<RowChange> all = std::move(table.edited);
  for (const RowChange& change : all) {
    if (change.kind != ChangeKind::update) continue;
    BRAID_TRY(step());
    BRAID_TRY(validate_row({*table.type, change, kNoOrdinal}, poll_));
    (table.is_edge ? counts_.edges_updated : counts_.nodes_updated) += 1;
  }
  out.ordinals.insert(out.ordinals.begin(), table.edited_ordinals.begin(),
                      table.edited_ordinals.end());
  std::ranges::move(out.changes, std::back_inserter(all));
  const auto id_of_change = [](const RowChange& change) -> std::string_view {
    return change.row.id;
  };
  if (std::ranges::is_sorted(all, {}, id_of_change)) {
    out.changes = std::move(all);
    return Unit{};
  }
  const std::vector<std::size_t> ordinals = std::exchange(out.ordinals, {});
  out.changes.clear();
  out.changes.reserve(all.size());
  const auto id_at = [&](std::size_t at) { return id_of_change(all[at]); };
  for (const std::size_t at : base::order_of_texts(all.size(), id_at)) {
    out.changes.push_back(std::move(all[at]));
    out.ordinals.push_back(ordinals[at]);
  }
  return Unit{};
}

}  // namespace braid::table
