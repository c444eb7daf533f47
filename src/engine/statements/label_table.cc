// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/label_table.h"

#include <algorithm>
#include <map>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/label_properties.h"
#include "engine/statements/result_types.h"
#include "query/datum/convert.h"
#include "query/datum/temporal.h"
#include "query/runtime/schemaless/derived_views.h"
#include "storage/index/census.h"
#include "storage/schema/evolution.h"

namespace braid::engine {
namespace {

using index::ValueKind;

/// A DateTime if that is exact, and otherwise ISO 8601 text. Null unless it is a datetime.
Value instant_in_utc(const Value& value) {
  if (value.tag() != Value::Tag::kLocalDateTime && value.tag() != Value::Tag::kZonedDateTime)
    return value.is<DateTime>() ? value : Value();
  const Result<datum::Datum> parsed = datum::from_value(value);
  if (!parsed) return {};
  const temporal::Wide ns = datum::moment_of(*parsed).epoch_ns();
  const temporal::Moment utc{temporal::Kind::date_time,
                             static_cast<std::int64_t>(temporal::floor_div(ns, temporal::kDayNs)),
                             temporal::floor_mod(ns, temporal::kDayNs)};
  const datum::Datum instant = datum::from_temporal(utc);
  return instant.is_packed() ? Value(DateTime{instant.bits()})
                             : Value(datum::temporal_text(instant));
}

/// A value that ColumnTypeChoice cannot tell from any other of this kind.
Value example_of(ValueKind kind) {
  switch (kind) {
    case ValueKind::kBool: return true;
    case ValueKind::kInteger: return std::int64_t{0};
    case ValueKind::kNegativeInteger: return std::int64_t{-1};
    case ValueKind::kWideInteger: return std::int64_t{INT64_MAX};
    case ValueKind::kWideNegativeInteger: return std::int64_t{INT64_MIN};
    case ValueKind::kUnsigned: return std::uint64_t{UINT64_MAX};
    case ValueKind::kFloat: return 0.0;
    case ValueKind::kString: return "";
    case ValueKind::kBlob: return Blob{};
    case ValueKind::kDate: return Date{};
    case ValueKind::kDateTime: return DateTime{};
    // Only JSON holds a list with a null or a list in every format.
    case ValueKind::kNull:
    case ValueKind::kList:
    case ValueKind::kObject: return Value::Object();
    default: return Value::tagged(Value::Tag::kDuration, "");
  }
}

LabelTable::Column column_of(const std::string& name, const index::Population::Shapes& shapes,
                             std::int64_t rows) {
  using enum ValueKind;
  const auto has_only = [&](std::initializer_list<ValueKind> kinds) {
    return std::ranges::all_of(
        shapes, [&](const auto& each) { return std::ranges::count(kinds, each.first.kind) > 0; });
  };
  ColumnTypeChoice choice({}, 0);
  for (const auto& [shape, count] : shapes) {
    Value::List elements;
    for (const ValueKind kind : shape.element_kinds()) elements.push_back(example_of(kind));
    choice.add(shape.kind == kList ? Value(elements) : example_of(shape.kind));
    rows -= count;
  }
  LabelTable::Column out{.name = name, .type = choice.type(), .has_gaps = rows > 0};
  out.type.nullable = true;
  if (has_only({kDateTime, kZonedDateTime, kLocalDateTime}))
    out.type.kind = columnar::ScalarKind::date_time;
  out.has_instants =
      has_only({kDateTime, kZonedDateTime, kLocalDateTime, kFineZonedDateTime, kFineLocalDateTime});
  out.is_plain = has_only({kInteger, kNegativeInteger, kWideInteger, kWideNegativeInteger}) ||
                 std::ranges::any_of(std::array{kBool, kFloat, kString, kDate, kDateTime},
                                     [&](ValueKind kind) { return has_only({kind}); });
  return out;
}

/// The whole table's census if the label is empty.
Result<index::RowCensus::Pointer> census_of(const runtime::Source& source, TableId table,
                                            const std::string& label,
                                            const table::MayGoOn& may_go_on) {
  return exec::DerivedViews(source, may_go_on)
      .get<index::RowCensus>(exec::DerivedViews::row_census(source.image, table, label));
}

/// The rows of each label, and under the empty name those that have none.
std::map<std::string, index::Population> rows_by_label(const index::RowCensus& census) {
  std::map<std::string, index::Population> out;
  for (const auto& [labels, group] : census.groups) {
    if (labels.empty()) out[""].add(group);
    for (const std::string& label : labels) out[label].add(group);
  }
  return out;
}

Result<index::Population> rows_of_label(const runtime::Source& source, TableId table,
                                        const std::string& label, const table::MayGoOn& may_go_on) {
  BRAID_ASSIGN(const auto census, census_of(source, table, label, may_go_on));
  index::Population out;
  for (const auto& [labels, group] : census->groups) out.add(group);
  return out;
}

LabelTable table_with(const schema::Schema& schema, bool is_edge, const std::string& name,
                      const index::Population& rows) {
  LabelTable out{schema::types_of(schema)[is_edge ? 1 : 0].record, is_edge, name,
                 static_cast<std::uint64_t>(rows.count)};
  for (const auto& [property, shapes] : rows.properties)
    out.columns.push_back(column_of(property, shapes, rows.count));
  return out;
}

Value without_tags(const Value& value) {
  if (const auto* const text = value.as<std::string>()) return *text;
  if (!value.is<Value::List>()) return value;
  Value::List elements = *value.as<Value::List>();
  for (Value& element : elements) element = without_tags(element);
  return elements;
}

LabelProperty described(const std::string& name, const index::Population::Shapes& shapes) {
  const auto is_number = [](ValueKind kind) {
    return kind >= ValueKind::kInteger && kind <= ValueKind::kFloat;
  };
  LabelProperty out{name};
  for (const auto& [shape, count] : shapes) {
    const std::vector<ValueKind> elements = shape.element_kinds();
    if (shape.kind == ValueKind::kString || std::ranges::count(elements, ValueKind::kString) > 0)
      out.has_text = true;
    if (!elements.empty() && std::ranges::all_of(elements, is_number)) out.has_vectors = true;
  }
  return out;
}

}  // namespace

Value LabelTable::Column::cell(const Value& stored) const {
  if (type.kind == columnar::ScalarKind::json) return stored;
  return as_column_type(type, has_instants ? instant_in_utc(stored) : without_tags(stored));
}

Result<std::vector<LabelTable>> label_tables(
    const runtime::Source& source, const std::function<bool(const std::string&)>& is_wanted,
    const table::MayGoOn& may_go_on) {
  const schema::Schema& schema = source.image.schema();
  std::vector<LabelTable> tables;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    BRAID_ASSIGN(const auto names, index::names_in_use(source.image, {type->id}, source.indexes));
    for (const std::string& name : names) {
      if (!is_wanted(name)) continue;
      BRAID_ASSIGN(const index::Population rows, rows_of_label(source, type->id, name, may_go_on));
      if (rows.count > 0) tables.push_back(table_with(schema, type.is_edge, name, rows));
    }
  }
  return tables;
}

Result<std::vector<LabelTable>> all_label_tables(const runtime::Source& source,
                                                 const table::MayGoOn& may_go_on) {
  const schema::Schema& schema = source.image.schema();
  std::vector<LabelTable> tables;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    BRAID_ASSIGN(const auto census, census_of(source, type->id, "", may_go_on));
    for (const auto& [name, rows] : rows_by_label(*census))
      tables.push_back(table_with(schema, type.is_edge, name, rows));
  }
  if (!tables.empty() && tables.front().name.empty())
    std::ranges::rotate(tables, tables.begin() + 1);
  return tables;
}

Result<std::vector<LabelProperty>> label_properties(const Snapshot& snapshot,
                                                    const std::string& label,
                                                    const QueryOptions& options) {
  return guarded([&]() -> Result<std::vector<LabelProperty>> {
    BRAID_ASSIGN(const auto* const core, authorised_core(snapshot, Action::kRead));
    std::vector<LabelProperty> out;
    if (label.empty()) return out;
    const datum::Budget budget(
        core->core()->env().clock,
        callers_limits(core->caller(),
                       {options.memory_bytes_max, options.time_ms_max, options.cancellation}));
    BRAID_ASSIGN(const index::Population rows,
                 rows_of_label(core->source(), core->image().schema().node_types()[0].id, label,
                               [&] { return budget.poll(); }));
    for (const auto& [name, shapes] : rows.properties) out.push_back(described(name, shapes));
    return out;
  });
}

}  // namespace braid::engine
