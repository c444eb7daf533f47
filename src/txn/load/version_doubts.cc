// SPDX-License-Identifier: Apache-2.0
#include "txn/load/version_doubts.h"

#include <algorithm>
#include <array>
#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/type.h"

namespace braid::write {
namespace {

enum class ValueFamily : std::uint8_t { kNumber, kText, kBoolean, kTime, kList, kOther };
constexpr std::array kValueFamilyNames{"numbers",        "text",  "booleans",
                                       "dates or times", "lists", "other values"};

ValueFamily value_family(const Value& value) {
  using enum ValueFamily;
  if (value.tag() != Value::Tag::kNone)
    return value.tag() <= Value::Tag::kDuration ? kTime : kOther;
  if (value.is<std::string>()) return kText;
  if (value.is<bool>()) return kBoolean;
  if (value.is<Date>() || value.is<DateTime>()) return kTime;
  if (value.is<Value::List>() || value.is<Value::Vector>()) return kList;
  return value.is<Value::Object>() || value.is<Blob>() ? kOther : kNumber;
}

const char* first_family_name(unsigned families) {
  return kValueFamilyNames.at(static_cast<std::size_t>(std::countr_zero(families)));
}

}  // namespace

std::string loss_doubt(const RowCounts& counts, std::string_view noun) {
  const std::uint64_t lost =
      std::max(counts.lost, counts.unreadable) + counts.bad - counts.unreadable;
  // All rows leave, or at least three that are more than a tenth.
  if (counts.stored == 0 ||
      (counts.lost < counts.stored && (lost < 3 || 10 * lost <= counts.stored)))
    return {};
  if (counts.bad == 0)
    return fmt::format("{} of {} {} would be deleted", lost, counts.stored, noun);
  return fmt::format("it had {} {}, and {} are bad or missing", counts.stored, noun, lost);
}

std::string changes_text(const RowCounts& counts) {
  std::vector<std::string> parts;
  if (counts.added > 0) parts.push_back(fmt::format("+{}", counts.added));
  if (counts.changed > 0) parts.push_back(fmt::format("~{}", counts.changed));
  if (counts.removed > 0) parts.push_back(fmt::format("-{}", counts.removed));
  const std::string text = parts.empty() ? "none" : fmt::to_string(fmt::join(parts, " "));
  return counts.bad == 0 ? text : fmt::format("{} ({} bad)", text, counts.bad);
}

VersionDoubts::Kind& VersionDoubts::add_values(const VersionRow& row, bool is_stored,
                                               bool is_in_new_version) {
  Kind& kind = kinds_[row.kind];
  std::vector<Column>& columns = kind.columns;
  // Most rows have the same columns, so the next one is tried first.
  auto next = columns.begin();
  row.fields.for_each_value([&](const std::string& name, const Value& value) {
    if (next == columns.end() || next->name != name) {
      next = std::ranges::lower_bound(columns, name, {}, &Column::name);
      if (next == columns.end() || next->name != name) next = columns.insert(next, {name});
    }
    Column& column = *next++;
    (is_stored ? column.stored : column.loaded) |= 1U << static_cast<unsigned>(value_family(value));
    const bool is_blank = value.is<std::string>() && value.as<std::string>()->empty();
    if (is_stored && !is_blank) column.had_content = true;
    if (is_in_new_version) (is_blank ? column.has_blank : column.has_content) = true;
  });
  return kind;
}

void VersionDoubts::add_stored(const VersionRow& row, Fate fate) {
  Kind& kind = add_values(row, true, fate == Fate::kSame);
  if (kind.stored++ == 0) kind.label = row.fields.label();
  kind.gone += fate == Fate::kGone ? 1 : 0;
  if (fate != Fate::kChanged) return;
  ++kind.changed;
  kind.moved.add_earlier(row.id, row.fields);
}

void VersionDoubts::add_changed(const VersionRow& row) {
  if (kinds_[row.kind].stored > 0) add_values(row, false, true).moved.add_later(row.id, row.fields);
}

bool VersionDoubts::needs_recount() const {
  return std::ranges::any_of(kinds_,
                             [](const auto& each) { return each.second.moved.has_candidates(); });
}

void VersionDoubts::recount(const VersionRow& row) {
  if (const auto kind = kinds_.find(row.kind); kind != kinds_.end())
    kind->second.moved.recount(row.id, row.fields);
}

std::string VersionDoubts::column_doubt(TableId table, const Column& column,
                                        const Versions& versions) {
  if (column.had_content && column.has_blank && !column.has_content) return "has only empty texts";
  if (column.stored == 0 || versions.retyped.contains(column.name)) return {};
  if (versions.later.is_schemaless()) {
    const unsigned added = column.loaded & ~column.stored;
    if (added == 0 || !std::has_single_bit(column.stored)) return {};
    return fmt::format("had only {}, and now has {}", first_family_name(column.stored),
                       first_family_name(added));
  }
  const auto property_in = [&](const schema::Schema& schema) {
    const schema::RecordType* const type = table::type_of(schema, table);
    return type == nullptr ? nullptr : type->property(column.name);
  };
  const schema::Property* const was = property_in(versions.earlier);
  const schema::Property* const is = property_in(versions.later);
  if (was == nullptr || is == nullptr || was->type.kind == is->type.kind ||
      (columnar::is_numeric(was->type.kind) && columnar::is_numeric(is->type.kind)))
    return {};
  const auto name_of = [](columnar::PropertyType type) {
    type.nullable = false;
    return to_string(type);
  };
  return fmt::format("would change from {} to {}", name_of(was->type), name_of(is->type));
}

RowCounts VersionDoubts::counts() const {
  RowCounts all;
  std::uint64_t loaded = 0;
  for (const auto& [key, kind] : kinds_) {
    loaded += kind.loaded;
    all.stored += kind.stored;
    all.changed += kind.changed;
    all.removed += kind.gone;
    all.lost += kind.lost();
  }
  all.added = loaded - std::min(loaded, all.stored - all.removed);
  return all;
}

std::vector<Doubt> VersionDoubts::doubts(const Versions& versions, const RowCounts& all) const {
  std::vector<Doubt> found;
  const auto add = [&](std::string text) {
    if (!text.empty()) found.push_back({std::move(text)});
  };
  const auto is_stored = [](const auto& each) { return each.second.stored > 0; };
  const bool by_type = versions.has_tables && std::ranges::count_if(kinds_, is_stored) > 1;
  std::uint64_t loaded = 0;
  for (const auto& [key, kind] : kinds_) {
    loaded += kind.loaded;
    if (by_type)
      add(loss_doubt({.stored = kind.stored, .lost = kind.lost()}, kind.label + " rows"));
  }
  if (found.empty()) add(loss_doubt(all, "rows"));
  if (versions.allows_loss) found.clear();
  if (versions.has_lost_line_break && loaded <= all.stored)
    add("its last line no longer ends with a line break, so it may be cut off");
  for (const auto& [key, kind] : kinds_) {
    for (const Column& column : kind.columns) {
      if (const std::string change = column_doubt(key.table, column, versions); !change.empty())
        add(fmt::format("the column \"{}\" {}", column.name, change));
    }
    if (const auto move = kind.moved.example()) {
      found.push_back({"the rows seem to be renumbered",
                       fmt::format(", because the values of the row {} now stand under {}",
                                   move->first, move->second)});
    }
  }
  return found;
}

}  // namespace braid::write
