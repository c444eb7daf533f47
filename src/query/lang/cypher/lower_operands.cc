// SPDX-License-Identifier: Apache-2.0
// What the schema of a typed graph means for the operands of a comparison.
#include <algorithm>
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/plan/analysis.h"
#include "storage/schema/evolution.h"

namespace braid::cypher {
namespace {

using columnar::ScalarKind;
using datum::Comparison;

/// Of two operands, the one with the lower rank is converted for the other.
int stored_rank(const StaticType& type) {
  return !type.inferred.stored ? 0 : type.inferred.is_property ? 2 : 1;
}

/// Of the value, or of its elements.
TypeSet scalar_types(const StaticType& type) {
  return type.known() == kList ? type.known_elements() : type.known();
}

bool has_instants(const StaticType& type) {
  const TypeSet types = scalar_types(type);
  return type.inferred.is_declared && (types & kInstant) != 0 && (types & kMap) == 0;
}

/// `day < noon` holds for the days before the next one, and `day <= noon` for those up to its own.
Conversion::Day bounding_day(Comparison comparison, bool is_day_left) {
  if (comparison <= Comparison::not_equal) return Conversion::Day::none;
  const bool is_open_above =
      comparison == Comparison::less || comparison == Comparison::greater_equal;
  return is_open_above == is_day_left ? Conversion::Day::next : Conversion::Day::same;
}

/// What is done to `value` before it is compared with `other`.
Conversion conversion_of(const StaticType& value, const StaticType& other, Conversion::Day day) {
  const Inferred& beside = other.inferred;
  if (beside.words != nullptr && beside.words->is_loose) {
    const bool is_stored = value.inferred.stored || value.inferred.words != nullptr;
    return {.spellings = is_stored ? nullptr : beside.words};
  }
  const bool reads_text = !value.inferred.is_declared && (scalar_types(other) & kString) == 0;
  if (stored_rank(other) > stored_rank(value)) {
    const bool is_bound = day != Conversion::Day::none;
    return {.kind = beside.stored, .day = day, .is_exact = is_bound, .reads_text = reads_text};
  }
  if (stored_rank(other) < stored_rank(value) || (!has_instants(value) && !has_instants(other)))
    return {};
  // Neither side sets the form, so both become instants unless they have one type anyway.
  const TypeSet both = scalar_types(value) | scalar_types(other);
  const bool are_alike = both == kDate || (both == kDateTime && stored_rank(value) > 0);
  const bool is_in_utc = value.inferred.stored == ScalarKind::date_time;
  if (are_alike || is_in_utc || (scalar_types(other) & (kInstant | kString)) == 0) return {};
  return {.kind = ScalarKind::date_time, .is_exact = true, .reads_text = reads_text};
}

/// It may be a property whose type was lost, as in a map or in the result of a procedure.
bool is_untraced(const StaticType& type) {
  return type.inferred.source == nullptr && (scalar_types(type) & kNumber) != 0 &&
         (scalar_types(type) & kInstant) != 0;
}

bool stores_times(const schema::Schema& schema) {
  return std::ranges::any_of(schema::types_of(schema), [](schema::TypeRef type) {
    return std::ranges::any_of(type->properties, [](const schema::Property& each) {
      return each.type.kind == ScalarKind::date || each.type.kind == ScalarKind::date_time;
    });
  });
}

/// Whether a copy is small and gives the same values.
bool can_be_copied(const Expression& value, int& parts_left) {
  --parts_left;
  return parts_left >= 0 && value.relation == nullptr &&
         (value.function == nullptr || !value.function->is_volatile) &&
         std::ranges::all_of(value.operands, [&](const Expression& operand) {
           return can_be_copied(operand, parts_left);
         });
}

/// The conversions of conversion_of(), chosen by the values. `member`: the type of the right side,
/// or of its elements.
void align_by_value(Typed& left, Typed& right, const StaticType& member, Comparison test) {
  for (const StaticType* const type : {&std::as_const(left.type), &member}) {
    if (stored_rank(*type) > 0 || has_instants(*type) ||
        (scalar_types(*type) & (kInstant | kString)) == 0)
      return;
  }
  int parts_left = 32;
  const bool is_small = (!is_untraced(left.type) || can_be_copied(left.value, parts_left)) &&
                        (!is_untraced(member) || can_be_copied(right.value, parts_left));
  const Expression unconverted = is_small && is_untraced(left.type) ? left.value : Expression();
  for (const bool is_left : {true, false}) {
    Expression& value = is_left ? left.value : right.value;
    const StaticType& type = is_left ? left.type : member;
    const bool is_given = type.inferred.source != nullptr || algebra::slots_of(value).empty();
    const Conversion conversion{.kind = ScalarKind::date_time,
                                .day = bounding_day(test, !is_left),
                                .is_exact = test > Comparison::not_equal,
                                .reads_text = is_small && is_given};
    if (!conversion.changes(scalar_types(type))) continue;
    if (!is_small) {
      value = conversion.of(std::move(value));
    } else if (is_untraced(is_left ? member : left.type)) {
      value = conversion.beside(std::move(value), is_left ? right.value : unconverted,
                                is_untraced(type));
    }
  }
}

}  // namespace

void Lowerer::align_operands(Typed& left, Typed& right, std::optional<Comparison> comparison,
                             SourceSpan span) {
  if (schema_.is_schemaless()) return;
  StaticType member = right.type;
  if (!comparison) {
    member = right.type.element();
    member.inferred.is_property = right.type.inferred.is_property;
    member.inferred.source = right.type.inferred.source;
  }
  const Comparison test = comparison.value_or(Comparison::equal);
  // A list of properties of both types has no one form.
  if (int parts_left = 32; !comparison && has_instants(member) && stored_rank(member) == 0 &&
                           stored_rank(left.type) == 0 &&
                           scalar_types(member) == (kDate | kDateTime) &&
                           can_be_copied(right.value, parts_left))
    left.value =
        Conversion{.kind = ScalarKind::date_time}.beside(std::move(left.value), right.value, true);
  for (const bool is_left : {true, false}) {
    Typed& operand = is_left ? left : right;
    const StaticType& type = is_left ? left.type : member;
    const StaticType& other = is_left ? member : left.type;
    const bool is_date = other.inferred.stored == ScalarKind::date;
    if (operand.type.types == kString && stored_rank(other) == 2 &&
        (is_date || other.inferred.stored == ScalarKind::date_time)) {
      fail("InvalidArgumentType",
           "a " + std::string(name_of(*other.inferred.stored)) +
               " property cannot be compared with a String; convert the string with " +
               (is_date ? "date()" : "datetime()"),
           span);
    }
    const Conversion conversion = conversion_of(type, other, bounding_day(test, !is_left));
    // Two declared operands are checked once.
    if (other.inferred.is_declared && (!is_left || !type.inferred.is_declared)) {
      expect({other, span, conversion, !is_left && !comparison, test <= Comparison::not_equal},
             operand.value, type);
    }
    if (conversion.changes(scalar_types(type)))
      operand.value = conversion.of(std::move(operand.value));
  }
  if ((is_untraced(left.type) || is_untraced(member)) && stores_times(schema_))
    align_by_value(left, right, member, test);
}

Expression Lowerer::compared(Typed left, Typed right, std::optional<Comparison> comparison,
                             SourceSpan span) {
  align_operands(left, right, comparison, span);
  Expression out = algebra::compare(comparison.value_or(Comparison::equal), std::move(left.value),
                                    std::move(right.value));
  if (!comparison) out.kind = Expression::Kind::in_list;
  // A load stores a time without a zone in UTC or as a LocalDateTime, depending on its format.
  const auto may_be_stored = [](const StaticType& type) {
    return is_untraced(type) && (scalar_types(type) & kTemporal) == kTemporal;
  };
  if (schema_.is_schemaless() && (may_be_stored(left.type) || may_be_stored(right.type)))
    out.value = datum::Datum::boolean(true);
  return out;
}

void Lowerer::expect_texts(const Typed& left, const Typed& right, bool is_pattern,
                           SourceSpan span) {
  if (!left.type.inferred.is_declared && !right.type.inferred.is_declared) return;
  Expectation text{{kString}, span};
  expect(text, left.value, left.type);
  text.beside.inferred.words = left.type.inferred.words;
  text.needs_part_of_word = !is_pattern;
  expect(std::move(text), right.value, right.type);
}

void Lowerer::expect(Expectation expectation, const Expression& value, const StaticType& type) {
  expectation.beside.labels = nullptr;  // it outlives the syntax tree
  if (value.kind == Expression::Kind::literal) return warnings_.check(expectation, value.value);
  if (type.inferred.source != nullptr)
    return warnings_.check_later(std::move(expectation), type.inferred.source);
  if (value.kind != Expression::Kind::list || !expectation.is_list)
    return warnings_.check(expectation, type);
  expectation.is_list = false;
  warnings_.check(expectation, type);
  for (const Expression& element : value.operands) {
    if (element.kind == Expression::Kind::literal) warnings_.check(expectation, element.value);
    if (element.kind != Expression::Kind::parameter) continue;
    warnings_.check_later(expectation, std::make_shared<const ParameterPart>(
                                           ParameterPart{statement_.parameters[element.slot]}));
  }
}

}  // namespace braid::cypher
