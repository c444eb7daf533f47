// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_marker.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/value/document.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"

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

/// Empty for null.
std::string time_key_of(const schema::RecordType& type, const RowImage& row,
                        std::string_view property) {
  const Value* value = nullptr;
  if (type.is_schemaless) {
    value = columnar::find_member(schemaless_properties(row), property);
  } else if (const auto index = type.property_index(property)) {
    value = &row.values[*index];
  }
  std::string key;
  if (value != nullptr && !value->is_null()) append_sort_key(key, *value);
  return key;
}

bool any_rule_covers(const std::vector<const schema::NamedDeclaration*>& rules,
                     const schema::RecordType& type, const RowImage& row) {
  return std::ranges::any_of(rules, [&](const schema::NamedDeclaration* rule) {
    return !type.is_schemaless || rule->labels.empty() || has_label_or_type(row, rule->labels);
  });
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

const RowMarker::Rules& RowMarker::rules_of(const schema::RecordType& type) {
  const auto [entry, is_new] = rules_.try_emplace(type.id);
  Rules& rules = entry->second;
  if (!is_new) return rules;
  for (const auto& each : type.named) {
    if (each->kind != schema::NamedDeclaration::Kind::merge) continue;
    const std::string& property = each->properties.front();
    rules.by_item[confirmed_item(property)].push_back(each.get());
    if (each->is_greatest_rule()) rules.greatest[property].push_back(each.get());
  }
  for (const schema::Member& member : type.key) {
    if (member.kind == schema::Member::Kind::property)
      rules.key += confirmed_item(type.properties[member.property].name);
  }
  return rules;
}

RowMarker::Times RowMarker::times_of(const schema::RecordType& type, const RowImage& row) {
  Times times;
  if (!type.has_greatest_rule) return times;
  for (const auto& [property, rules] : rules_of(type).greatest)
    times.push_back(time_key_of(type, row, property));
  return times;
}

std::string RowMarker::confirmed(const schema::RecordType& type, const RowNote& note,
                                 const Times& before, const RowImage& after) {
  std::string items;
  if (!type.has_greatest_rule || note.assigned.empty()) return items;
  const Rules& rules = rules_of(type);
  bool has_risen = false;
  auto earlier = before.begin();
  for (const auto& [property, greatest] : rules.greatest) {
    has_risen =
        time_key_of(type, after, property) > *earlier++ && any_rule_covers(greatest, type, after);
    if (has_risen) break;
  }
  if (!has_risen) return items;
  for (std::size_t at = 0; at < note.assigned.size(); at += kNotedItemBytes) {
    const std::string_view item = std::string_view(note.assigned).substr(at, kNotedItemBytes);
    const auto own = rules.by_item.find(item);
    if (own != rules.by_item.end() && any_rule_covers(own->second, type, after)) continue;
    if (!has_item(rules.key, item)) items += item;
  }
  return items;
}

void RowMarker::add_row(const schema::RecordType& type, RowNote note, const Times& before,
                        const RowImage& after) {
  if (keeps_notes()) {
    notes_.rows.emplace_back(NotedRow{type.id, after.id}, std::move(note));
    return;
  }
  if (note.is_recreated) {
    marks_.push_back(
        {MarkKind::kDeleted, type.id, row_mark_hash(salt_, after.id), {}, {}, after.id});
    if (type.has_greatest_rule) note.assign_all(type, after);
  }
  if (std::string items = confirmed(type, note, before, after); !items.empty()) {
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
