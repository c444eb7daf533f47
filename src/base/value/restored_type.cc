// SPDX-License-Identifier: Apache-2.0
#include "base/value/restored_type.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/value/base64.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/json_reader.h"
#include "base/value/number.h"
#include "base/value/point.h"
#include "base/value/value_text.h"

namespace braid::columnar {
namespace restoring {
namespace {

using temporal::Kind;
using Tag = Value::Tag;

/// From here on, a float stands for several integers.
constexpr double kRoundedMin = 0x1p53;

Tag tag_of(const Value& value) {
  if (value.is<Date>()) return Tag::kDate;
  return value.is<DateTime>() ? Tag::kZonedDateTime : value.tag();
}

/// The nearest float, if the value is an integer.
std::optional<double> rounded_integer(const Value& value) {
  if (const auto* const number = value.as<std::int64_t>()) return static_cast<double>(*number);
  if (const auto* const number = value.as<std::uint64_t>()) return static_cast<double>(*number);
  return std::nullopt;
}

/// It is the same for 3 and 3.0, and for a date and its text.
std::string untyped_text(const Value& value) {
  std::string text;
  append_json(text, value);
  return text;
}

/// Whether a program that keeps integers as floats would print `number` with these digits.
bool is_printed_as(double number, const std::string& digits) {
  std::array<char, 32> buffer{};
  char* const first = buffer.data();
  const auto end =
      std::to_chars(first, first + buffer.size(), number, std::chars_format::scientific);
  std::string shortest(first, std::find(first, end.ptr, 'e'));
  std::erase(shortest, '.');
  shortest.resize(digits.size(), '0');
  return digits == shortest || digits == fmt::format("{:.0f}", number);
}

Result<Value> over_integer(const Value& given, const Value& model, Restoring how) {
  const double stored = *rounded_integer(model);
  if (const auto* const text = given.as<std::string>()) {  // from `safe_integers`
    if (how.notation != Notation::kJson) return given;
    const Result<Value> number = read_json(*text, {.levels_max = 1});
    const std::optional<double> size = number ? rounded_integer(*number) : std::nullopt;
    return size && std::abs(*size) >= kRoundedMin ? *number : given;
  }
  if (!how.is_replaced) return given;
  if (const auto* const real = given.as<double>()) return *real == stored ? model : given;
  if (how.notation != Notation::kJson || std::abs(stored) < kRoundedMin || given == model ||
      rounded_integer(given) != stored || !is_printed_as(stored, untyped_text(given)))
    return given;
  return Error(ErrorCode::type_error,
               untyped_text(given) + " is the stored integer, rounded as JavaScript rounds it")
      .with("remedy", "pass the integer as a string; to store this one, use toInteger()");
}

Value over_float(const Value& given, const Value& model, Restoring how) {
  const double stored = *model.as<double>();
  if (const auto* const text = given.as<std::string>()) {
    Result<Value> number = from_extended_json(Value::Object{{"$float"}, {*text}});
    return number ? *std::move(number) : given;
  }
  if (given.is_null()) {  // pandas has one marker for both
    return how.is_replaced && how.notation == Notation::kFrame && std::isnan(stored) ? model
                                                                                     : given;
  }
  const std::optional<double> number = rounded_integer(given);
  if (!number) return given;
  if (how.is_replaced && *number == stored) return model;
  return number_as(given, ScalarKind::f64).value_or(given);
}

/// The type whose usual ISO 8601 form the text has.
std::optional<Kind> kind_spelled_by(std::string_view text) {
  constexpr std::size_t kYearSize = 4;
  constexpr std::size_t kMonthAndDaySize = 6;
  const auto has_zone = [](std::string_view time) {
    return time.find_first_of("Z+-[") != std::string_view::npos;
  };
  if (text.size() > 2 && text[2] == ':') return has_zone(text) ? Kind::time : Kind::local_time;
  const std::size_t year_end = text.find_first_not_of("0123456789", 1);
  if (year_end < kYearSize || year_end == std::string_view::npos ||
      text.size() < year_end + kMonthAndDaySize || text[year_end] != '-' ||
      text[year_end + 3] != '-')
    return std::nullopt;
  const std::string_view time = text.substr(year_end + kMonthAndDaySize);
  if (time.empty()) return Kind::date;
  return has_zone(time) ? Kind::date_time : Kind::local_date_time;
}

/// Nothing if the type of the model would drop a part of the moment, or need a zone to be guessed.
std::optional<temporal::Moment> in_kind_of(temporal::Moment moment, const Value& model) {
  const auto wanted = static_cast<Kind>(tag_of(model));
  if (moment.kind == wanted) return moment;
  const auto* const text = model.as<std::string>();
  const bool is_utc = wanted == Kind::date_time && (text == nullptr || text->ends_with('Z'));
  const bool is_midnight = moment.nanos == 0 && moment.zone == temporal::Zone();
  const bool fits = wanted == Kind::date
                        ? is_midnight
                        : !has_zone(moment.kind) && (is_utc || wanted == Kind::local_date_time);
  if (!fits || !has_date(moment.kind)) return std::nullopt;
  moment.kind = wanted;
  return moment;
}

Result<Value> text_over_moment(const std::string& text, const Value& model) {
  const std::size_t first = text.starts_with('+') || text.starts_with('-') ? 1 : 0;
  if (text.size() <= first || !base::is_digit(text[first])) return Value(text);
  if (const std::optional<Kind> kind = kind_spelled_by(text)) {
    std::string iso = text;
    std::ranges::replace(iso, ' ', 'T');
    const auto moment = temporal::parse_moment(*kind, iso, temporal::StatedOffset::trust);
    if (const auto fitting = moment ? in_kind_of(*moment, model) : std::nullopt)
      return canonical_temporal(tag_of(model), temporal::to_text(*fitting));
  }
  constexpr std::array<std::string_view, 5> kExamples = {
      "2026-01-31", "09:30", "09:30+01:00", "2026-01-31T09:30", "2026-01-31T09:30+01:00"};
  const Tag tag = tag_of(model);
  return Error(ErrorCode::type_error,
               fmt::format("the text \"{}\" is not a {}, which is the stored type",
                           base::excerpt(text), temporal::name_of(static_cast<Kind>(tag))))
      .with("remedy", fmt::format("write it like \"{}\"; to change the type, use a function such "
                                  "as toString() or datetime()",
                                  kExamples[static_cast<std::size_t>(tag) - 1]));
}

Result<Value> text_over_tagged(const std::string& text, const Value& model) {
  const Tag tag = tag_of(model);
  if (tag < Tag::kDuration) return text_over_moment(text, model);
  Result<Value> value = canonical_temporal(tag, text);
  if (value || (tag == Tag::kPoint && text.starts_with(kPointPrefix))) return value;
  return Value(text);
}

/// pandas has timestamps for dates, and counts 24 hours as a day.
Result<Value> time_over_tagged(const Value& given, const Value& model, Restoring how) {
  const auto* const text = given.as<std::string>();
  if (text == nullptr || how.notation == Notation::kJson) return given;
  if (given.tag() == Tag::kLocalDateTime && tag_of(model) == Tag::kDate) {
    const auto moment =
        temporal::parse_moment(Kind::local_date_time, *text, temporal::StatedOffset::trust);
    const auto day = moment ? in_kind_of(*moment, model) : std::nullopt;
    return day ? canonical_temporal(Tag::kDate, temporal::to_text(*day)) : given;
  }
  if (!how.is_replaced || given.tag() != Tag::kDuration || model.tag() != Tag::kDuration)
    return given;
  const auto fresh = temporal::parse_duration(*text);
  const auto stored = temporal::parse_duration(*model.as<std::string>());
  const bool is_same = fresh && stored && fresh->months == stored->months &&
                       fresh->average_ns() == stored->average_ns();
  return is_same ? model : given;
}

/// The first element if all but the nulls have its type, and otherwise null.
Value typical_element(const Value::List& list) {
  const auto first = std::ranges::find_if_not(list, &Value::is_null);
  const auto is_alike = [&](const Value& each) {
    return each.is_null() || is_same_type(each, *first);
  };
  return first != list.end() && std::ranges::all_of(list, is_alike) ? *first : Value();
}

/// The model of an element is the stored one that it spells, wherever that is. Failing that, it is
/// the one in its place if the length is unchanged, and otherwise a typical one.
Result<Value> restore_list(const Value::List& given, const Value::List& model, Restoring how) {
  const Value typical = typical_element(model);
  const bool has_places = how.is_replaced && given.size() == model.size();
  std::map<std::string, const Value*> by_text;
  Value::List out;
  out.reserve(given.size());
  for (std::size_t i = 0; i < given.size(); ++i) {
    const Value* own = has_places ? &model[i] : nullptr;
    if (own != nullptr && given[i] == *own) {
      out.push_back(*own);
      continue;
    }
    const std::string text = how.is_replaced ? untyped_text(given[i]) : std::string();
    if (how.is_replaced && (own == nullptr || untyped_text(*own) != text)) {
      if (by_text.empty()) {
        for (const Value& each : model) by_text.try_emplace(untyped_text(each), &each);
      }
      if (const auto found = by_text.find(text); found != by_text.end()) own = found->second;
    }
    Restoring inner = how;
    inner.is_replaced = own != nullptr && !own->is_null();
    BRAID_ASSIGN(out.emplace_back(),
                 restore_type(given[i], inner.is_replaced ? *own : typical, inner));
  }
  return Value(std::move(out));
}

Result<Value> restore_object(const Value& given, const Value& model, Restoring how) {
  const Value::Object& members = *given.as<Value::Object>();
  const auto* const stored = model.as<Value::Object>();
  if (stored == nullptr) return how.reads_markers ? from_extended_json(given) : given;
  const Value none;
  Value::Object out{members.names, {}};
  for (std::size_t i = 0; i < members.names.size(); ++i) {
    const Value* const own = find_member(*stored, members.names[i]);
    BRAID_ASSIGN(out.values.emplace_back(),
                 restore_type(members.values[i], own != nullptr ? *own : none, how));
  }
  return Value(std::move(out));
}

/// The value of a cell that holds JSON text, as a column of maps or of mixed types does.
std::optional<Value> json_in_cell(const std::string& text, const Value& model, Restoring how) {
  if (how.notation == Notation::kJson || model.is_null()) return std::nullopt;
  const bool is_container = model.is<Value::Object>() || model.is<Value::List>();
  if (is_container) {
    Result<Value> parsed = read_json(text, {.levels_max = kDocumentDepthMax});
    if (!parsed || !is_same_type(*parsed, model)) return std::nullopt;
    Result<Value> sorted = canonical_document(*parsed);
    return sorted ? std::optional(*std::move(sorted)) : std::nullopt;
  }
  if (how.notation != Notation::kFrame || !how.is_replaced) return std::nullopt;
  std::string stored;
  append_plain_json(stored, model);
  return text == stored ? std::optional(model) : std::nullopt;
}

}  // namespace
}  // namespace restoring

bool is_same_type(const Value& left, const Value& right) {
  const Value::Tag tag = restoring::tag_of(left);
  return tag == restoring::tag_of(right) &&
         (tag != Value::Tag::kNone || left.variant().index() == right.variant().index());
}

Result<Value> restore_type(const Value& given, const Value& model, Restoring how) {
  if (const auto* const list = given.as<Value::List>()) {
    const Value::List none;
    const auto* const stored = model.as<Value::List>();
    return restoring::restore_list(*list, stored != nullptr ? *stored : none, how);
  }
  if (given.is<Value::Object>()) return restoring::restore_object(given, model, how);
  const bool has_tag = restoring::tag_of(model) != Value::Tag::kNone;
  if (given.tag() != Value::Tag::kNone)
    return has_tag ? restoring::time_over_tagged(given, model, how) : given;
  const auto* const text = given.as<std::string>();
  if (text != nullptr) {
    if (const std::optional<Value> cell = restoring::json_in_cell(*text, model, how))
      return restore_type(*cell, model, how);
    if (has_tag) return restoring::text_over_tagged(*text, model);
  }
  if (model.is<double>()) return restoring::over_float(given, model, how);
  if (restoring::rounded_integer(model)) return restoring::over_integer(given, model, how);
  if (text == nullptr || !model.is<Blob>()) return given;
  std::optional<std::string> bytes = parse_base64(*text);
  return bytes ? Value(Blob{*std::move(bytes)}) : given;
}

}  // namespace braid::columnar
