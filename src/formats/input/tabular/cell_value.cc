// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/cell_value.h"

#include <algorithm>
#include <cmath>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "base/value/convert.h"
#include "base/value/document_text.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/python_literal.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_list.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/tabular/written_point.h"
#include "formats/input/time_reader.h"

namespace braid::tabular {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;
using load::Refusal;
using load::Refused;

constexpr const char* kDecimalMarkRemedy = "pass <decimal_mark .> or <decimal_mark ,>"_refs;

// A type that is no enumeration has no members of its own, so these can mark it.
constexpr std::string_view kPointMark = "point";
constexpr std::string_view kNullElementsMark = "null elements";

bool has_type_mark(const PropertyType& type, std::string_view mark) {
  return !type.enum_values.empty() && type.shape != Shape::enumeration &&
         type.enum_values.front() == mark;
}

Refusal other_unit(const std::string& found) {
  return {.message = "found " + found,
          .remedy =
              "write all values in one unit, or keep them as text: in a String property, or "
              "with <rename 'COLUMN=NAME:string'>"_refs};
}

Refused read_points(const Cell& cell, char delimiter, const PropertyType& type, Value& out) {
  std::string buffer;
  const std::string_view text = base::trim_blanks(cell_text(cell, buffer));
  out = Value();
  if (text.empty() || is_missing_word(text)) return std::nullopt;
  const std::string& crs = type.enum_values.back();
  Result<Value> read = type.shape == Shape::list ? read_written_points(text, delimiter, crs)
                                                 : read_written_point(text, crs);
  if (!read) return Refusal{.message = read.error().message()};
  out = *std::move(read);
  return std::nullopt;
}

/// Converts one cell. A missing value becomes null; read() then checks that the type allows it.
class CellConverter {
 public:
  CellConverter(const Column& column, std::uint64_t line, load::Warnings& warnings)
      : column_(column), context_{column.values, warnings, column.name, line} {}

  Refused read(const Cell& cell, const PropertyType& type, Value& out) {
    if (Refused refused = from_cell(cell, type, out)) return refused;
    if (is_float(type.kind) && cell.kind != Cell::Kind::kValue) check_digits(cell.text, out);
    if (holds_decimals(cell, column_)) check_element_digits(cell.text, out);
    if (cell.kind == Cell::Kind::kText && cell.text == "\\N" && out.is<std::string>()) {
      context_.warn("null_word", [] {
        return "\\N was stored as text; if it means a missing value, pass <null '\\N'>"_refs;
      });
    }
    if (cell.is_trimmed && type.kind == ScalarKind::string && type.shape == Shape::scalar &&
        column_.values.spaces == OuterSpaces::kDefault) {
      // Without a column, so that a padded file gets one warning.
      load::ValueContext{column_.values, context_.warnings, {}, context_.line}.warn(
          "outer_spaces", [] {
            return "spaces around an unquoted value were removed; pass <spaces keep> or <spaces "
                   "trim>"_refs;
          });
    }
    if (!out.is_null() || type.nullable) return std::nullopt;
    return Refusal{.message = "the value is missing, and the property is required",
                   .remedy = "fill in the value, or make the property optional with '?'"};
  }

  /// The element of a list that was refused.
  std::optional<std::size_t> element() const { return element_; }

 private:
  static PropertyType scalar(ScalarKind kind) {
    return {.kind = kind, .enum_values = {}, .nullable = true};
  }
  static bool is_sequence(const PropertyType& type) {
    return type.shape == Shape::list || type.shape == Shape::vector;
  }
  static bool is_time(ScalarKind kind) {
    return kind == ScalarKind::date || kind == ScalarKind::date_time;
  }
  static bool is_float(ScalarKind kind) {
    return kind == ScalarKind::f32 || kind == ScalarKind::f64;
  }
  static Refusal too_large() {
    return {ErrorCode::resource_limit, "a value may have at most 64 MiB"};
  }
  static Refused store(Value value, Value& out) {
    out = std::move(value);
    return std::nullopt;
  }
  static Refused store_checked(Value value, const PropertyType& type, Value& out) {
    const Status fits = columnar::check_value(type, value);
    if (fits) return store(std::move(value), out);
    if (fits.error().code() == ErrorCode::resource_limit) return too_large();
    return Refusal{.message = "found " + columnar::describe(value)};
  }
  static std::string json_of(const Value& value) {
    std::string json;
    columnar::append_json(json, value, {.blob_prefix = true});
    return json;
  }

  void check_digits(std::string_view text, const Value& value) const {
    const auto* const wide = value.as<double>();
    const auto* const narrow = value.as<float>();
    if (context_.warnings.has("float_precision", column_.name)) return;
    if (wide != nullptr ? !loses_digits(text, *wide)
                        : narrow == nullptr || !loses_digits(text, *narrow))
      return;
    context_.warn("float_precision", [&] {
      return excerpt_of(text) + " was rounded to " + json_of(value) +
             "; to keep all digits, store it as " + (wide != nullptr ? "an integer" : "F64") +
             " or a String";
    });
  }

  void check_element_digits(std::string_view text, const Value& value) const {
    const auto* const list = value.as<Value::List>();
    if (list == nullptr || !is_bracketed_list(text)) return;
    std::size_t index = 0;
    split_bracketed_list(text, true, [&](std::string_view part, bool /*is_quoted*/) {
      if (index < list->size()) check_digits(part, (*list)[index++]);
      return true;
    });
  }

  Refused from_cell(const Cell& cell, const PropertyType& type, Value& out) {
    if (cell.kind == Cell::Kind::kNull) return store({}, out);
    if (has_type_mark(type, kPointMark))
      return read_points(cell, column_.values.list_delimiter, type, out);
    if (type.kind == ScalarKind::json && (cell.kind == Cell::Kind::kValue || column_.restore) &&
        has_non_finite(cell.value)) {
      const auto number = number_in(cell.value);
      if (number && std::isnan(*number)) return store({}, out);
      return Refusal{.message = "found NaN or an infinity, which JSON lacks",
                     .remedy = "replace it with null or a string"};
    }
    if (cell.kind == Cell::Kind::kValue) return from_value(cell.value, type, out);
    if (is_sequence(type) && holds_decimals(cell, column_) && is_bracketed_list(cell.text))
      return from_bracketed(cell.text, type, out);
    if (cell.kind == Cell::Kind::kJson) return from_json_cell(cell.text, type, out);
    if (cell.kind == Cell::Kind::kString && type.kind == ScalarKind::json)
      return from_string(cell.text, out);
    return from_text(cell.text, type, out);
  }

  Refused from_json(std::string_view json, const PropertyType& type, Value& out) {
    columnar::JsonCursor cursor(json);
    if (auto problem = load::read_value(cursor, type, out, &context_)) {
      element_ = problem->element;
      const std::string prefix = "expected " + problem->expected + ": ";
      if (problem->message.starts_with(prefix)) problem->message.erase(0, prefix.size());
      return Refusal{problem->code, std::move(problem->message), std::move(problem->remedy)};
    }
    if (json.find_first_not_of(" \t\r\n", cursor.position()) == std::string_view::npos)
      return std::nullopt;
    return Refusal{ErrorCode::parse_error, "text follows the JSON value"};
  }

  Refused from_json_cell(std::string_view json, const PropertyType& type, Value& out) {
    if (json == "null" || (json == "NaN" && (!is_float(type.kind) || is_sequence(type))))
      return store({}, out);
    if (is_sequence(type) || json.starts_with('"')) return from_json(json, type, out);
    if (type.kind == ScalarKind::string || type.kind == ScalarKind::boolean)
      return from_text(json, type, out);
    return from_json(json, type, out);
  }

  static Refused from_string(std::string_view text, Value& out) {
    if (text.size() > columnar::kValueBytesMax) return too_large();
    return store(std::string(text), out);
  }

  Refused from_text(std::string_view text, const PropertyType& type, Value& out) {
    if (type.shape == Shape::scalar && type.kind == ScalarKind::string)
      return from_string(text, out);
    if (type.shape == Shape::enumeration) return to_member(text, type, out);
    text = base::trim_blanks(text);
    if (text.empty()) return store({}, out);
    if (type.kind == ScalarKind::json) {
      Refused refused = from_json(text, type, out);
      if (!refused || refused->code != ErrorCode::parse_error) return refused;
      if (text.find_first_of("[{\"") != 0) return from_string(text, out);
      const auto json = python_as_json(text);
      return json ? from_json(*json, type, out) : refused;
    }
    if (!base::is_digit(text.front()) && type.kind != ScalarKind::string &&
        marks_missing_value(text)) {
      const bool is_nan = is_float(type.kind) && !is_sequence(type) && base::same_name(text, "nan");
      return is_nan ? from_json("NaN", type, out) : store({}, out);
    }
    if (is_sequence(type)) return to_sequence(text, type, out);
    if (columnar::is_numeric(type.kind)) return to_number(text, type, out);
    if (is_time(type.kind)) return load::read_time(text, type.kind, context_, out);
    if (type.kind == ScalarKind::boolean) return to_bool(text, out);
    return from_json(json_of(std::string(text)), type, out);
  }

  static Refused to_member(std::string_view text, const PropertyType& type, Value& out) {
    const auto& names = type.enum_values;
    if (std::binary_search(names.begin(), names.end(), text)) return store(std::string(text), out);
    text = base::trim_blanks(text);
    const auto matches = [text](const std::string& name) { return base::same_name(name, text); };
    if (std::count_if(names.begin(), names.end(), matches) == 1)
      return store(*std::find_if(names.begin(), names.end(), matches), out);
    if (text.empty()) return store({}, out);
    return Refusal{.message = "found \"" + base::excerpt(text) + '"',
                   .remedy = is_missing_word(text)
                                 ? "if it means a missing value, name it with <null>"_refs
                                 : ""};
  }

  static Refused to_bool(std::string_view text, Value& out) {
    if (base::is_one_of(text, {"true", "t", "yes", "y", "on", "1", "1.0"})) return store(true, out);
    if (base::is_one_of(text, {"false", "f", "no", "n", "off", "0", "0.0"}))
      return store(false, out);
    return Refusal{.message = "found neither true nor false",
                   .remedy = "write true or false, yes or no, or 1 or 0"};
  }

  template <class T>
  bool parse_as(std::string_view text, Value& out) const {
    if (std::is_floating_point_v<T> &&
        (column_.values.decimal_mark == ',' || column_.may_group_with_point))
      return false;
    const std::optional<T> number = base::parse_number<T>(text);
    if (number) out = *number;
    return number.has_value();
  }

  /// The fast path, for numbers as programs write them.
  bool parse_plain(std::string_view text, ScalarKind kind, Value& out) const {
    if (kind == ScalarKind::i64) return parse_as<std::int64_t>(text, out);
    if (kind == ScalarKind::i32) return parse_as<std::int32_t>(text, out);
    if (kind == ScalarKind::u64) return parse_as<std::uint64_t>(text, out);
    if (kind == ScalarKind::u32) return parse_as<std::uint32_t>(text, out);
    return kind == ScalarKind::f64 ? parse_as<double>(text, out) : parse_as<float>(text, out);
  }

  Refused to_number(std::string_view text, const PropertyType& type, Value& out) {
    if (column_.values.unit == kPercentUnit && is_bare_number(text))
      return other_unit("a number without the percent sign of the other values");
    if (parse_plain(text, type.kind, out)) return std::nullopt;
    if (const auto amount = split_amount(text)) return from_amount(*amount, type, out);
    if (base::is_one_of(text, {"inf", "+inf", "infinity", "+infinity"}))
      return from_json("Infinity", type, out);
    if (base::is_one_of(text, {"-inf", "-infinity"})) return from_json("-Infinity", type, out);
    std::string number;
    if (Refused refused = choose_reading(text, is_float(type.kind), number)) return refused;
    if (!is_float(type.kind) && number.find('e') != std::string::npos) {
      const auto real = base::leading_number<double>(number);
      if (std::abs(real) >=
          1e11) {  // from here on, spreadsheets save only the digits that they show
        return Refusal{
            .message = "found a large number with an exponent, which may have been rounded",
            .remedy = "export all its digits: in a spreadsheet, format the column as text"};
      }
    }
    return from_json(number, type, out);
  }

  Refused from_amount(const WrittenAmount& amount, const PropertyType& type, Value& out) {
    const bool is_percent = amount.unit == kPercentUnit;
    if (!amount.unit.empty() && !column_.values.unit.empty() && amount.unit != column_.values.unit)
      return other_unit("the unit " + amount.unit + " among values in " + column_.values.unit);
    if (is_percent && !is_float(type.kind))
      return Refusal{.message = "found a percentage", .remedy = "load it into a float"};
    // Few prices have three decimal places.
    const bool may_have_fraction = is_float(type.kind) && (is_percent || amount.unit.empty());
    std::string number;
    if (Refused refused = choose_reading(amount.number, may_have_fraction, number)) return refused;
    if (is_percent) number += "e-2";
    if (Refused refused = from_json(number, type, out)) return refused;
    if (is_float(type.kind)) check_digits(number, out);
    return std::nullopt;
  }

  Refused choose_reading(std::string_view text, bool may_have_fraction, std::string& number) const {
    const auto with_point = plain_number(text, '.');
    const auto with_comma = plain_number(text, ',');
    if (!with_point && !with_comma) {
      return Refusal{
          .message = "found text that is not a number",
          .remedy =
              text.starts_with('#') || text.find_first_of("0123456789") == std::string_view::npos
                  ? "use the digits 0 to 9, or name the text with <null> if it means null"_refs
                  : "write it like -1234.5, $9.50 or 12%, without any other unit"};
    }
    if (const char mark = column_.values.decimal_mark; mark != 0) {
      number = (mark == ',' ? with_comma : with_point).value_or("");
      if (!number.empty()) return std::nullopt;
      return Refusal{
          .message = std::string("the decimal mark of this column is '") + mark + "'",
          .remedy =
              "write all numbers with one decimal mark, and give it with <decimal_mark>"_refs};
    }
    number = with_point ? *with_point : *with_comma;
    if (!with_comma || with_point == with_comma) return std::nullopt;
    // 1,234 is probably an integer and 1.234 a float. In the other type, neither reading is likely.
    if (with_point && (column_.may_group_with_point ||
                       may_have_fraction == (text.find(',') != std::string_view::npos))) {
      return Refusal{
          .message = "the number is ambiguous: it may be " + *with_point + " or " + *with_comma,
          .remedy = kDecimalMarkRemedy};
    }
    context_.warn("decimal_mark", [&] {
      return std::string("numbers were read with a decimal ") + (with_point ? "point" : "comma") +
             ", which makes this one " + base::excerpt(number, 40) + "; " + kDecimalMarkRemedy;
    });
    return std::nullopt;
  }

  /// Completes the reading of the last element of `list`.
  Refused check_element(Refused refused, const Value::List& list, const PropertyType& type) {
    if (!refused && list.back().is_null() && !has_type_mark(type, kNullElementsMark))
      refused = Refusal{.message = "an element is missing or null",
                        .remedy = "remove it, or load the list into a Json property"};
    if (list.size() > columnar::kValueBytesMax / sizeof(std::uint64_t)) refused = too_large();
    if (refused) element_ = list.size() - 1;
    return refused;
  }

  static Refused store_sequence(Value::List list, const PropertyType& type, Value& out) {
    if (has_type_mark(type, kNullElementsMark)) return store(std::move(list), out);
    if (type.shape == Shape::list) return store_checked(std::move(list), type, out);
    Value::Vector vector;
    for (const Value& number : list) vector.push_back(*number.as<float>());
    return store_checked(std::move(vector), type, out);
  }

  /// Under Neptune's header `name:String[]`, a backslash makes the delimiter part of the element.
  std::string take_element(std::string_view& text) const {
    const char delimiter = column_.values.list_delimiter;
    for (std::string element;; element.back() = delimiter) {
      const std::size_t end = text.find(delimiter);
      element += text.substr(0, end);
      text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
      if (end == std::string_view::npos || !element.ends_with('\\') ||
          column_.name.find(":String") == std::string::npos)
        return element;
    }
  }

  Refused to_sequence(std::string_view text, const PropertyType& type, Value& out) {
    if (is_bracketed_list(text)) return from_bracketed(text, type, out);
    if (Refused refused; from_python(text, type, out, refused)) return refused;
    if (text.starts_with("array([")) return malformed_list();
    if (text.starts_with("[\"") || text.starts_with("['"))
      return Refusal{.message = "the list is not closed: ']' is missing"};
    const char delimiter = column_.values.list_delimiter;
    if (delimiter == ';' && text.find(';') == std::string_view::npos &&
        text.find_first_of(",|") != std::string_view::npos) {
      if (columnar::is_numeric(type.kind)) {
        return Refusal{
            .message = "the elements are not separated by ';'",
            .remedy = "give their separator with <list_delimiter>, or write a JSON array"_refs};
      }
      context_.warn("list_delimiter", [] {
        return std::string("a value with ',' or '|' was read as a list of one element; ") +
               "to split it, pass <list_delimiter>"_refs;
      });
    }
    Value::List list;
    while (!text.empty()) {
      const std::string part = take_element(text);
      if (Refused refused = check_element(
              from_text(base::trim_blanks(part), scalar(type.kind), list.emplace_back()), list,
              type)) {
        if (part.find_first_of(",| ") != std::string_view::npos)
          refused->remedy = "give the separator of the elements with <list_delimiter>"_refs;
        return refused;
      }
    }
    return store_sequence(std::move(list), type, out);
  }

  Refused from_bracketed(std::string_view text, const PropertyType& type, Value& out) {
    Refused refused = from_json(text, type, out);
    if (!refused || refused->code == ErrorCode::resource_limit) return refused;
    refused.reset();
    element_.reset();
    // Without quotes or commas, [555 1234] may be one string.
    const bool may_be_text = type.kind == ScalarKind::string &&
                             text.find_first_of("'\",") == std::string_view::npos &&
                             std::ranges::any_of(text, base::is_digit);
    if (!may_be_text && from_python(text, type, out, refused)) return refused;
    const Column plain = column_of_program();
    CellConverter elements(plain, context_.line, context_.warnings);
    Value::List list;
    const auto add = [&](std::string_view part, bool is_quoted) {
      list.emplace_back();
      if (is_quoted || (part != "null" && part != "NULL" && part != "None"))
        refused = elements.from_text(part, scalar(type.kind), list.back());
      refused = check_element(refused, list, type);
      return !refused;
    };
    if (split_bracketed_list(text, columnar::is_numeric(type.kind), add))
      return store_sequence(std::move(list), type, out);
    return refused ? refused : malformed_list();
  }

  static Refusal malformed_list() {
    return {.message = "the list is malformed, nested or abbreviated",
            .remedy = "write it as a JSON array"};
  }

  /// Programs write the lists in brackets, so their numbers have a decimal point.
  Column column_of_program() const {
    Column plain{.name = column_.name, .values = column_.values};
    plain.values.decimal_mark = '.';
    return plain;
  }

  /// Returns false if the text is not a sequence of Python.
  bool from_python(std::string_view text, const PropertyType& type, Value& out, Refused& refused) {
    using Kind = PythonElement::Kind;
    const Column plain = column_of_program();
    CellConverter elements(plain, context_.line, context_.warnings);
    Value::List list;
    const bool is_list = visit_python_list(text, [&](const PythonElement& element) {
      if (refused) return;
      list.emplace_back();
      if (element.kind != Kind::kNone && (element.kind != Kind::kNaN || is_float(type.kind)))
        refused = elements.from_text(element.text, scalar(type.kind), list.back());
      refused = check_element(refused, list, type);
    });
    if (is_list && !refused) refused = store_sequence(std::move(list), type, out);
    return is_list;
  }

  /// A long double holds every 64-bit integer exactly.
  static std::optional<long double> number_in(const Value& value) {
    if (const auto* const number = value.as<std::int64_t>())
      return static_cast<long double>(*number);
    if (const auto* const number = value.as<double>()) return static_cast<long double>(*number);
    if (const auto* const number = value.as<std::int32_t>())
      return static_cast<long double>(*number);
    if (const auto* const number = value.as<float>()) return static_cast<long double>(*number);
    if (const auto* const number = value.as<std::uint64_t>())
      return static_cast<long double>(*number);
    if (const auto* const number = value.as<std::uint32_t>())
      return static_cast<long double>(*number);
    return std::nullopt;
  }

  Refused from_value(const Value& value, const PropertyType& type, Value& out) {
    const bool is_plain = type.kind != ScalarKind::string && type.kind != ScalarKind::blob &&
                          type.kind != ScalarKind::json && type.shape == Shape::scalar;
    if (value.is_null() || (is_plain && columnar::holds(type.kind, value))) {
      out = value;
      return std::nullopt;
    }
    if (type.kind == ScalarKind::json) {
      std::string json;
      columnar::append_plain_json(json, value);
      return from_json(json, type, out);
    }
    if (const auto* const text = value.as<std::string>()) return from_text(*text, type, out);
    const auto number = number_in(value);
    if (is_sequence(type))
      return number && std::isnan(*number) ? store({}, out) : from_sequence(value, type, out);
    if (number) return from_number(value, *number, type, out);
    if (type.kind == ScalarKind::string || is_time(type.kind)) {
      if (const auto* const date = value.as<Date>())
        return from_text(columnar::to_text(*date), type, out);
      if (const auto* const time = value.as<DateTime>())
        return from_text(columnar::to_text(*time), type, out);
    }
    if (type.kind != ScalarKind::string) return store_checked(value, type, out);
    const auto* const blob = value.as<Blob>();
    if (blob == nullptr) return from_text(json_of(value), type, out);
    if (base::utf8_end(blob->bytes) == blob->bytes.size()) return from_text(blob->bytes, type, out);
    return Refusal{.message = "found bytes that are not UTF-8",
                   .remedy = "make the property a Blob"};
  }

  Refused from_sequence(const Value& value, const PropertyType& type, Value& out) {
    if (const auto* const vector = value.as<Value::Vector>();
        vector != nullptr && type.shape == Shape::list) {
      Value::List members(vector->begin(), vector->end());
      if (type.kind == ScalarKind::f32) return store_sequence(std::move(members), type, out);
      return from_sequence(std::move(members), type, out);
    }
    const bool is_warned = context_.warnings.has("float_precision", column_.name);
    if (auto vector = packed_vector(value, type, /*may_round=*/is_warned))
      return store_checked(*std::move(vector), type, out);
    const auto* const members = value.as<Value::List>();
    if (members == nullptr) return store_checked(value, type, out);
    if (type.shape == Shape::list && is_float(type.kind) && has_only(type.kind, *members))
      return store_sequence(*members, type, out);
    Value::List list;
    list.reserve(members->size());
    for (const Value& member : *members) {
      if (Refused refused =
              check_element(from_value(member, scalar(type.kind), list.emplace_back()), list, type))
        return refused;
    }
    return store_sequence(std::move(list), type, out);
  }

  Refused from_number(const Value& value, long double number, const PropertyType& type,
                      Value& out) {
    if (is_float(type.kind)) return to_float(value, number, type.kind, out);
    if (std::isnan(number)) return store({}, out);
    if (columnar::is_integer(type.kind)) {
      out = columnar::convert_exactly(value, type.kind);
      if (columnar::holds(type.kind, out)) return std::nullopt;
    }
    const bool is_real = value.is<float>() || value.is<double>();
    if (is_real && number == std::trunc(number)) {
      if (std::abs(number) < (value.is<float>() ? 0x1p24L : 0x1p53L))
        return from_json_cell(std::to_string(static_cast<std::int64_t>(number)), type, out);
      if (type.kind != ScalarKind::string) {
        return Refusal{.message = "found a float so large that it may have been rounded",
                       .remedy = "store the column as integers"};
      }
    }
    return from_json_cell(json_of(value), type, out);
  }

  Refused to_float(const Value& value, long double number, ScalarKind kind, Value& out) const {
    const bool is_narrow = kind == ScalarKind::f32;
    constexpr long double kRoundsToInfinity = 0x1.ffffffp127L;
    if (is_narrow && std::isfinite(number) && std::abs(number) >= kRoundsToInfinity)
      return Refusal{.message = "the number is out of range"};
    out = is_narrow ? Value(static_cast<float>(number)) : Value(static_cast<double>(number));
    if (std::isnan(number) || *number_in(out) == number ||
        context_.warnings.has("float_precision", column_.name))
      return std::nullopt;
    // 0.1 is another number in each width, but loses no digit.
    if (json_of(value) == json_of(out)) return std::nullopt;
    context_.warn("float_precision", [&] {
      return json_of(value) + " was rounded to " + json_of(out) +
             "; to keep all digits, store it as " + columnar::describe(value);
    });
    return std::nullopt;
  }

  const Column& column_;
  load::ValueContext context_;
  std::optional<std::size_t> element_;
};

}  // namespace

PropertyType point_type(std::string crs, bool is_list) {
  return {.shape = is_list ? Shape::list : Shape::scalar,
          .enum_values = {std::string(kPointMark), std::move(crs)}};
}

PropertyType with_null_elements(PropertyType list) {
  list.enum_values = {std::string(kNullElementsMark)};
  return list;
}

std::optional<load::ValueProblem> read_cell(const Cell& cell, const Column& column,
                                            const PropertyType& type, std::uint64_t line,
                                            load::Warnings& warnings, Value& out) {
  CellConverter converter(column, line, warnings);
  Refused refused = converter.read(cell, type, out);
  if (!refused) return std::nullopt;
  const std::string expected =
      has_type_mark(type, kPointMark) ? "a point" : columnar::to_string(type);
  return load::ValueProblem{refused->code,
                            "expected " + expected + ": " + refused->message,
                            expected,
                            {.end = cell.text.size()},
                            converter.element(),
                            std::move(refused->remedy)};
}

}  // namespace braid::tabular
