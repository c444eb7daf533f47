// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/scalar_functions.h"

#include <algorithm>
#include <limits>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/calendar.h"
#include "base/value/value_text.h"
#include "query/datum/functions/library.h"
#include "query/datum/functions/unicode.h"
#include "query/datum/temporal_kernels.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/row_function.h"

namespace braid::gq {
namespace {

using columnar::ScalarKind;
using datum::Column;
using datum::Datum;
using datum::Type;
using ir::Operator;

constexpr std::int64_t kDayMs = 86'400'000;

std::int64_t saturated(const Datum& integer) {
  return integer.is(Type::natural) ? std::numeric_limits<std::int64_t>::max() : integer.bits();
}

Result<Datum> substring_of(const Datum* row) {
  std::string_view text = row[0].text();
  text.remove_prefix(functions::prefix_bytes(text, saturated(row[1])));
  if (!row[2].is_null()) text = text.substr(0, functions::prefix_bytes(text, saturated(row[2])));
  return row[0].box() == nullptr ? Datum::view(text) : Datum::string(std::string(text));
}

Result<Datum> length_of(const Datum* row) {
  if (row->is(Type::string)) {
    const std::string_view text = row->text();
    return Datum::integer(functions::count_characters(text));
  }
  return Datum::natural(row->elements().size() / (row->is(Type::path) ? 2 : 1));
}

columnar::CalendarDay calendar_day_of(const Datum& time) {
  return time.is(Type::date) ? columnar::calendar_day(Date{static_cast<std::int32_t>(time.bits())})
                             : columnar::calendar_day(DateTime{time.bits()});
}

Datum calendar_field(Operator op, const Datum& time) {
  const columnar::CalendarDay day = calendar_day_of(time);
  if (op == Operator::year) return Datum::integer(day.year);
  return Datum::integer(op == Operator::month ? day.month : day.day);
}

FunctionPointer calendar_function(Operator op, std::string_view name) {
  return column_function(name, false,
                         [op, name](Arguments arguments, std::size_t rows,
                                    datum::CallContext& context) -> Result<Column> {
                           if (auto fields = datum::moment_fields(*arguments[0], name))
                             return *std::move(fields);
                           return apply_to_rows(
                               [op](const Datum* row) { return calendar_field(op, *row); },
                               arguments, rows, context.budget);
                         });
}

Error unreadable_time(const Error& error) {
  return error.detail("reason") != nullptr ? error : error.with("reason", "text");
}

Result<Datum> as_date(const Datum* row) {
  if (row->is(Type::date)) return *row;
  if (row->is(Type::string)) {
    const Result<Date> parsed = columnar::parse_date(row->text());
    if (!parsed) return unreadable_time(parsed.error());
    return Datum::packed(Type::date, parsed->days);
  }
  const auto date = columnar::date_of(DateTime{row->bits()});
  if (!date) return ir::fault("range", "the day of this time is beyond the range of Date");
  return Datum::packed(Type::date, date->days);
}

Result<Datum> as_date_time(const Datum* row) {
  if (row->is(Type::date_time)) return *row;
  if (row->is(Type::date)) return Datum::packed(Type::date_time, row->bits() * kDayMs);
  const Result<DateTime> parsed = columnar::parse_date_time(row->text());
  if (!parsed) return unreadable_time(parsed.error());
  return Datum::packed(Type::date_time, parsed->ms);
}

/// The number of days from `start` to the same day `months` later, or to the end of a shorter
/// month.
std::int64_t days_in_months(const columnar::CalendarDay& start, std::int64_t months) {
  return temporal::clamped_day({start.year, start.month + months, start.day}) -
         temporal::clamped_day({start.year, start.month, start.day});
}

Result<Datum> shifted(Operator op, const Datum& time, const Datum& count) {
  constexpr std::int64_t kMonthsMax = std::int64_t{1} << 40U;  // more than any DateTime spans
  const bool is_date = time.is(Type::date);
  std::int64_t amount = count.bits();
  if (op == Operator::add_months) {
    amount = days_in_months(calendar_day_of(time), std::clamp(amount, -kMonthsMax, kMonthsMax));
  }
  const std::int64_t unit = is_date || op == Operator::add_ms ? 1 : kDayMs;
  std::int64_t out = 0;
  if (count.is(Type::natural) || __builtin_mul_overflow(amount, unit, &amount) ||
      __builtin_add_overflow(time.bits(), amount, &out) ||
      (is_date && !std::in_range<std::int32_t>(out))) {
    return out_of_range(is_date ? ScalarKind::date : ScalarKind::date_time);
  }
  return Datum::packed(time.type(), out);
}

Result<Datum> time_difference(const Datum* row) {
  std::int64_t out = 0;
  if (__builtin_sub_overflow(row[0].bits(), row[1].bits(), &out)) {
    return out_of_range(ScalarKind::i64);
  }
  return Datum::integer(out);
}

/// Whether the value is now(), moved by constants that are too small to cause an overflow. A
/// comparison with such a value cannot fail, so it can use an index.
bool is_near_now(const ir::Expression& time) {
  constexpr std::int64_t kUnitsMax = 50'000;
  if (time.op == Operator::to_date) return is_near_now(time.operands[0]);
  if (time.op < Operator::add_months || time.op > Operator::add_ms) return time.op == Operator::now;
  const std::int64_t most = time.op == Operator::add_ms ? kUnitsMax * kDayMs : kUnitsMax;
  const auto* const count = time.operands[1].literal.as<std::int64_t>();
  return count != nullptr && *count >= -most && *count <= most && is_near_now(time.operands[0]);
}

/// A function of the library that cannot fail once its arguments are known to be strings.
FunctionPointer string_function(std::string_view name, std::string_view library_name) {
  return column_function(name, false, functions::find(library_name)->scalar->apply);
}

}  // namespace

FunctionPointer function_of(const ir::Expression& expression) {
  const Operator op = expression.op;
  const std::string_view name = ir::spelling_of(op);
  switch (op) {
    case Operator::now:
      return column_function(name, false, [](Arguments, std::size_t, datum::CallContext& context) {
        return Column::constant(Datum::packed(Type::date_time, context.now_ms()));
      });
    case Operator::contains_text: return string_function("contains", "contains");
    case Operator::lower: return string_function(name, "tolower");
    case Operator::upper: return string_function(name, "toupper");
    case Operator::length: return length_function();
    case Operator::substring: return row_function(name, false, substring_of);
    case Operator::year:
    case Operator::month:
    case Operator::day: return calendar_function(op, name);
    case Operator::to_date: return row_function(name, !is_near_now(expression), as_date);
    case Operator::to_date_time:
      return row_function(name, ir::is_text(expression.operands[0].type), as_date_time);
    case Operator::add_months:
    case Operator::add_days:
    case Operator::add_ms:
      return row_function(name, !is_near_now(expression),
                          [op](const Datum* row) { return shifted(op, row[0], row[1]); });
    case Operator::difference: return row_function("-", true, time_difference);
    default: return number_function_of(expression);
  }
}

FunctionPointer row_count_function(std::string clause, std::int64_t if_null, SourceSpan span) {
  return column_function(
      "rows", true,
      [name = std::move(clause), if_null, span](Arguments arguments, std::size_t,
                                                datum::CallContext&) -> Result<Column> {
        const Datum value = (*arguments[0])[0];
        const std::int64_t count = value.is_null() ? if_null : saturated(value);
        if (count >= 0) return Column::constant(Datum::integer(count));
        const Error error(ErrorCode::bad_request,
                          fmt::format("{} is {}; it cannot be negative", name, count));
        return span.length == 0 ? error : error.at(span);
      });
}

FunctionPointer path_elements_function(Type type) {
  return row_function(type == Type::node ? "nodes" : "edges", false, [type](const Datum* row) {
    Datum::List out;
    for (const Datum& element : row->elements()) {
      if (element.is(type)) out.push_back(element);
    }
    return Datum::list(std::move(out));
  });
}

FunctionPointer length_function() { return row_function("length", false, length_of); }

}  // namespace braid::gq
