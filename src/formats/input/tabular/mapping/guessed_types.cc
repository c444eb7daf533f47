// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/guessed_types.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_amount.h"

namespace braid::tabular {
namespace guessed {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

bool is_time(ScalarKind kind) { return kind == ScalarKind::date || kind == ScalarKind::date_time; }

bool has_only_digits_and_points(std::string_view text) {
  return std::ranges::all_of(text.substr(text.starts_with('-') ? 1 : 0),
                             [](char c) { return base::is_digit(c) || c == '.'; });
}

bool keeps_float(const Cell& cell, const Column& column, ScalarKind kind, const Value& value) {
  constexpr std::size_t kExactDigitsMax = 15;
  if (cell.kind == Cell::Kind::kValue) {
    const bool is_nan =
        value.is<double>() ? std::isnan(*value.as<double>()) : std::isnan(*value.as<float>());
    return is_nan || columnar::holds(kind, columnar::convert_exactly(cell.value, kind));
  }
  const std::string_view text = base::trim_blanks(cell.text);
  if (kind == ScalarKind::f64)
    return text.size() <= kExactDigitsMax || !is_plain_integer(text) ||
           fmt::format("{:.0f}", *value.as<double>()) == text;
  load::Warnings warnings;
  Value again;
  return !read_cell(cell, column, {.kind = kind, .enum_values = {}}, 0, warnings, again) &&
         !warnings.has("float_precision", column.name);
}

/// As a spreadsheet or a ledger formats it, unlike a code or a telephone number.
bool is_formatted_number(std::string_view text) {
  for (const std::string_view separator : {"\u00A0", "\u202F", "'", "\u2019"}) {
    if (text.find(separator) != std::string_view::npos) return !text.starts_with('+');
  }
  return text.find_first_of(".,") != std::string_view::npos &&
         looks_like_number(base::trim(text, "()-"));
}

/// The fast path, for cells that inference would plainly give such a type.
bool is_plainly(const Cell& cell, const Column& column, const PropertyType& type) {
  const std::string_view text = base::trim_blanks(cell.text);
  const bool is_value = cell.kind == Cell::Kind::kValue;
  if (type.shape == Shape::list) {
    if (type.kind == ScalarKind::string && text.starts_with('[')) return true;
    return cell.kind == Cell::Kind::kJson && columnar::is_numeric(type.kind) &&
           text.find('"') == std::string_view::npos;
  }
  if (is_time(type.kind)) {
    if (column.values.time_unit != TimeUnit::kDefault) return true;
    return is_value ? cell.value.is<Date>() || cell.value.is<DateTime>()
                    : !has_only_digits_and_points(text) || std::ranges::count(text, '.') == 2;
  }
  if (type.kind == ScalarKind::boolean) return base::is_one_of(text, {"true", "false"});
  if (is_value) return false;
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  const bool is_padded = digits.size() > 1 && digits[0] == '0' && base::is_digit(digits[1]);
  return (!is_padded && has_only_digits_and_points(text)) || looks_like_number(text) ||
         (!is_padded && is_formatted_number(text)) || evident_amount(text, column.has_money);
}

bool is_readable(const Cell& cell, const Column& column, ScalarKind kind) {
  load::Warnings unused;
  Value value;
  return !read_cell(cell, column, {.kind = kind, .enum_values = {}}, 0, unused, value);
}

bool needs_option(const Cell& cell, Column column, ScalarKind kind) {
  if (!is_time(kind) && !(columnar::is_numeric(kind) && looks_like_number(cell.text))) return false;
  const ScalarKind wide = is_time(kind) ? ScalarKind::date_time : ScalarKind::f64;
  if (is_readable(cell, column, wide)) return false;
  for (const auto& [mark, order] :
       {std::pair('.', DateOrder::kMonthFirst), std::pair(',', DateOrder::kDayFirst)}) {
    column.values.decimal_mark = mark;
    column.values.date_order = order;
    column.values.years_from = 2000;
    if (is_readable(cell, column, wide)) return true;
  }
  return false;
}

}  // namespace
}  // namespace guessed

bool keeps_cell(const Cell& cell, const HeaderField& field, const Column& column,
                const columnar::PropertyType& type, const Value& value) {
  using columnar::ScalarKind;
  const bool is_scalar = type.shape == columnar::Shape::scalar;
  if (value.is_null() || (!is_scalar && type.shape != columnar::Shape::list) ||
      type.kind == ScalarKind::json || type.kind == ScalarKind::blob ||
      (is_scalar && type.kind == ScalarKind::string) ||
      (cell.kind == Cell::Kind::kValue && cell.value == value))
    return true;
  if (!is_scalar && columnar::is_numeric(type.kind) && cell.kind == Cell::Kind::kValue &&
      cell.value.is<Value::Vector>())
    return true;
  if (is_scalar && columnar::is_numeric(type.kind) && !columnar::is_integer(type.kind) &&
      field.declared.empty() && !holds_decimals(cell, column) &&
      !guessed::keeps_float(cell, column, type.kind, value))
    return false;
  if (guessed::is_plainly(cell, column, type)) return true;
  if (!is_scalar && value.as<Value::List>()->empty()) return true;
  ColumnProfile profile;
  profile.declare(field, {});
  const bool spells_list = !is_scalar && cell.kind == Cell::Kind::kString;
  profile.add(spells_list ? Cell{.kind = Cell::Kind::kQuoted, .text = cell.text} : cell, field,
              column, 0);
  const columnar::PropertyType own = profile.type();
  return profile.is_blank() ||
         (own.shape == type.shape &&
          (own.kind == type.kind || type.kind == ScalarKind::string ||
           (columnar::is_numeric(own.kind) && columnar::is_numeric(type.kind)) ||
           (guessed::is_time(own.kind) && guessed::is_time(type.kind))));
}

bool needs_wider_type(const Cell& cell, const HeaderField& field, const Column& column,
                      const columnar::PropertyType& type) {
  columnar::PropertyType optional = type;
  optional.nullable = true;
  load::Warnings unused;
  Value value;
  if (!read_cell(cell, column, optional, 0, unused, value))
    return !keeps_cell(cell, field, column, type, value);
  return !field.declared.empty() || !guessed::needs_option(cell, column, type.kind);
}

columnar::PropertyType wider_type(const columnar::PropertyType& one,
                                  const columnar::PropertyType& other) {
  using columnar::ScalarKind;
  using columnar::Shape;
  const auto has = [&](ScalarKind kind) { return one.kind == kind || other.kind == kind; };
  const auto is_sequence = [](Shape shape) {
    return shape == Shape::list || shape == Shape::vector;
  };
  columnar::PropertyType wider;
  if (has(ScalarKind::json)) wider.kind = ScalarKind::json;
  if (is_sequence(one.shape) != is_sequence(other.shape)) return wider;
  if (is_sequence(one.shape)) wider.shape = Shape::list;
  if (one.kind == other.kind) {
    wider.kind = one.kind;
  } else if (columnar::is_integer(one.kind) && columnar::is_integer(other.kind)) {
    wider.kind = other.kind == ScalarKind::u64 ? ScalarKind::u64 : ScalarKind::i64;
  } else if (columnar::is_numeric(one.kind) && columnar::is_numeric(other.kind)) {
    wider.kind = ScalarKind::f64;
  } else if (guessed::is_time(one.kind) && guessed::is_time(other.kind)) {
    wider.kind = ScalarKind::date_time;
  }
  return wider;
}

load::ValueProblem misfit_problem(const std::string& subject, const columnar::PropertyType& type) {
  return cell_problem(
      fmt::format("{} was inferred as {}, which cannot hold this value as it is written", subject,
                  schema::guess_word(type)),
      columnar::to_string(type), "pass <infer> to widen the type, or correct the value"_refs);
}

load::ValueProblem empty_guess_problem(const PlanIndex& plan, const schema::RecordType& type,
                                       std::size_t property, const HeaderField& field) {
  const schema::Property& own = type.properties[property];
  const std::string& guess = plan.find("guessed", own.name)->arguments[1];
  std::string cause = "had no value";
  std::string remedy =
      "pass <infer>, which gives it their type, or confirms String if it holds text by now"_refs;
  if (guess == schema::kEmptyListsGuess) {
    cause = "had only empty lists";
    remedy = "pass <infer> to give it a type that holds them"_refs;
  } else if (guess == schema::kBlankGuess) {
    cause = "had only cells such as \"\" and NA, which were stored as text";
    remedy =
        "set those to null with a statement, and then pass <infer>; or keep text "
        "with <infer> and "_refs +
        retype_hint(field.column, field.name, "string");
  }
  const std::string word = schema::guess_word(own.type);
  return cell_problem(fmt::format("{}.{} was inferred as {} when it {}, and these values are of "
                                  "another type",
                                  type.name, own.name, word, cause),
                      word, std::move(remedy));
}

Status check_stated_type(const schema::NamedDeclaration* plan, const schema::RecordType& type,
                         std::size_t property, const HeaderField& field) {
  const schema::Property& own = type.properties[property];
  if (!field.is_requested || own.type.kind != columnar::ScalarKind::string) return Unit{};
  ColumnProfile stated;
  stated.declare(field, {});
  const auto states_it = [&](const schema::LoadClause& clause) {
    if (clause.word != "rename") return false;
    const HeaderField planned = parse_header_field(clause.arguments[1]);
    return planned.name == field.name && planned.declared == field.declared;
  };
  if (stated.type().kind == columnar::ScalarKind::string ||
      schema::find_clause(plan, "inferred") == nullptr ||
      std::ranges::any_of(plan->clauses, states_it))
    return Unit{};
  const std::string suffix = field.declared + (field.is_list ? "[]" : "");
  return column_error(
      ErrorCode::type_error,
      fmt::format("{}.{} is {}, and a load cannot change text to {}", type.name, own.name,
                  schema::guess_word(own.type), suffix),
      field.column,
      fmt::format("load the column into a new property with <infer> and {}, or infer a new "
                  "graph from all files"_refs,
                  retype_hint(field.column, own.name + "_value", suffix)));
}

load::Warning date_serial_warning(const Cell& cell, const HeaderField& field, std::uint64_t line) {
  std::string buffer;
  const std::string_view text = cell_text(cell, buffer);
  const std::string_view days = text.substr(0, text.find('.'));
  if (days.size() != 5 || !is_plain_integer(days) || days < "10000" || days > "60000") return {};
  for (const std::string& word : lower_words(field.name)) {
    if (!is_one_of(word, {"date", "day", "born", "birthday", "birthdate", "dob", "since", "created",
                          "updated", "hired", "joined", "datum"}))
      continue;
    return {.kind = "date_serial",
            .message = fmt::format("{} was read as a number; if it is a spreadsheet's date, format "
                                   "the column as dates and save it again",
                                   excerpt_of(text)),
            .line = line};
  }
  return {};
}

bool is_inferred(const schema::NamedList& plan, bool is_edge, const std::string& type) {
  return schema::find_clause(schema::find_plan(plan, is_edge, type), "inferred") != nullptr;
}

bool has_inferred_types(const schema::NamedList& plan) {
  return std::ranges::any_of(plan, [](const schema::NamedDeclaration& each) {
    return schema::find_clause(&each, "inferred") != nullptr;
  });
}

bool resembles_inferred(const schema::RecordType& type) {
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    if (!type.properties[i].type.nullable && !type.is_key_member(i)) return false;
  }
  return type.uniques.empty() && type.ranges.empty() && type.checks.empty();
}

}  // namespace braid::tabular
