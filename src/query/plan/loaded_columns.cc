// SPDX-License-Identifier: Apache-2.0
#include "query/plan/loaded_columns.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/value/value_text.h"
#include "query/datum/compare.h"
#include "query/datum/convert.h"
#include "query/plan/stated_types.h"
#include "storage/schema/load_declaration.h"

namespace braid::algebra {
namespace {

/// False if the column stores the value as it is. It spares most values the reader.
bool may_be_converted(const LoadedColumns::Column& column, const datum::Datum& value) {
  using datum::Type;
  if (!column.converts()) return false;
  const auto is_other_number = [&](const datum::Datum& each) {
    return (each.is(Type::integer) && column.word.starts_with("double")) ||
           (each.is(Type::real) && column.word.starts_with("long"));
  };
  if (!column.word.ends_with("[]"))
    return value.is(Type::string) || is_other_number(value) ||
           (column.has_unit && value.is_number());
  for (std::size_t i = 0; value.is(Type::list) && i < value.size(); ++i) {
    const datum::Datum each = value.element(i);
    if (is_other_number(each) || (each.is(Type::string) && column.word == "date[]")) return true;
  }
  return value.is(Type::string);
}

Error column_fault(const LoadedColumns::Column& column, ErrorCode code, std::string message) {
  return Error(code, std::move(message))
      .with("class", "TypeError")
      .with("reason", "InvalidPropertyType")
      .with("type", column.plan->labels.front())
      .with("field", std::string(column.name));
}

}  // namespace

bool has_loaded_columns(const schema::Schema& schema) {
  return schema.is_schemaless() &&
         std::ranges::any_of(schema.document().named, &schema::NamedDeclaration::is_plan);
}

bool LoadedColumns::Column::belongs_to(bool is_edge, Labels labels) const {
  return plan->is_edge == is_edge && std::ranges::count(labels, plan->labels.front()) > 0;
}

std::span<LoadedColumns::Column> LoadedColumns::named(std::string_view name) {
  if (is_empty_) return {};
  if (const auto known = by_name_.find(name); known != by_name_.end()) return known->second;
  std::vector<Column>& columns = by_name_[std::string(name)];
  for (const schema::NamedDeclaration& plan : schema_.document().named) {
    const schema::LoadClause* const clause = schema::find_clause(&plan, "column", name);
    if (clause == nullptr || clause->arguments[1] == "any") continue;
    columns.push_back({&plan, clause->arguments[0], clause->arguments[1],
                       schema::find_clause(&plan, "unit", name) != nullptr});
  }
  return columns;
}

const LoadedColumns::Column* LoadedColumns::find(bool is_edge, Labels labels,
                                                 std::string_view name) {
  for (const Column& column : named(name)) {
    if (column.belongs_to(is_edge, labels)) return &column;
  }
  return nullptr;
}

Result<datum::Datum> LoadedColumns::read(Column& column, const datum::Datum& value) {
  if (open_ == nullptr || !may_be_converted(column, value)) return value;
  const Result<Value> plain = datum::to_value(value, [](const datum::Datum& part) -> Result<Value> {
    return datum::wrong_type("a column", "a property value", part);
  });
  if (!plain) return value;  // the write refuses it
  if (!column.read) column.read = open_(schema_, *column.plan, std::string(column.name));
  const Result<Value> converted = column.read(*plain);
  if (converted) return *converted == *plain ? value : datum::from_value(*converted);
  std::string shown;
  columnar::append_json(shown, *plain);
  return column_fault(
             column, converted.error().code(),
             fmt::format("the loaded column {}.{} cannot take {}: {}", column.plan->labels.front(),
                         column.name, base::excerpt(shown), converted.error().message()))
      .with("remedy", fmt::format("correct the value; to store it as it is, use {}()",
                                  value.is_number() ? "toFloat" : "toString"));
}

Result<datum::Datum> LoadedColumns::convert(bool is_edge, Labels labels, std::string_view name,
                                            const datum::Datum& value, const StatedType* stated) {
  if (stated != nullptr && stated->covers(value)) return value;
  const Column* first = nullptr;
  datum::Datum out = value;
  for (Column& column : named(name)) {
    if (!column.belongs_to(is_edge, labels)) continue;
    BRAID_ASSIGN(datum::Datum own, read(column, value));
    if (first == nullptr) {
      first = &column;
      out = std::move(own);
    } else if (!std::is_eq(datum::order(own, out))) {
      return column_fault(
                 column, ErrorCode::type_error,
                 fmt::format("the loaded columns {1}.{0} and {2}.{0} have the types {3} and {4}, "
                             "and this node has both labels",
                             name, first->plan->labels.front(), column.plan->labels.front(),
                             first->word, column.word))
          .with("remedy",
                "state the type with a function such as toString(), toInteger() or date()");
    }
  }
  return out;
}

}  // namespace braid::algebra
