// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/stored_form.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/temporal/iso.h"
#include "base/value/number.h"
#include "query/datum/compare.h"
#include "query/datum/temporal.h"
#include "query/plan/names.h"
#include "query/plan/stored_time.h"

namespace braid::cypher {
namespace {

using columnar::ScalarKind;

bool is_instant(const datum::Datum& value) { return (type_set(value.type()) & kInstant) != 0; }

datum::Datum as_day(const datum::Datum& value, Conversion::Day day) {
  if (!is_instant(value) || value.is(datum::Type::date)) return value;
  const temporal::Wide ns = datum::moment_of(value).epoch_ns();
  const auto days = static_cast<std::int64_t>(temporal::floor_div(ns, temporal::kDayNs));
  const bool is_midnight = ns % temporal::kDayNs == 0;
  if (!is_midnight && day == Conversion::Day::none) return value;
  const bool is_next = !is_midnight && day == Conversion::Day::next;
  return datum::Datum::packed(datum::Type::date, is_next ? days + 1 : days);
}

datum::Datum as_instant(const datum::Datum& value, bool is_exact) {
  if (!is_instant(value) || (value.is(datum::Type::date_time) && value.is_packed())) return value;
  temporal::Moment moment = datum::moment_of(value);
  moment.kind = temporal::Kind::date_time;
  const datum::Datum instant = datum::from_temporal(std::move(moment));
  return is_exact ? datum::as_utc_milliseconds(instant) : algebra::as_stored_instant(instant);
}

/// Of the property that could hold the value, or all elements of a list.
std::optional<ScalarKind> stored_time_kind(const datum::Datum& value) {
  if (value.is(datum::Type::list) && !value.elements().empty()) {
    const auto kind = stored_time_kind(value.elements().front());
    for (std::size_t i = 1; kind && i < value.elements().size(); ++i) {
      if (stored_time_kind(value.elements()[i]) != kind) return std::nullopt;
    }
    return kind;
  }
  if (value.is(datum::Type::date)) return ScalarKind::date;
  if (value.is(datum::Type::date_time) && value.is_packed()) return ScalarKind::date_time;
  return std::nullopt;
}

bool has_stored_time(const datum::Datum& list) {
  return list.is(datum::Type::list) && std::ranges::any_of(list.elements(), [](const auto& each) {
           return stored_time_kind(each).has_value();
         });
}

/// The element of a mixed list that equals the value in that element's form, or else the value.
datum::Datum as_element_of(const datum::Datum& list, const datum::Datum& value,
                           Conversion conversion) {
  for (const datum::Datum& element : list.elements()) {
    conversion.kind = stored_time_kind(element);
    if (conversion.kind && std::is_eq(datum::order(conversion.of(value), element))) return element;
  }
  return value;
}

/// As algebra::edge_tables() reads a name.
datum::Datum as_declared(const datum::Datum& value, const std::vector<std::string>& words) {
  if (std::binary_search(words.begin(), words.end(), value.text())) return value;
  const std::string loose = algebra::loose_name(value.text());
  const auto is_meant = [&loose](const std::string& word) {
    return algebra::loose_name(word) == loose;
  };
  if (std::ranges::count_if(words, is_meant) != 1) return value;
  return datum::Datum::string(*std::ranges::find_if(words, is_meant));
}

}  // namespace

std::optional<datum::Datum> read_instant(std::string_view text) {
  constexpr std::size_t kDateBytes = 10;
  // That parser also takes a year or a month alone, which would stand for its first day.
  if (text.size() > kDateBytes && (text[kDateBytes] == 'T' || text[kDateBytes] == ' ')) {
    std::string iso(text);
    iso[kDateBytes] = 'T';
    auto moment =
        temporal::parse_moment(temporal::Kind::date_time, iso, temporal::StatedOffset::verify);
    if (moment) return datum::from_temporal(*std::move(moment));
  }
  const Result<DateTime> read = algebra::parse_stored_instant(text);
  if (!read) return std::nullopt;
  return datum::Datum::packed(datum::Type::date_time, read->ms);
}

bool Conversion::changes(TypeSet types) const {
  if (spellings != nullptr) return (types & (kString | kList)) != 0;
  const TypeSet texts = reads_text ? kString : 0;
  if (kind == ScalarKind::date) return (types & ((kInstant & ~kDate) | texts | kList)) != 0;
  if (kind == ScalarKind::date_time) return (types & (kInstant | texts | kList)) != 0;
  return (kind == ScalarKind::f32 || kind == ScalarKind::f64) && (types & (kNumber | kList)) != 0;
}

datum::Datum Conversion::of(const datum::Datum& value) const {
  if (!changes(type_set(value.type()))) return value;
  if (value.is(datum::Type::list)) {
    Conversion each = *this;
    each.day = Day::none;
    datum::Datum::List elements;
    for (const datum::Datum& element : value.elements()) elements.push_back(each.of(element));
    return datum::Datum::list(std::move(elements));
  }
  if (spellings != nullptr) return as_declared(value, spellings->words);
  if (value.is(datum::Type::string)) {
    const Result<DateTime> read = algebra::parse_stored_instant(value.text());
    if (read) return of(datum::Datum::packed(datum::Type::date_time, read->ms));
    const std::optional<datum::Datum> instant = read_instant(value.text());
    return instant ? of(*instant) : value;
  }
  if (kind == ScalarKind::date) return as_day(value, day);
  if (kind == ScalarKind::date_time) return as_instant(value, is_exact);
  if (kind == ScalarKind::f64) return datum::Datum::real(value.as_real());
  const auto rounded = columnar::nearest_f32(value.as_real());
  const datum::F32As how = is_exact ? datum::F32As::exact : datum::F32As::decimal;
  return rounded ? datum::Datum::real(datum::widen(*rounded, how)) : value;
}

algebra::Expression Conversion::of(algebra::Expression value) const {
  if (value.kind == algebra::Expression::Kind::literal) {
    value.value = of(value.value);
    return value;
  }
  const auto compute = [conversion = *this](datum::Arguments arguments, std::size_t row,
                                            datum::Budget&) {
    return conversion.of((*arguments[0])[row]);
  };
  algebra::Expression out = algebra::unary(algebra::Expression::Kind::call, std::move(value));
  out.function = datum::function_by_row(
      spellings != nullptr ? "declared_name" : std::string(name_of(*kind)), false, compute);
  return out;
}

algebra::Expression Conversion::beside(algebra::Expression value, algebra::Expression other,
                                       bool may_be_stored) const {
  const auto apply = [given = *this, may_be_stored](
                         std::span<const datum::ColumnPointer> arguments, std::size_t rows,
                         datum::CallContext& context) -> Result<datum::Column> {
    const datum::Column& values = *arguments[0];
    std::vector<std::optional<ScalarKind>> kinds(rows);
    bool is_mixed = false;
    for (std::size_t row = 0; row < rows; ++row) {
      const bool is_repeated = row > 0 && arguments[1]->is_constant();
      kinds[row] = is_repeated ? kinds[0] : stored_time_kind((*arguments[1])[row]);
      is_mixed = is_mixed || (!is_repeated && !kinds[row] && has_stored_time((*arguments[1])[row]));
    }
    const bool are_alike = !is_mixed && std::ranges::count(kinds, kinds[0]) == std::ssize(kinds);
    if (are_alike && !kinds[0]) return values;
    Conversion conversion = given;
    datum::Column column;
    for (std::size_t row = 0; row < rows; ++row) {
      const bool stays = may_be_stored && stored_time_kind(values[row]) == ScalarKind::date_time;
      conversion.kind = stays ? std::nullopt : kinds[row];
      datum::Datum stored = conversion.of(values[row]);
      if (is_mixed && !kinds[row] && is_instant(stored) && has_stored_time((*arguments[1])[row]))
        stored = as_element_of((*arguments[1])[row], stored, given);
      BRAID_TRY(stored.charge(context.budget));
      if (are_alike && values.is_constant()) return datum::Column::constant(std::move(stored));
      column.push_back(std::move(stored));
    }
    return column;
  };
  algebra::Expression out =
      algebra::binary(algebra::Expression::Kind::call, std::move(value), std::move(other));
  out.function = std::make_shared<datum::Function>(
      datum::Function{.name = "stored_form", .apply = apply, .can_fail = false});
  return out;
}

}  // namespace braid::cypher
