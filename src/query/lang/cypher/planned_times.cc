// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/planned_times.h"

#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "query/datum/temporal.h"
#include "query/lang/cypher/warnings.h"
#include "storage/schema/load_declaration.h"

namespace braid::cypher {
namespace {

using algebra::Expression;
using datum::Datum;

/// Empty unless the plan has the property as a column of dates or instants.
std::string_view planned_time_word(const schema::NamedDeclaration* plan,
                                   const std::string& property) {
  const schema::LoadClause* const clause = schema::find_clause(plan, "column", property);
  if (clause == nullptr || !base::is_one_of(clause->arguments[1], {"date", "date[]", "datetime"}))
    return {};
  return clause->arguments[1];
}

std::optional<PlannedTime> planned_time_of(const schema::Schema& schema,
                                           const algebra::StoredOrigin& origin, SourceSpan span) {
  for (const std::string& label : origin.labels) {
    const auto* const plan = schema.named(schema::load_declaration(origin.is_edge, label).name);
    const std::string_view word = planned_time_word(plan, origin.property);
    if (!word.empty()) return PlannedTime{word != "datetime", true, span};
  }
  // The rows may have other labels too.
  for (const schema::NamedDeclaration& plan : schema.document().named) {
    if (!origin.labels.empty()) break;
    if (plan.is_plan() && plan.is_edge == origin.is_edge &&
        !planned_time_word(&plan, origin.property).empty())
      return PlannedTime{false, false, span};
  }
  return std::nullopt;
}

/// Converts a text, or the texts of a list.
Result<Datum> with_times(const Datum& value, const PlannedTime& plan, Conversion::Day day) {
  if (value.is(datum::Type::list)) {
    Datum::List elements;
    for (const Datum& each : value.elements()) {
      BRAID_ASSIGN(elements.emplace_back(), with_times(each, plan, Conversion::Day::none));
    }
    return Datum::list(std::move(elements));
  }
  if (!value.is(datum::Type::string)) return value;
  const std::optional<Datum> instant = read_instant(value.text());
  if (!instant && !plan.is_certain) return value;
  if (!instant)
    return algebra::never_matches(unreadable_time(value.text(), plan.is_date), plan.span);
  if (!plan.is_date) return *instant;
  return Conversion{.kind = columnar::ScalarKind::date, .day = day}.of(*instant);
}

Status add_forms(const Datum& value, PlannedTime plan, Datum::List& out) {
  out.push_back(value);
  if (!value.is(datum::Type::string) && !value.is(datum::Type::list)) return Unit{};
  for (int round = 0; round < (plan.is_certain ? 1 : 2); ++round) {
    BRAID_ASSIGN(Datum time, with_times(value, plan, Conversion::Day::none));
    // A load keeps the offset of an instant, or stores it in UTC.
    Datum in_utc = datum::as_utc_milliseconds(time);
    if (!in_utc.is_identical(time)) out.push_back(std::move(in_utc));
    out.push_back(std::move(time));
    plan.is_date = !plan.is_date;
  }
  return Unit{};
}

/// The optimizer may evaluate it early, as it does other conversions of operands.
template <class Convert>
Expression converted_times(std::string name, Expression value, Status& failure,
                           const Convert& convert) {
  if (value.kind == Expression::Kind::literal) {
    Result<Datum> converted = convert(value.value);
    if (!converted && failure) failure = converted.error();
    if (converted) value.value = *std::move(converted);
    return value;
  }
  const auto compute = [convert](datum::Arguments arguments, std::size_t row, datum::Budget&) {
    return convert((*arguments[0])[row]);
  };
  Expression out = algebra::unary(Expression::Kind::call, std::move(value));
  out.function = datum::function_by_row(std::move(name), false, compute);
  return out;
}

}  // namespace

std::optional<PlannedTime> PlannedTime::of(const schema::Schema& schema, const StaticType& type,
                                           SourceSpan span) {
  if (type.inferred.origins == nullptr) return std::nullopt;
  std::optional<PlannedTime> out;
  bool is_certain = !type.inferred.has_other_origin;
  for (const algebra::StoredOrigin& origin : *type.inferred.origins) {
    const std::optional<PlannedTime> each = planned_time_of(schema, origin, span);
    is_certain = is_certain && each && each->is_certain && (!out || out->is_date == each->is_date);
    if (each) out = each;
  }
  if (out) out->is_certain = is_certain;
  return out;
}

Expression PlannedTime::forms(Expression value, bool is_list, Status& failure) const {
  const auto convert = [plan = *this, is_list](const Datum& given) -> Result<Datum> {
    if (is_list && !given.is(datum::Type::list)) return given;
    Datum::List all;
    for (const Datum& each : is_list ? given.elements() : std::span(&given, 1))
      BRAID_TRY(add_forms(each, plan, all));
    return Datum::list(std::move(all));
  };
  return converted_times("time_forms", std::move(value), failure, convert);
}

Expression PlannedTime::stored(Expression value, Conversion::Day day, Status& failure) const {
  return converted_times(
      "planned_time", std::move(value), failure,
      [plan = *this, day](const Datum& given) { return with_times(given, plan, day); });
}

Expression PlannedTime::like(Expression value, Expression other, Conversion::Day day) const {
  const auto compute = [given = *this, day](datum::Arguments arguments, std::size_t row,
                                            datum::Budget&) -> Result<Datum> {
    Datum model = (*arguments[1])[row];
    if (model.is(datum::Type::list) && !model.elements().empty())
      model = Datum(model.elements().front());
    if ((type_set(model.type()) & kInstant) == 0) return (*arguments[0])[row];
    PlannedTime plan = given;
    plan.is_date = model.is(datum::Type::date);
    return with_times((*arguments[0])[row], plan, day);
  };
  Expression out = algebra::binary(Expression::Kind::call, std::move(value), std::move(other));
  out.function = datum::function_by_row("planned_time", false, compute);
  return out;
}

}  // namespace braid::cypher
