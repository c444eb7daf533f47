// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/parameters.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include <duckdb/common/type_visitor.hpp>
#include <duckdb/parser/expression/list.hpp>
#include <duckdb/parser/parsed_expression_iterator.hpp>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"

namespace braid::sql {
namespace {

using Siblings = std::vector<const Value*>;

/// An object is never wrapped in `$object`: SQL shows `properties` as extended JSON, and such a
/// value must be stored again as it was read.
void append_parameter(std::string& out, const Value& value, bool is_extended) {
  const auto append_child = [&](std::string& to, const Value& child) {
    append_parameter(to, child, is_extended);
  };
  if (const auto* const object = value.as<Value::Object>())
    return columnar::append_json_object(out, object->names, object->values, append_child);
  if (const auto* const list = value.as<Value::List>())
    return columnar::append_json_array(out, *list, append_child);
  const Value scalar = value.is<float>() ? Value(double{*value.as<float>()}) : value;
  if (is_extended) return columnar::append_extended_json(out, scalar);
  if (scalar.is<Blob>() || (scalar.is<double>() && columnar::find_non_json(scalar) != nullptr))
    throw db::ConversionException("JSON cannot hold a blob, NaN or an infinity; pass a string");
  columnar::append_plain_json(out, scalar);
}

db::Value json_of(const Value& value, bool is_extended) {
  std::string text;
  append_parameter(text, value, is_extended);
  return db::Value(std::move(text)).DefaultCastAs(db::LogicalType::JSON());
}

bool is_document(const Value& value) {
  return value.is<Value::List>() || value.is<Value::Object>() || value.is<float>() ||
         columnar::find_non_json(value) != nullptr;
}

bool is_point_in_time(const db::LogicalType& type) {
  using enum db::LogicalTypeId;
  return type.id() == DATE || type.id() == TIMESTAMP_MS || type.id() == TIMESTAMP ||
         type.id() == TIMESTAMP_NS;
}

bool is_exact_as_double(const Value& number) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  const std::int64_t integer = value_as<std::int64_t>(number);
  return integer >= -kExactMax && integer <= kExactMax &&
         std::cmp_less_equal(value_as<std::uint64_t>(number), kExactMax);
}

/// Whether SQL's cast to VARCHAR says what the value is.
bool has_plain_text(const Value* scalar) { return columnar::find_non_json(*scalar) == nullptr; }

db::LogicalType scalar_type(const Siblings& scalars, bool mixes_as_text) {
  if (mixes_as_text && std::ranges::any_of(scalars, &Value::is<std::string>) &&
      std::ranges::all_of(scalars, has_plain_text))
    return db::LogicalType::VARCHAR;
  db::LogicalType type = to_duckdb(*scalars.front()).type();
  for (const Value* const each : scalars) {
    const db::LogicalType next = to_duckdb(*each).type();
    if (next == type) continue;
    const bool are_numbers = type.IsNumeric() && next.IsNumeric();
    if (!are_numbers && !(is_point_in_time(type) && is_point_in_time(next)))
      return db::LogicalType::JSON();
    type = are_numbers && (type.IsFloating() || next.IsFloating())
               ? db::LogicalType(db::LogicalType::DOUBLE)
               : db::LogicalType::ForceMaxLogicalType(type, next);
  }
  const bool is_exact = !type.IsFloating() || std::ranges::all_of(scalars, [](const Value* each) {
    return is_exact_as_double(*each);
  });
  return is_exact ? type : db::LogicalType::JSON();
}

db::LogicalType common_type(Siblings values, bool mixes_as_text);

/// Has the members of all objects. A STRUCT needs a member, and its names ignore case.
db::LogicalType struct_type(const Siblings& objects, bool mixes_as_text) {
  std::vector<std::string> names;
  std::map<std::string, Siblings> members;
  for (const Value* const each : objects) {
    const auto& object = *each->as<Value::Object>();
    for (std::size_t i = 0; i < object.names.size(); ++i) {
      Siblings& member = members[object.names[i]];
      if (member.empty()) names.push_back(object.names[i]);
      member.push_back(&object.values[i]);
    }
  }
  const db::case_insensitive_set_t distinct(names.begin(), names.end());
  if (names.empty() || members.contains("") || distinct.size() != names.size())
    return db::LogicalType::JSON();
  db::child_list_t<db::LogicalType> types;
  for (const std::string& name : names)
    types.emplace_back(name, common_type(members[name], mixes_as_text));
  return db::LogicalType::STRUCT(std::move(types));
}

/// The type of a column of these values; JSON if no other holds them all.
db::LogicalType common_type(Siblings values, bool mixes_as_text) {
  std::erase_if(values, [](const Value* each) { return each->is_null(); });
  if (values.empty()) return db::LogicalType::SQLNULL;
  const auto lists = std::ranges::count_if(values, &Value::is<Value::List>);
  const auto objects = std::ranges::count_if(values, &Value::is<Value::Object>);
  if (lists + objects == 0) return scalar_type(values, mixes_as_text);
  if (objects == std::ssize(values)) return struct_type(values, mixes_as_text);
  if (lists != std::ssize(values)) return db::LogicalType::JSON();
  Siblings elements;
  for (const Value* const list : values) {
    for (const Value& each : *list->as<Value::List>()) elements.push_back(&each);
  }
  return db::LogicalType::LIST(common_type(std::move(elements), mixes_as_text));
}

db::Value value_of_type(const Value& value, const db::LogicalType& type) {
  if (value.is_null()) return db::Value(type);
  if (type.IsJSONType()) return json_of(value, true);
  if (!type.IsNested()) return to_duckdb(value).DefaultCastAs(type);
  db::vector<db::Value> children;
  if (const auto* const object = value.as<Value::Object>()) {
    for (const auto& [name, member] : db::StructType::GetChildTypes(type))
      children.push_back(value_of_type(field_value(*object, name), member));
    return db::Value::STRUCT(type, std::move(children));
  }
  const db::LogicalType& element = db::ListType::GetChildType(type);
  for (const Value& each : *value.as<Value::List>())
    children.push_back(value_of_type(each, element));
  return db::Value::LIST(element, std::move(children));
}

bool has_json(const db::LogicalType& type) {
  return db::TypeVisitor::Contains(type, [](const auto& each) { return each.IsJSONType(); });
}

bool holds_strings(const db::LogicalType& column) {
  return db::TypeVisitor::Contains(column, db::LogicalTypeId::VARCHAR) && !has_json(column);
}

/// Whether a cast to VARCHAR would give a string in quotes, or "nan" for a frame's missing string.
bool is_false_text(const db::Value& value) {
  if (value.IsNull()) return false;
  if (value.type().id() == db::LogicalTypeId::LIST)
    return std::ranges::any_of(db::ListValue::GetChildren(value), is_false_text);
  if (value.type().IsFloating()) return std::isnan(value.GetValue<double>());
  return has_json(value.type()) && value.ToString() != "{}";
}

[[noreturn]] void refuse_false_text() {
  throw db::ConversionException(
      "a parameter for a string column is NaN, or has no common type; pass strings, "
      "and null for a missing one");
}

bool calls_one_of(const db::ParsedExpression& expression,
                  std::initializer_list<std::string_view> names) {
  return expression.type == db::ExpressionType::FUNCTION &&
         std::ranges::count(names, expression.Cast<db::FunctionExpression>().function_name) != 0;
}

/// Whether the expression casts its operands to JSON.
bool makes_json(const db::ParsedExpression& expression) {
  if (expression.type != db::ExpressionType::OPERATOR_CAST)
    return calls_one_of(expression, {"to_json", "json_array", "json_object", "json_merge_patch"});
  const db::LogicalType& type = expression.Cast<db::CastExpression>().cast_type;
  return type.IsJSONType() || (type.id() == db::LogicalTypeId::USER &&
                               base::same_name(db::UserType::GetTypeName(type), "JSON"));
}

/// The day in the value's own zone, as Cypher's date() gives it. A TIMESTAMP has only that in UTC.
std::optional<db::Value> written_day(const Value* value) {
  if (value == nullptr || value->tag() != Value::Tag::kZonedDateTime) return std::nullopt;
  const auto moment = temporal::parse_moment(
      temporal::Kind::date_time, value_as<std::string>(*value), temporal::StatedOffset::trust);
  if (!moment || !std::in_range<std::int32_t>(moment->days)) return std::nullopt;
  return db::Value::DATE(db::date_t(static_cast<std::int32_t>(moment->days)));
}

}  // namespace

StatementParameters::StatementParameters(const Message& given, bool times_are_text) {
  for (std::size_t i = 0; i < given.names.size(); ++i) {
    Value::List parts = value_as<Value::List>(given.values[i]);
    for (Value& part : parts) {
      has_far_time_ |= !fits_timestamp(value_as<DateTime>(part));
      has_false_text_ |= std::isnan(value_as<double>(part));
      if (field<std::uint64_t>(value_as<Message>(part), "tag") == 0) continue;
      has_time_with_text_ = true;
      if (times_are_text) part = Value(std::string(field(value_as<Message>(part), "text")));
    }
    set_field(values_, given.names[i], unflatten(parts));
  }
}

const Value* StatementParameters::document_of(const db::ParsedExpression& expression) const {
  if (expression.type != db::ExpressionType::VALUE_PARAMETER) return nullptr;
  const Value& value = field_value(values_, expression.Cast<db::ParameterExpression>().identifier);
  return is_document(value) ? &value : nullptr;
}

void StatementParameters::replace(Parsed& parameter, db::Value constant) {
  replaced_.insert(parameter->Cast<db::ParameterExpression>().identifier);
  const std::string alias = parameter->alias;
  parameter = db::make_uniq<db::ConstantExpression>(std::move(constant));
  parameter->alias = alias;
}

void StatementParameters::replace_documents(Parsed& expression, bool is_extended) {
  if (const Value* const document = document_of(*expression))
    return replace(expression, json_of(*document, is_extended));
  const auto descend = [&](Parsed& child) { replace_documents(child, is_extended); };
  if (expression->type == db::ExpressionType::CASE_EXPR) {
    auto& choice = expression->Cast<db::CaseExpression>();
    for (auto& each : choice.case_checks) descend(each.then_expr);
    return descend(choice.else_expr);
  }
  // Beside JSON in a list, a string would be read as JSON text.
  const bool lists_documents =
      calls_one_of(*expression, {"list_value"}) &&
      std::ranges::all_of(expression->Cast<db::FunctionExpression>().children,
                          [&](const Parsed& each) { return document_of(*each) != nullptr; });
  if (lists_documents || makes_json(*expression) || calls_one_of(*expression, {"struct_pack"}) ||
      expression->type == db::ExpressionType::OPERATOR_COALESCE)
    db::ParsedExpressionIterator::EnumerateChildren(*expression, descend);
}

void StatementParameters::assign(Parsed& value, const db::LogicalType& column,
                                 bool is_extended_json) {
  if (column.IsJSONType()) return replace_documents(value, is_extended_json);
  const Value* const given = document_of(*value);
  if (column.id() == db::LogicalTypeId::DATE) {
    if (auto day = written_day(given)) replace(value, *std::move(day));
  }
  if (given == nullptr || !holds_strings(column)) return;
  // As a TIMESTAMP, it would lose its offset on the way to a string.
  if (given->is<std::string>()) return replace(value, db::Value(*given->as<std::string>()));
  db::Value constant = value_of_type(*given, common_type({given}, true));
  if (is_false_text(constant)) refuse_false_text();
  if (constant.type() != common_type({given}, false)) replace(value, std::move(constant));
}

void StatementParameters::check_assigned(const db::Value& value,
                                         const db::LogicalType& column) const {
  if (has_false_text_ && holds_strings(column) && is_false_text(value)) refuse_false_text();
}

void StatementParameters::keep_zones(db::ParsedExpression& expression) {
  if (expression.type == db::ExpressionType::OPERATOR_CAST) {
    auto& cast = expression.Cast<db::CastExpression>();
    if (cast.cast_type.id() == db::LogicalTypeId::DATE) assign(cast.child, cast.cast_type, false);
  }
  if (!calls_one_of(expression, {"timezone"})) return;
  // AT TIME ZONE would read a TIMESTAMP as a local time of that zone.
  db::ParsedExpressionIterator::EnumerateChildren(expression, [&](Parsed& child) {
    const Value* const value = document_of(*child);
    if (value != nullptr && (value->is<DateTime>() || value->tag() == Value::Tag::kZonedDateTime))
      child = db::make_uniq<db::CastExpression>(db::LogicalType::TIMESTAMP_TZ, std::move(child));
  });
}

void StatementParameters::find_uses(Parsed& expression) {
  keep_zones(*expression);
  if (makes_json(*expression)) replace_documents(expression, false);
  if (expression->type == db::ExpressionType::SUBQUERY)
    find_uses(*expression->Cast<db::SubqueryExpression>().subquery->node);
  db::ParsedExpressionIterator::EnumerateChildren(*expression,
                                                  [&](Parsed& child) { find_uses(child); });
}

void StatementParameters::find_uses(db::QueryNode& node) {
  db::ParsedExpressionIterator::EnumerateQueryNodeChildren(node, [&](Parsed& expression) {
    const std::string column_name = expression->GetName();
    const std::size_t before = replaced_.size();
    find_uses(expression);
    if (replaced_.size() != before) expression->alias = column_name;
  });
}

void StatementParameters::adapt_to_uses(db::SQLStatement& query) {
  if (query.type == db::StatementType::SELECT_STATEMENT &&
      std::ranges::any_of(values_.values, is_document))
    find_uses(*query.Cast<db::SelectStatement>().node);
}

db::Value StatementParameters::value_of(const std::string& name, std::string_view statement,
                                        const db::vector<db::LogicalType>& columns) {
  const Value& value = field_value(values_, name);
  if (std::ranges::any_of(values_.names, [&](const std::string& each) {
        return each != name && base::same_name(each, name) &&
               (statement.find('$' + each) != std::string_view::npos ||
                statement.find("$\"" + each) != std::string_view::npos);
      }))
    throw db::InvalidInputException("two parameters are named $" + name +
                                    ", because SQL ignores case; rename one");
  try {
    const bool mixes_as_text =
        std::ranges::any_of(columns, holds_strings) && std::ranges::none_of(columns, has_json);
    const db::LogicalType type = common_type({&value}, mixes_as_text);
    has_false_text_ |= has_json(type) && !replaced_.contains(name);
    return value_of_type(value, type);
  } catch (const db::ConversionException&) {
    // DuckDB wants a value even if no use of the parameter is left.
    if (replaced_.contains(name)) return json_of(value, true);
    throw;
  }
}

}  // namespace braid::sql
