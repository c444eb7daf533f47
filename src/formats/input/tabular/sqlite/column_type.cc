// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/sqlite/column_type.h"

#include <cmath>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "formats/input/time_reader.h"

namespace braid::tabular::sqlite {
namespace {

using columnar::ScalarKind;

std::optional<ScalarKind> kind_of_declaration(std::string_view type) {
  const auto has = [type](std::string_view word) {
    return type.find(word) != std::string_view::npos;
  };
  if (has("bool") || type == "bit") return ScalarKind::boolean;
  if (has("datetime") || has("timestamp")) return ScalarKind::date_time;
  if (type == "date") return ScalarKind::date;
  if (has("int")) return ScalarKind::i64;
  if (has("char") || has("clob") || has("text")) return ScalarKind::string;
  if (has("blob")) return ScalarKind::blob;
  if (has("real") || has("floa") || has("doub") || has("money")) return ScalarKind::f64;
  if (has(",")) return has(",0)") || has(", 0)") ? ScalarKind::i64 : ScalarKind::f64;
  return std::nullopt;
}

bool is_time_kind(std::optional<ScalarKind> kind) {
  return kind == ScalarKind::date || kind == ScalarKind::date_time;
}

/// The result for a blob is empty.
std::string stored_text(const Value& stored) {
  if (const auto* const number = stored.as<std::int64_t>()) return std::to_string(*number);
  if (const auto* const number = stored.as<double>()) return fmt::format("{}", *number);
  return stored.is<std::string>() ? *stored.as<std::string>() : "";
}

/// Only for the years 1600 to 2200, so that other numbers are not mistaken for Julian days.
std::optional<DateTime> julian_time(const Value& stored) {
  const auto* const whole = stored.as<std::int64_t>();
  if (whole == nullptr && !stored.is<double>()) return std::nullopt;
  const double days = whole != nullptr ? static_cast<double>(*whole) : *stored.as<double>();
  if (days < 2'305'447.5 || days > 2'524'593.5) return std::nullopt;
  return DateTime{std::llround((days - 2'440'587.5) * 86'400'000)};
}

/// Returns `stored` if it is not a time.
Value stored_time(const Value& stored, ScalarKind kind, const load::ValueContext& context) {
  std::string text = stored_text(stored);
  if (!stored.is<std::string>() && context.options.time_unit == TimeUnit::kDefault) {
    const auto time = julian_time(stored);
    if (!time) return stored;
    context.warn("time_unit", [&] {
      return fmt::format("{} was read as a Julian day, which is {}; otherwise {}", text,
                         columnar::to_text(*time), load::kTimeUnitRemedy);
    });
    text = columnar::to_text(*time);
  }
  for (const ScalarKind tried : {kind, ScalarKind::date_time}) {
    Value time;
    if (!text.empty() && !load::read_time(text, tried, context, time)) return time;
  }
  return stored;
}

}  // namespace

ColumnType::ColumnType(const DeclaredColumn& declared, const ValueOptions& options)
    : declared_(declared), options_(options), declared_kind_(kind_of_declaration(declared.type)) {}

bool ColumnType::is_encoded() const {
  return declared_kind_ == ScalarKind::boolean || is_time_kind(declared_kind_);
}

Value ColumnType::decoded(const Value& stored, std::uint64_t line) {
  const std::string text = stored_text(stored);
  if (std::ranges::count(options_.null_values, text) > 0) return stored;
  if (is_time_kind(declared_kind_))
    return stored_time(stored, *declared_kind_,
                       {options_, decoding_warnings_, declared_.name, line});
  if (base::is_one_of(text, {"1", "true", "t", "yes", "y"})) return true;
  if (base::is_one_of(text, {"0", "false", "f", "no", "n"})) return false;
  return stored;
}

void ColumnType::add(const Value& stored, std::uint64_t line) {
  stored_.add(stored, line, options_);
  if (is_encoded()) decoded_.add(decoded(stored, line), line, options_);
}

Column ColumnType::settle(load::Warnings& warnings) {
  const std::optional<ScalarKind> kind = decoded_.kind();
  is_decoded_ = kind == ScalarKind::boolean || is_time_kind(kind);
  if (declared_kind_ == ScalarKind::f64 && stored_.kind() == ScalarKind::i64) {
    ValueTally with_fraction = stored_;  // SQLite stores the decimal 2.00 as an integer
    with_fraction.add(0.5, 1, options_);
    if (with_fraction.kind() == ScalarKind::f64) stored_ = with_fraction;
  }
  Column column = (is_decoded_ ? decoded_ : stored_).column(declared_.name, options_, warnings);
  if (stored_.is_empty()) {
    if (declared_kind_) column.type = optional_type(*declared_kind_);
  } else if (is_time_kind(kind)) {
    for (const load::Warning& warning : decoding_warnings_.all()) warnings.add(warning);
    column.restore = [kind, options = options_](const Value& value) {
      load::Warnings reported;
      return value.is<std::string>() ? stored_time(value, *kind, {options, reported, {}, 0})
                                     : value;
    };
  } else if (is_encoded() && !is_decoded_) {
    warnings.add(
        {.kind = "declared_type",
         .message = declared_kind_ == ScalarKind::boolean
                        ? "not all values are true or false, so they were read as stored"
                        : "not all values are clearly dates, so they were read as stored; pass "
                          "<time_unit> for numbers, and <date_order> or <null> for text"_refs,
         .column = declared_.name});
  }
  return column;
}

void ColumnType::decode(Value& stored) {
  // A time in text keeps its spelling for a String property, and Column::restore decodes it.
  if (is_decoded_ && !(is_time_kind(declared_kind_) && stored.is<std::string>()))
    stored = decoded(stored, 0);
}

}  // namespace braid::tabular::sqlite
