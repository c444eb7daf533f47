// SPDX-License-Identifier: Apache-2.0
#include "txn/history/shown_rows.h"

#include <algorithm>
#include <iterator>

#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"

namespace braid::history {
namespace {

RowState schemaless_state(const table::RowImage& row, bool is_edge) {
  RowState state{row.src, row.dst, table::schemaless_properties(row)};
  if (!is_edge) state.labels = table::labels_or_type(row);
  return state;
}

void list_edge_type(RowState& state, std::string type) {
  state.properties.names.emplace_back(kEdgeTypeField);
  state.properties.values.emplace_back(std::move(type));
  columnar::sort_members(state.properties);
}

std::vector<std::string> changed_members(const Value::Object& before, const Value::Object& after) {
  std::vector<std::string> names;
  std::ranges::set_union(before.names, after.names, std::back_inserter(names));
  std::erase_if(names, [&](const std::string& name) {
    const Value* const was = columnar::find_member(before, name);
    const Value* const is = columnar::find_member(after, name);
    return was != nullptr && is != nullptr && columnar::same_value(*was, *is);
  });
  return names;
}

}  // namespace

TypeChange& TypeTotals::of(const std::string& type, bool is_edge) {
  if (!totals_.empty() && totals_.back().type == type && totals_.back().is_edge == is_edge)
    return totals_.back();
  const auto [found, is_new] = indexes_.try_emplace({type, is_edge}, totals_.size());
  if (is_new) totals_.push_back({type, is_edge});
  return totals_[found->second];
}

void TypeTotals::count(const std::string& type, bool is_edge, RowChange::Kind kind) {
  TypeChange& total = of(type, is_edge);
  switch (kind) {
    case RowChange::Kind::kInserted: ++total.inserted; break;
    case RowChange::Kind::kUpdated: ++total.updated; break;
    case RowChange::Kind::kDeleted: ++total.deleted; break;
  }
}

std::optional<RowDiff> compare_schemaless_rows(const schema::RecordType& type, bool is_edge,
                                               const table::RowImage* before,
                                               const table::RowImage* after) {
  const table::RowImage& newest = after != nullptr ? *after : *before;
  RowDiff diff{RowChange::Kind::kUpdated, table::shown_type_name(type, newest), is_edge, newest.id};
  if (before == nullptr || after == nullptr) {
    diff.kind = after != nullptr ? RowChange::Kind::kInserted : RowChange::Kind::kDeleted;
    (after != nullptr ? diff.after : diff.before) = schemaless_state(newest, is_edge);
    return diff;
  }
  if (*before == *after) return std::nullopt;
  RowState& was = diff.before.emplace(schemaless_state(*before, is_edge));
  RowState& is = diff.after.emplace(schemaless_state(*after, is_edge));
  // The edge was deleted, and its id was used again.
  if (is_edge && table::shown_type_name(type, *before) != diff.type) {
    list_edge_type(was, table::shown_type_name(type, *before));
    list_edge_type(is, diff.type);
  }
  diff.changed = diff.changed_before = changed_members(was.properties, is.properties);
  return diff;
}

void describe_schemaless_change(const schema::RecordType& type, const table::RowImage* before,
                                const table::RowImage& after, RowChange& out) {
  const bool is_deleted = out.kind == RowChange::Kind::kDeleted;
  const table::RowImage& newest = is_deleted && before != nullptr ? *before : after;
  out.type = table::shown_type_name(type, newest);
  if (!out.is_edge) out.labels = table::labels_or_type(newest);
  out.after = table::schemaless_properties(after);
  if (before == nullptr) return;
  if (is_deleted) {
    out.before = table::schemaless_properties(*before);
    return;
  }
  Value::Object& replaced = out.before.emplace();
  std::optional<RowDiff> diff = compare_schemaless_rows(type, out.is_edge, before, &after);
  if (!diff || !diff->before || !diff->after) return;
  out.after = std::move(diff->after->properties);
  if (diff->before->labels != out.labels) out.labels_before = diff->before->labels;
  replaced.names = std::move(diff->changed);
  for (const std::string& name : replaced.names) {
    const Value* const was = columnar::find_member(diff->before->properties, name);
    replaced.values.push_back(was != nullptr ? *was : Value());
  }
}

void set_endpoint_types(const schema::Schema& schema, TableId table, RowDiff& row) {
  if (row.before) set_endpoint_types(schema, table, *row.before);
  if (row.after) set_endpoint_types(schema, table, *row.after);
}

}  // namespace braid::history
