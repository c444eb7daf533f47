// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/label_table.h"

#include <algorithm>
#include <map>

#include "engine/statements/result_types.h"
#include "query/datum/convert.h"
#include "query/datum/temporal.h"
#include "query/runtime/schemaless/derived_views.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::engine {
namespace {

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

struct PropertyTypeChoice {
  ColumnTypeChoice choice{{}, 0};
  bool has_instants = true;
  bool has_milliseconds = true;
  std::uint64_t count = 0;

  void add(const Value& value) {
    ++count;
    // Only JSON holds a list with a null in every format.
    const auto* const list = value.as<Value::List>();
    if (list != nullptr && std::ranges::any_of(*list, &Value::is_null)) choice.add(Value::Object());
    choice.add(value);
    if (!has_instants) return;
    const Value instant = instant_in_utc(value);
    has_instants = !instant.is_null();
    has_milliseconds = has_milliseconds && instant.is<DateTime>();
  }
};

using PropertyTypeChoices = std::map<std::string, PropertyTypeChoice>;

void add_chosen_columns(const PropertyTypeChoices& choices, LabelTable& out) {
  for (const auto& [name, seen] : choices) {
    columnar::PropertyType type = seen.choice.type();
    if (seen.has_milliseconds) type.kind = columnar::ScalarKind::date_time;
    type.nullable = true;
    out.columns.push_back({name, type, seen.has_instants});
    if (seen.count < out.count) out.sparse_columns.insert(name);
  }
}

Status choose_label_columns(const runtime::Source& source, const table::MayGoOn& may_go_on,
                            LabelTable& out) {
  const auto key = exec::DerivedViews::labelled_rows(out.type->id, {{out.name}});
  BRAID_ASSIGN(out.rows, exec::DerivedViews(source, may_go_on).get<index::LabelledRows>(key));
  BRAID_ASSIGN(const auto visible, source.views.rows(source.image, out.type->id, may_go_on));
  PropertyTypeChoices choices;
  const table::RowNumber end = visible->end();
  for (auto row = out.rows->next(0, end); row < end; row = out.rows->next(row + 1, end)) {
    if (!visible->is_live(row)) continue;
    if (++out.count % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    Value document;
    if (const table::RowImage* const delta = visible->delta(row)) {
      document = delta->values[schema::kPropertiesProperty];
    } else {
      const table::RowBlock& block = visible->base()->block_of(row);
      BRAID_ASSIGN(document, block.source->value({block.batch, row - block.first},
                                                 schema::kPropertiesProperty));
    }
    const auto* const members = document.as<Value::Object>();
    for (std::size_t i = 0; members != nullptr && i < members->names.size(); ++i)
      choices[members->names[i]].add(members->values[i]);
  }
  add_chosen_columns(choices, out);
  return Unit{};
}

Value without_tags(const Value& value) {
  if (const auto* const text = value.as<std::string>()) return *text;
  if (!value.is<Value::List>()) return value;
  Value::List elements = *value.as<Value::List>();
  for (Value& element : elements) element = without_tags(element);
  return elements;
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
  const schema::RecordType* const types[] = {&schema.node_types()[0], &schema.edge_types()[0]};
  std::vector<LabelTable> tables;
  for (const schema::RecordType* const type : types) {
    BRAID_ASSIGN(const auto names, index::names_in_use(source.image, {type->id}, source.indexes));
    for (const std::string& name : names) {
      if (!is_wanted(name)) continue;
      LabelTable made{type, type == types[1], name};
      BRAID_TRY(choose_label_columns(source, may_go_on, made));
      if (made.count > 0) tables.push_back(std::move(made));
    }
  }
  return tables;
}

Result<LabelTable> unlabelled_table(const table::Image& image, const table::MayGoOn& may_go_on) {
  LabelTable out{&image.schema().node_types()[0], false, ""};
  PropertyTypeChoices choices;
  BRAID_TRY(image.uncached().scan(out.type->id, [&](const table::StoredRow& stored) {
    if (table::labels_or_type(stored.row).empty()) {
      ++out.count;
      const auto& [names, values] = table::schemaless_properties(stored.row);
      for (std::size_t i = 0; i < names.size(); ++i) choices[names[i]].add(values[i]);
    }
    return may_go_on();
  }));
  add_chosen_columns(choices, out);
  return out;
}

}  // namespace braid::engine
