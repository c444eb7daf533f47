// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_marker.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

constexpr std::size_t kNotedItemBytes = 4;

void insert_noted_item(std::string& items, std::string_view item) {
  std::size_t low = 0;
  for (std::size_t high = items.size() / kNotedItemBytes; low < high;) {
    const std::size_t middle = (low + high) / 2;
    const int order = items.compare(middle * kNotedItemBytes, kNotedItemBytes, item);
    if (order == 0) return;
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  items.insert(low * kNotedItemBytes, item);
}

}  // namespace

void RowNote::assign(std::string_view property) {
  insert_noted_item(assigned, confirmed_item(property));
}

void RowNote::assign_all(const schema::RecordType& type, const RowImage& row) {
  if (type.is_schemaless) {
    for (const std::string& name : schemaless_properties(row).names) assign(name);
    return;
  }
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    if (!row.values[i].is_null()) assign(type.properties[i].name);
  }
}

void RowNote::add(const RowNote& other) {
  is_recreated = is_recreated || other.is_recreated;
  for (std::size_t at = 0; at < other.assigned.size(); at += kNotedItemBytes)
    insert_noted_item(assigned, std::string_view(other.assigned).substr(at, kNotedItemBytes));
}

std::string RowNote::confirmed(const schema::RecordType& type) const {
  std::string items;
  if (assigned.size() < 2 * kNotedItemBytes) return items;
  std::string key;
  for (const schema::Member& member : type.key) {
    if (member.kind == schema::Member::Kind::property)
      key += confirmed_item(type.properties[member.property].name);
  }
  for (std::size_t at = 0; at < assigned.size(); at += kNotedItemBytes) {
    const std::string_view item = std::string_view(assigned).substr(at, kNotedItemBytes);
    if (!has_item(key, item)) items += item;
  }
  if (items.size() < 2 * kNotedItemBytes) items.clear();
  return items;
}

void RowMarker::add_row(const schema::RecordType& type, RowNote note, const RowImage& after,
                        bool is_changed) {
  if (keeps_notes()) {
    notes_.rows.emplace_back(NotedRow{type.id, after.id}, std::move(note));
    return;
  }
  if (note.is_recreated) {
    marks_.push_back(
        {MarkKind::kDeleted, type.id, row_mark_hash(salt_, after.id), {}, {}, after.id});
    if (image_->notes_assignments(type)) note.assign_all(type, after);
  }
  if (!is_changed) return;
  if (std::string items = note.confirmed(type); !items.empty()) {
    marks_.push_back(
        {MarkKind::kConfirmed, type.id, row_mark_hash(salt_, after.id), {}, std::move(items)});
  }
}

void RowMarker::add_absorption(Absorption absorption) {
  // An edge that moves is absorbed by a new one with its id.
  if (absorption.survivor != absorption.absorbed)
    notes_.absorptions.push_back(std::move(absorption));
}

void RowMarker::add_rows(RowMarker&& other) {
  std::ranges::move(other.marks_, std::back_inserter(marks_));
  std::ranges::move(other.notes_.rows, std::back_inserter(notes_.rows));
}

// A new row that has absorbed a stored one passes that on to the row that absorbs it.
Status RowMarker::mark_survivors() {
  if (notes_.absorptions.empty()) return Unit{};
  const Image& stored = image_->whole();
  std::set<NotedRow> survivors;
  for (const auto& [survivor, absorbed] : notes_.absorptions) {
    BRAID_ASSIGN(const auto found, stored.find(absorbed.table, absorbed.id));
    if (survivors.erase(absorbed) > 0 || found) survivors.insert(survivor);
  }
  for (const auto& [table, id] : survivors) {
    BRAID_ASSIGN(const auto found, stored.find(table, id));
    if (found) marks_.push_back({MarkKind::kAbsorbed, table, row_mark_hash(salt_, id), {}, {}, id});
  }
  return Unit{};
}

Status RowMarker::finish(std::vector<Mark>& marks, WriteNotes& notes) && {
  if (keeps_notes()) {
    notes = std::move(notes_);
    return Unit{};
  }
  BRAID_TRY(mark_survivors());
  MarkCollector collector;
  for (Mark& mark : marks_) collector.add(std::move(mark));
  marks = std::move(collector).take();
  return Unit{};
}

}  // namespace braid::table
