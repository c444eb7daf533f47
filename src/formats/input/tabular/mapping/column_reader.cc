// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/column_reader.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/schemaless_rows.h"
#include "formats/input/tabular/mapping/units.h"
#include "storage/schema/schemaless.h"

namespace braid::tabular {
namespace {

/// A table with one column, whose only row is replaced by each value.
class SingleColumn final : public Chunk {
 public:
  SingleColumn(const schema::Schema& schema, const schema::NamedDeclaration& plan,
               const std::string& name)
      : schema_(schema), units_(unit_of(plan, name)), columns_{{.name = name}} {
    const std::string& word = schema::find_clause(&plan, "column", name)->arguments[1];
    ColumnProfile profile;
    profile.declare(parse_header_field("x:" + word), {});
    table_.header.fields = {{.column = name, .name = name, .key = match_key(name)}};
    table_.header.is_json = true;
    table_.default_name = plan.labels.front();
    table_.properties = {0};
    table_.types = {profile.type()};
    table_.converted = {0};
    if (!word.ends_with("[]")) table_.planned = {0};
    table_.units = &units_;
  }

  Result<Value> read(const Value& value) {
    const auto* const list = value.as<Value::List>();
    if (list == nullptr) return read_cell(cell_of(value));
    if (table_.types.front()->shape != columnar::Shape::list) return value;
    if (columnar::is_numeric(table_.types.front()->kind)) return read_numbers(*list);
    const auto is_day = [](const Value& each) { return each.is<Date>() || is_text(each); };
    if (!std::ranges::all_of(*list, is_day)) return value;
    std::string json;
    columnar::append_json(json, value);
    BRAID_ASSIGN(const Value days, read_cell({.kind = Cell::Kind::kJson, .text = json}));
    // JSON has made text of the dates, and a list that is not converted stays text.
    const auto* const converted = days.as<Value::List>();
    return converted == nullptr || std::ranges::any_of(*converted, is_text) ? value : days;
  }

  const Columns& columns() override { return columns_; }
  Result<bool> next(Row& row) override {
    if (!cell_) return false;
    row.cells = {*std::exchange(cell_, std::nullopt)};
    return true;
  }
  std::string text_of(const Row& /*row*/) override { return {}; }

 private:
  /// The row is a node, also in the plan of an edge type.
  static schema::NamedList unit_of(const schema::NamedDeclaration& plan, const std::string& name) {
    schema::NamedDeclaration own = schema::load_declaration(false, plan.labels.front());
    if (const schema::LoadClause* const unit = schema::find_clause(&plan, "unit", name))
      own.clauses.push_back(*unit);
    schema::NamedList list;
    list.push_back(std::move(own));
    return list;
  }

  static bool is_text(const Value& value) {
    return value.is<std::string>() && value.tag() == Value::Tag::kNone;
  }

  static Cell cell_of(const Value& value) {
    if (is_text(value)) return {.kind = Cell::Kind::kString, .text = *value.as<std::string>()};
    return {.kind = Cell::Kind::kValue, .value = value};
  }

  Result<Value> read_numbers(Value::List list) {
    for (Value& each : list) {
      if (!each.is<std::int64_t>() && !each.is<double>()) continue;
      BRAID_ASSIGN(each, read_cell(cell_of(each)));
    }
    return Value(std::move(list));
  }

  Result<Value> read_cell(Cell cell) {
    cell_ = std::move(cell);
    Result<Value> out = Value();
    const auto take = [&out](const Row& /*source*/, load::LoadRow& row) {
      out = row.assigned[schema::kPropertiesProperty].second.as<Value::Object>()->values.front();
      return true;
    };
    const auto refuse = [&out](const Row& /*source*/, const Error& error) {
      out = Error(error.code(), error.message());
      return true;
    };
    load::Warnings notes;
    BRAID_TRY(map_schemaless_rows(schema_, table_, *this, {take, refuse}, notes));
    // A load notes these guesses, and takes an option that settles them. A statement has neither.
    if (out && notes.has("decimal_mark", columns_.front().name))
      return Error(ErrorCode::type_error, "the number is ambiguous: its decimal mark is unknown");
    if (out && notes.has("date_order", columns_.front().name))
      return Error(ErrorCode::type_error,
                   "the date is ambiguous: the day or the month may come first");
    return out;
  }

  const schema::Schema& schema_;
  Units units_;
  Columns columns_;
  SchemalessTable table_;
  std::optional<Cell> cell_;
};

}  // namespace

std::function<Result<Value>(const Value&)> column_reader(const schema::Schema& schema,
                                                         const schema::NamedDeclaration& plan,
                                                         const std::string& name) {
  return [column = std::make_shared<SingleColumn>(schema, plan, name)](const Value& value) {
    return column->read(value);
  };
}

}  // namespace braid::tabular
