// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/comparisons.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "query/lang/cypher/planned_times.h"
#include "query/lang/cypher/schema_names.h"
#include "query/plan/analysis.h"
#include "storage/schema/evolution.h"

namespace braid::cypher {
namespace {

using algebra::ComparisonWatch;
using algebra::Expression;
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
  if (stored_rank(other) > stored_rank(value))
    return {
        .kind = beside.stored, .day = day, .is_exact = beside.is_vector, .reads_text = reads_text};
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

bool is_one_family(TypeSet types) {
  return (types & ~kNumber) == 0 || ((types & (types - 1)) == 0 && (types & (kList | kMap)) == 0);
}

/// Whether the schema alone tells its type.
bool is_settled_by_schema(const StaticType& type) {
  return type.inferred.is_declared && (type.known() & kMap) == 0 &&
         (type.known() != kList || is_one_family(type.known_elements() & ~kInstant));
}

/// Whether it has the same value throughout a run, and that depends on a parameter.
bool depends_only_on_parameters(const Expression& value) {
  bool has_parameter = false;
  bool varies = false;
  const std::function<void(const Expression&)> visit = [&](const Expression& part) {
    has_parameter = has_parameter || part.kind == Expression::Kind::parameter;
    varies = varies || part.kind == Expression::Kind::slot || part.relation != nullptr ||
             (part.function != nullptr && part.function->is_volatile);
    for (const Expression& operand : part.operands) {
      if (!varies) visit(operand);
    }
  };
  visit(value);
  return has_parameter && !varies;
}

/// Leaves to the run what the type of an operand does not decide.
void demand_later(Expectation expectation, const Expression& value, const StaticType& type,
                  ComparisonWatch::Operand& out) {
  using enum ComparisonWatch::Demand;
  const StaticType& beside = expectation.beside;
  const bool reads_time = expectation.conversion.reads_text && has_instants(beside) &&
                          (scalar_types(type) & kString) != 0;
  const bool is_decided =
      !expectation.has_words() &&
      (is_one_family(beside.known() | type.known()) || (beside.known() & kMap) != 0);
  if (value.kind == Expression::Kind::literal || is_decided) return;
  if (depends_only_on_parameters(value)) {
    out.demand = at_start;
  } else if (type.inferred.source != nullptr || (reads_time && type.known() == kString)) {
    out.demand = each;
  } else {
    // Another row's property may rightly have other values too.
    const bool is_name = expectation.has_words() && !type.inferred.is_declared;
    out.demand = is_name || reads_time ? each_written : some_written;
  }
  std::string about;
  if (type.inferred.source != nullptr) about = "$" + type.inferred.source->name + ": ";
  expectation.beside.labels = expectation.beside.inferred.labels = nullptr;  // of the syntax tree
  out.check = [wanted = std::move(expectation), about](const datum::Datum& given) -> Status {
    const Problem problem = wanted.of_value(given);
    if (!problem) return Unit{};
    return algebra::never_matches(about + *problem, wanted.span);
  };
}

/// Whether a test of its type keeps every value of an operand from the comparison.
bool is_kept_away(const ComparisonContext& context, const StaticType& left,
                  const StaticType& right) {
  return (left.known() != 0 && (left.known() & context.admitted[0]) == 0) ||
         (right.known() != 0 && (right.known() & context.admitted[1]) == 0);
}

/// `member`: the type of the right side, or of its elements.
void attach_watch(ComparisonWatch watch, Typed& left, Typed& right, const StaticType& member) {
  const auto is_literal = [](const Typed& side) {
    return side.value.kind == Expression::Kind::literal;
  };
  // `x <> ''` asks whether a value of any type is blank.
  const auto is_blank = [&](const Typed& side) {
    return is_literal(side) && side.value.value.has_text() && side.value.value.text().empty();
  };
  const TypeSet both = left.type.known() | member.known();
  watch.compares_types = (watch.needs_texts ? (both & ~kString) != 0 : !is_one_family(both)) &&
                         !is_settled_by_schema(left.type) && !is_settled_by_schema(member) &&
                         !is_blank(left) && !is_blank(right);
  // In `$id = 'all' OR n.id = $id`, a word stands in for a value of another type.
  watch.admits_other_types = watch.is_merge ||
                             (left.type.inferred.source != nullptr && is_literal(right)) ||
                             (member.inferred.source != nullptr && is_literal(left));
  bool is_needed = watch.compares_types;
  for (const std::size_t side : {0U, 1U}) {
    const Inferred& inferred = (side == 0 ? left.type : member).inferred;
    ComparisonWatch::Operand& operand = watch.operands[side];
    is_needed = is_needed || operand.demand != ComparisonWatch::Demand::none;
    if (inferred.origins == nullptr) continue;
    std::ranges::copy_if(*inferred.origins, std::back_inserter(operand.origins),
                         [](const auto& origin) { return origin.depth == 0 || origin.depth == 1; });
    operand.has_defaults = inferred.has_other_origin;
    if (inferred.placeholders != nullptr) operand.placeholders = *inferred.placeholders;
  }
  if (!is_needed) return;
  left.value.watch = right.value.watch = std::make_shared<const ComparisonWatch>(std::move(watch));
  left.value.watched_side = 0;
  right.value.watched_side = 1;
}

}  // namespace

const ComparisonContext& Comparisons::context_at(SourceSpan span) const {
  static const ComparisonContext kNone;
  const auto found = contexts_.find({span.byte, span.length});
  return found == contexts_.end() ? kNone : found->second;
}

void Comparisons::relax(Watch& watch) const {
  const ComparisonContext& context = context_at(watch.span);
  watch.alternative = context.alternative;
  for (Watch::Operand& operand : watch.operands) {
    // Each value may be meant for another alternative.
    if (context.is_tied && operand.demand >= Watch::Demand::each)
      operand.demand = Watch::Demand::some_written;
    if (context.tests_default) operand.admitted = 0;
    if (!operand.check || operand.admitted == kAnyType) continue;
    operand.check = [types = operand.admitted,
                     check = std::move(operand.check)](const datum::Datum& value) {
      return (type_set(value.type()) & types) != 0 ? check(value) : Status(Unit{});
    };
  }
}

void Comparisons::finish() {
  std::vector<Error> kept;
  for (std::size_t i = 0; i < problems_.size(); ++i) {
    if (!failed_[i].is_made_up_for(failed_)) kept.push_back(problems_[i]);
  }
  problems_ = std::move(kept);
}

void Comparisons::align(Typed& left, Typed& right, const StaticType& member, Comparison test,
                        Watch& watch) {
  // A list of properties of both types has no one form.
  if (int parts_left = 32; watch.has_list && has_instants(member) && stored_rank(member) == 0 &&
                           stored_rank(left.type) == 0 &&
                           scalar_types(member) == (kDate | kDateTime) &&
                           can_be_copied(right.value, parts_left))
    left.value =
        Conversion{.kind = ScalarKind::date_time}.beside(std::move(left.value), right.value, true);
  for (const bool is_left : {true, false}) {
    Typed& operand = is_left ? left : right;
    const StaticType& type = is_left ? left.type : member;
    const StaticType& other = is_left ? member : left.type;
    const Conversion conversion = conversion_of(type, other, bounding_day(test, !is_left));
    if (other.inferred.is_declared) {
      const Expectation expectation{other, watch.span, conversion, !is_left && watch.has_list,
                                    test <= Comparison::not_equal};
      // The types of two declared operands are checked once.
      if ((!is_left || !type.inferred.is_declared) &&
          !is_kept_away(context_at(watch.span), left.type, right.type))
        expect(expectation, operand.value, type);
      if (!is_settled_by_schema(type) || conversion.kind == ScalarKind::date ||
          expectation.has_words())
        demand_later(expectation, operand.value, type, watch.operands[is_left ? 0 : 1]);
    }
    if (conversion.changes(scalar_types(type)))
      operand.value = conversion.of(std::move(operand.value));
  }
  if ((is_untraced(left.type) || is_untraced(member)) && stores_times(schema_))
    align_by_value(left, right, member, test);
}

bool Comparisons::read_planned_times(Typed& left, Typed& right, const StaticType& member,
                                     Comparison test, Watch& watch) {
  const auto of_left = PlannedTime::of(schema_, left.type, watch.span);
  const auto of_right = PlannedTime::of(schema_, member, watch.span);
  if (of_left.has_value() == of_right.has_value()) return false;
  PlannedTime plan = of_left ? *of_left : *of_right;
  const StaticType& given_type = of_left ? member : left.type;
  if ((scalar_types(given_type) & kString) == 0) return false;
  const bool is_bound = plan.is_certain && test > Comparison::not_equal;
  // Another row's property may rightly have other texts too. A MERGE checks the text that it
  // stores.
  plan.is_certain = plan.is_certain && !watch.is_merge && given_type.inferred.origins == nullptr &&
                    !context_at(watch.span).is_tied;
  Expression& given = of_left ? right.value : left.value;
  const Expression& column = of_left ? left.value : right.value;
  const Conversion::Day day = bounding_day(test, of_left.has_value());
  const bool has_forms = test <= Comparison::not_equal && (of_left || !watch.has_list);
  Status failure = Unit{};
  if (has_forms) {
    given = plan.forms(std::move(given), watch.has_list, failure);
  } else if (is_bound) {
    given = plan.stored(std::move(given), day, failure);
  } else if (int parts_left = 32; can_be_copied(column, parts_left)) {
    given = plan.like(std::move(given), column, day);
  }
  if (!failure) add(failure.error().message(), watch.span);
  if (!has_forms || watch.has_list) return false;
  if (of_right) {
    std::swap(left, right);
    std::swap(watch.operands[0], watch.operands[1]);
  }
  return true;
}

Expression Comparisons::compare(Typed left, Typed right, std::optional<Comparison> comparison,
                                SourceSpan span, bool is_merge) {
  Watch watch{.span = span, .has_list = !comparison, .is_merge = is_merge};
  for (const std::size_t side : {0U, 1U})
    watch.operands[side].admitted = context_at(span).admitted[side];
  StaticType member = right.type;
  if (!comparison) {
    member = right.type.element();
    member.inferred.is_property = right.type.inferred.is_property;
    member.inferred.source = right.type.inferred.source;
  }
  const Comparison test = comparison.value_or(Comparison::equal);
  // A load stores a time without a zone in UTC or as a LocalDateTime, depending on its format.
  const auto may_be_stored = [](const StaticType& type) {
    return is_untraced(type) && (scalar_types(type) & kTemporal) == kTemporal;
  };
  watch.assumes_utc =
      schema_.is_schemaless() && (may_be_stored(left.type) || may_be_stored(right.type));
  if (!schema_.is_schemaless()) {
    align(left, right, member, test, watch);
  } else if (read_planned_times(left, right, member, test, watch)) {
    watch.has_list = true;
    member = right.type;
  }
  Expression out{.kind = watch.has_list ? Expression::Kind::in_list : Expression::Kind::compare};
  if (watch.assumes_utc) out.value = datum::Datum::boolean(true);
  if (!watch.has_list) out.comparison = test;
  relax(watch);
  attach_watch(std::move(watch), left, right, member);
  out.operands.push_back(std::move(left.value));
  out.operands.push_back(std::move(right.value));
  if (out.comparison == test) return out;
  return algebra::unary(Expression::Kind::negation, std::move(out));
}

Expression Comparisons::unchecked_equality(Typed left, Typed right, SourceSpan span) const {
  Comparisons unchecked(schema_);
  unchecked.contexts_[{span.byte, span.length}].is_tied = true;
  Expression test = unchecked.compare(std::move(left), std::move(right), Comparison::equal, span);
  for (Expression& operand : test.operands) operand.watch = nullptr;
  return test;
}

Expression Comparisons::has_property(const Variable& element, const std::string& name, Typed wanted,
                                     SourceSpan span, bool is_merge) {
  Typed actual{algebra::property(algebra::slot_value(element.slot), name),
               property_type(schema_, element.type, name)};
  // MERGE stores it in this property, wherever it comes from.
  wanted.type.inferred.stored.reset();
  Expression test =
      compare(std::move(actual), std::move(wanted), Comparison::equal, span, is_merge);
  test.span = span;
  return test;
}

void Comparisons::expect_texts(Typed& left, Typed& right, bool is_pattern, SourceSpan span) {
  Watch watch{.span = span, .needs_texts = true};
  const ComparisonContext& context = context_at(span);
  for (const std::size_t side : {0U, 1U}) watch.operands[side].admitted = context.admitted[side];
  if ((left.type.inferred.is_declared || right.type.inferred.is_declared) &&
      !is_kept_away(context, left.type, right.type)) {
    Expectation text{{kString}, span};
    expect(text, left.value, left.type);
    demand_later(text, left.value, left.type, watch.operands[0]);
    text.beside.inferred.words = left.type.inferred.words;
    text.needs_part_of_word = !is_pattern;
    expect(text, right.value, right.type);
    demand_later(std::move(text), right.value, right.type, watch.operands[1]);
  }
  relax(watch);
  attach_watch(std::move(watch), left, right, right.type);
}

void Comparisons::expect(const Expectation& expectation, const Expression& value,
                         const StaticType& type) {
  if (value.kind == Expression::Kind::literal)
    return add(expectation.of_value(expectation.conversion.of(value.value)), expectation.span);
  add(expectation.of_type(type), expectation.span);
  if (value.kind != Expression::Kind::list || !expectation.is_list) return;
  Expectation of_element = expectation;
  of_element.is_list = false;
  for (const Expression& element : value.operands) {
    if (element.kind == Expression::Kind::literal) expect(of_element, element, type);
  }
}

void Comparisons::add(const Problem& problem, SourceSpan span) {
  constexpr std::size_t kProblemsMax = 20;
  const auto is_same = [&](const Error& known) {
    return known.message() == *problem && known.span() && known.span()->byte == span.byte;
  };
  if (!problem || std::ranges::any_of(problems_, is_same)) return;
  const auto is_final = [](const algebra::Alternative& each) { return each.all == nullptr; };
  if (std::cmp_greater_equal(std::ranges::count_if(failed_, is_final), kProblemsMax)) return;
  problems_.push_back(algebra::never_matches(*problem, span));
  failed_.push_back(context_at(span).alternative);
}

}  // namespace braid::cypher
