// SPDX-License-Identifier: Apache-2.0
#include "txn/load/widened_columns.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/value/convert.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "storage/schema/evolution.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/refresh_load.h"

namespace braid::write {
namespace {

using ScalarKinds = std::vector<columnar::ScalarKind>;

/// The plans of one type, in the schemas that were asked for.
using PlansBySchema = std::map<const schema::Schema*, tabular::PlanIndex>;

/// The type that the plan of this schema names for a property. Empty if there is none.
std::string_view guess_in(const schema::Schema& schema, schema::TypeRef type,
                          const std::string& property, PlansBySchema& plans) {
  const auto [entry, is_new] = plans.try_emplace(&schema);
  if (is_new) {
    entry->second =
        tabular::PlanIndex(schema::find_plan(schema.document().named, type.is_edge, type->name));
  }
  const schema::LoadClause* const clause = entry->second.find("guessed", property);
  return clause == nullptr ? std::string_view() : std::string_view(clause->arguments[1]);
}

const schema::Property* earlier_property(const schema::Schema& schema, schema::TypeRef type,
                                         const std::string& name) {
  const schema::RecordType* earlier = table::type_of(schema, type->id);
  if (earlier == nullptr && type.is_edge) earlier = schema.edge_type(type->name);
  return earlier == nullptr ? nullptr : earlier->property(name);
}

/// What a String property of the branch may have been before. Empty if it was always text.
ScalarKinds former_kinds(const table::Image& branch, schema::TypeRef type, const std::string& name,
                         PlansBySchema& plans) {
  using enum columnar::ScalarKind;
  bool has_guess = false;
  bool was_empty = false;
  const table::SchemaVersion* version = branch.schema_version();
  for (const schema::Schema* schema = &branch.schema(); schema != nullptr;) {
    const schema::Property* const property = earlier_property(*schema, type, name);
    if (property == nullptr) break;
    if (property->type.kind != string) return {property->type.kind};
    const std::string_view guess = guess_in(*schema, type, name, plans);
    has_guess = has_guess || !guess.empty();
    was_empty = was_empty || (!guess.empty() && guess != schema::guess_word(property->type));
    version = version == nullptr ? nullptr : version->previous.get();
    schema = version == nullptr ? nullptr : &version->catalog->schema();
  }
  // Inference notes no guess for text, so this one was widened before a merge or a copy brought it.
  return has_guess && !was_empty ? ScalarKinds{i64, f64, boolean, date_time} : ScalarKinds();
}

/// By the position of the property.
std::vector<ValueOptions> planned_spellings(const PlannedRows& load,
                                            const schema::NamedDeclaration* plan,
                                            const schema::RecordType& type) {
  const auto adopt = [](const std::string& word, ValueOptions& options) {
    if (word.size() == 1) options.decimal_mark = word.front();
    if (word == "dmy") options.date_order = DateOrder::kDayFirst;
    if (word == "mdy") options.date_order = DateOrder::kMonthFirst;
  };
  ValueOptions usual;
  for (const auto& [file, input] : load.tables) {
    if (load.tables.size() == 1 || input.options.type == type.name) usual = input.options.values;
  }
  for (const char* const word : {"decimal_mark", "date_order"}) {
    for (const std::string& argument : schema::arguments_of(plan, word)) adopt(argument, usual);
  }
  std::vector<ValueOptions> spellings(type.properties.size(), usual);
  if (plan == nullptr) return spellings;
  const tabular::PlanIndex clauses(plan);
  const tabular::PropertyIndex properties(&type);
  for (const auto& [word, arguments] : plan->clauses) {
    if (word != "spelling") continue;
    const schema::LoadClause* const rename = clauses.find("rename", arguments[0]);
    if (const auto index = properties.find(rename == nullptr ? arguments[0] : rename->arguments[1]))
      adopt(arguments[1], spellings[*index]);
  }
  return spellings;
}

/// Nothing if a guessed type of these kinds would refuse the text, as I64 refuses 007.
std::optional<Value> text_after_widening(const std::string& text, const ScalarKinds& kinds,
                                         const ValueOptions& spelling) {
  const tabular::Cell cell{.kind = tabular::Cell::Kind::kText, .text = text};
  const tabular::Column column{.name = {}, .values = spelling};
  for (const columnar::ScalarKind kind : kinds) {
    const columnar::PropertyType type{.kind = kind, .enum_values = {}};
    load::Warnings unused;
    Value value;
    if (!tabular::read_cell(cell, column, type, 0, unused, value) && !value.is_null() &&
        tabular::keeps_cell(cell, {}, column, type, value))
      return columnar::convert_exactly(std::move(value), columnar::ScalarKind::string);
  }
  return std::nullopt;
}

/// Null if there is no such row or property. A target may still have the narrower type.
Result<Value> stored_text(const table::Image& image, const table::RowWrite& row,
                          const std::string& property) {
  const schema::RecordType* const type = table::type_of(image.schema(), row.type->id);
  const auto index = type == nullptr ? std::nullopt : type->property_index(property);
  if (!index) return Value();
  BRAID_ASSIGN(auto stored, image.row(type->id, final_id_of(row)));
  if (!stored) return Value();
  return columnar::convert_exactly(std::move(stored->row.values[*index]),
                                   columnar::ScalarKind::string);
}

}  // namespace

WidenedColumns::WidenedColumns(const PlannedRows& load, const table::Image& image) {
  if (load.mode == table::WriteMode::append || image.schema().is_schemaless()) return;
  const table::Image& branch = load.refresh != nullptr ? load.refresh->target() : image;
  for (const schema::RecordType* const table : load.rows.types()) {
    const schema::TypeRef type{table, image.schema().edge_type(table->id) != nullptr};
    const auto* const plan = schema::find_plan(load.plan, type.is_edge, table->name);
    if (load.refresh == nullptr && (plan == nullptr || table->is_keyed())) continue;
    PlansBySchema plans;
    std::vector<ValueOptions> spellings;
    for (std::size_t i = 0; i < table->properties.size(); ++i) {
      const schema::Property& property = table->properties[i];
      if (property.type.kind != columnar::ScalarKind::string || table->is_key_member(i)) continue;
      ScalarKinds kinds = former_kinds(branch, type, property.name, plans);
      if (kinds.empty()) continue;
      if (spellings.empty()) spellings = planned_spellings(load, plan, *table);
      tables_[table->id][property.name] = {std::move(kinds), spellings[i]};
    }
  }
}

Value WidenedColumns::Reader::widened(const Value& value, Origin origin) const {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List members;
    for (const Value& member : *list) members.push_back(widened(member, origin));
    return members;
  }
  Value own = columnar::convert_exactly(value, columnar::ScalarKind::string);
  const auto* const text = own.as<std::string>();
  if (text == nullptr) return own;
  // A widening writes a decimal point, whatever the file has.
  if (origin == Origin::kGraph && spelling.decimal_mark == ',' &&
      text_after_widening(*text, kinds, {.decimal_mark = '.'}).value_or(Value()) == own)
    return own;
  return text_after_widening(*text, kinds, spelling).value_or(own);
}

std::string WidenedColumns::text_of(const RowFields& row, std::span<const std::string> properties,
                                    Origin origin) const {
  const Readers& readers = tables_.at(row.type().id);
  base::ByteWriter out;
  for (const std::string& name : properties) {
    const auto reader = readers.find(name);
    if (reader == readers.end()) {
      out.bytes(row.text_of({&name, 1}));
      continue;
    }
    const Value* const value = row.find(name);
    const Value former = value == nullptr ? Value() : reader->second.widened(*value, origin);
    out.bytes(key_text_of(&former));
  }
  return std::move(out).take();
}

Status WidenedColumns::keep_edited_cells(const Readers& readers, const table::Image& source,
                                         const table::Image& target, table::RowWrite& row) {
  for (auto& [index, value] : row.assigned) {
    const auto found = readers.find(row.type->properties[index].name);
    if (found == readers.end()) continue;
    const auto& [name, reader] = *found;
    const Value former = reader.widened(value, Origin::kFile);
    if (former == value) continue;
    BRAID_ASSIGN(Value earlier, stored_text(source, row, name));
    if (earlier == value) continue;
    BRAID_ASSIGN(const Value present, stored_text(target, row, name));
    if (earlier == present) continue;
    if (earlier.is_null()) earlier = present;
    if (reader.widened(earlier, Origin::kGraph) == former) value = std::move(earlier);
  }
  return Unit{};
}

Status WidenedColumns::keep_edited_cells(PlannedRows& load, const table::Image& image) const {
  if (empty()) return Unit{};
  return load.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
    for (table::RowWrite& row : group) {
      const auto readers = tables_.find(row.type->id);
      if (readers != tables_.end())
        BRAID_TRY(keep_edited_cells(readers->second, image, load.refresh->target(), row));
    }
    return load.limits.go_on();
  });
}

}  // namespace braid::write
