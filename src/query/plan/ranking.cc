// SPDX-License-Identifier: Apache-2.0
#include "query/plan/ranking.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "query/plan/analysis.h"

namespace braid::algebra {
namespace {

using datum::Datum;

bool is_same_expression(const Expression& left, const Expression& right) {
  return left.kind == right.kind && left.slot == right.slot &&
         left.comparison == right.comparison && !left.relation &&
         left.value.type() == right.value.type() && datum::order(left.value, right.value) == 0 &&
         (!left.function || left.function->name == right.function->name) &&
         is_same_search(left, right);
}

Expression row_call(std::string name, Result<Datum> (*compute)(const Datum::List&),
                    std::vector<Expression> operands) {
  const auto of_row = [compute](datum::Arguments columns, std::size_t row, datum::Budget&) {
    Datum::List arguments;
    for (const datum::ColumnPointer& column : columns) arguments.push_back((*column)[row]);
    return compute(arguments);
  };
  return call(datum::function_by_row(std::move(name), true, of_row), std::move(operands));
}

// The statement's own Limit reports counts that are not valid.
Result<Datum> window_size(const Datum::List& counts) {
  constexpr std::int64_t kAll = INT64_MAX / 4;
  const auto count = [&](const Datum& value, std::int64_t otherwise) {
    return value.is(datum::Type::integer) ? std::clamp<std::int64_t>(value.bits(), 0, kAll)
                                          : otherwise;
  };
  return Datum::integer(count(counts[0], kAll) + count(counts[1], 0));
}

/// Takes k, a count or null, and ranked lists. Returns pairs of an element and its score.
Result<Datum> fuse_lists(const Datum::List& arguments) {
  constexpr double kDefaultK = 60;
  const Datum& given = arguments[0];
  if (!given.is_null() && !(given.is_number() && given.as_real() >= 0))
    return Error(ErrorCode::type_error, "the constant k of a rank fusion must be 0 or more");
  const double k = given.is_null() ? kDefaultK : given.as_real();
  std::vector<std::pair<const Datum*, double>> scores;
  std::unordered_map<std::int64_t, std::size_t> positions;
  for (const Datum& list : std::span(arguments).subspan(2)) {
    double rank = 0;
    for (const Datum& element : list.elements()) {
      const auto [at, is_new] = positions.try_emplace(element.bits(), scores.size());
      if (is_new) scores.emplace_back(&element, 0);
      scores[at->second].second += 1 / (k + ++rank);
    }
  }
  double least = 0;
  if (const Datum& count = arguments[1]; !count.is_null() && count.bits() < std::ssize(scores)) {
    const auto last = scores.begin() + count.bits();
    std::ranges::nth_element(scores, last, {}, [](const auto& each) { return -each.second; });
    least = last->second;
  }
  Datum::List out;
  for (const auto& [element, score] : scores) {
    if (score >= least) out.push_back(Datum::list({*element, Datum::real(score)}));
  }
  return Datum::list(std::move(out));
}

Expression ranked_list(FusionArm arm, const Expression& window) {
  const Slot element = arm.ranking.operands[0].slot;
  const bool is_distance = arm.ranking.kind == Expression::Kind::vector_distance;
  keep_ranked(arm.ranking, arm.rows);
  arm.rows.push_back({Distinct{{element}}});
  arm.rows.push_back({best_first(std::move(arm.ranking), is_distance, element)});
  if (is_distance) arm.rows.push_back({Limit{.count = window}});
  Expression out{.kind = Expression::Kind::collect, .slot = element};
  out.relation = std::make_shared<const Relation>(std::move(arm.rows));
  return out;
}

}  // namespace

Expression search_of(Expression::Kind kind, Expression field, std::vector<Expression> arguments) {
  field.kind = kind;
  arguments.resize(std::max<std::size_t>(arguments.size(), 3));
  for (Expression& argument : arguments) field.operands.push_back(std::move(argument));
  return field;
}

bool is_same_search(const Expression& left, const Expression& right) {
  return left.names == right.names &&
         std::ranges::equal(left.operands, right.operands, is_same_expression);
}

void keep_ranked(const Expression& ranking, Relation& rows) {
  using Kind = Expression::Kind;
  Expression condition = ranking;
  if (ranking.kind == Kind::text_score) {
    condition.kind = Kind::text_match;
  } else {
    condition = unary(Kind::negation, unary(Kind::is_null, std::move(condition)));
  }
  const SlotSet used = slots_of(condition);
  const auto is_used = [&](const Operator& op) {
    return std::ranges::any_of(slots_of(op), [&](Slot slot) {
      return used.contains(slot) && !slots_of(rows.front()).contains(slot);
    });
  };
  // As a condition of the pattern, it can choose an index.
  auto* const match = as<Match>(rows.front());
  if (match != nullptr && std::ranges::none_of(rows, is_used)) {
    match->conditions.push_back(std::move(condition));
  } else {
    rows.push_back({Filter{{std::move(condition)}}});
  }
}

Sort best_first(Expression score, bool is_distance, Slot element) {
  Sort out;
  out.keys.push_back({std::move(score), !is_distance});
  out.keys.push_back({unary(Expression::Kind::row_id, slot_value(element))});
  return out;
}

Relation fuse(Fusion fusion, Statement& statement) {
  const Expression window = row_call("window", window_size, {fusion.limit, fusion.offset});
  Expression pairs =
      row_call("rrf", fuse_lists, {fusion.k, fusion.is_truncated ? window : Expression()});
  pairs.span = fusion.span;
  const Expression candidates =
      binary(Expression::Kind::coalesce, fusion.candidates,
             row_call("window", window_size, {fusion.limit, Expression()}));
  for (FusionArm& arm : fusion.arms)
    pairs.operands.push_back(ranked_list(std::move(arm), candidates));
  const Slot all = statement.add_slot();
  const Slot pair = statement.add_slot();
  const auto member = [pair](std::int64_t index) {
    return binary(Expression::Kind::subscript, slot_value(pair), literal(Datum::integer(index)));
  };
  Relation out;
  out.push_back({Project{{Binding{all, std::move(pairs)}}}});
  out.push_back({Unwind{{pair, slot_value(all)}}});
  out.push_back({Project{{{fusion.element, member(0)}, {fusion.score, member(1)}}}});
  return out;
}

}  // namespace braid::algebra
