// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/estimates.h"

#include <cmath>

#include "query/plan/optimizer/label_estimates.h"

namespace braid::optimizer {
namespace {

using algebra::Direction;
using datum::Comparison;
using Kind = Expression::Kind;

// Selectivities where there are no statistics.
constexpr double kEqualFraction = 0.05;
constexpr double kPrefixFraction = 0.1;
constexpr double kTextFraction = 0.01;
constexpr double kUnknownFraction = 0.5;
/// Nodes that a pattern already connects are so much more likely to share an edge than any two.
constexpr double kClustering = 8;
/// Longer paths are assumed to end here.
constexpr std::uint32_t kHopsEstimatedMax = 4;

/// Of all rows. A value that the histogram lacks may still lie between two of its entries.
template <class Test>
double fraction_where(const Distribution& values, const Test& test) {
  double fraction = 0;
  for (const auto& [value, weight] : values.histogram) fraction += test(value) ? weight : 0;
  const double least = 0.25 / static_cast<double>(values.histogram.size());
  return std::max(fraction, least) * (1 - values.null_fraction);
}

/// Without the operator's nested relations.
double own_work(const Operator& op, double input) {
  constexpr double kRandomAccessWork = 4;
  constexpr double kHashWork = 12;
  constexpr double kConnectionWork = 256;
  const double output = op.estimated_rows;
  if (const auto* const expand = as<algebra::Expand>(op)) {
    if (expand->pattern.hops_max <= 1) return kRandomAccessWork * (input + output);
    return expand->is_closing ? kConnectionWork * input : kHashWork * (input + output);
  }
  if (const auto* const join = as<algebra::Join>(op); join != nullptr && !join->right.empty())
    return kHashWork * join->right.back().estimated_rows + kRandomAccessWork * input + output;
  if (algebra::is<algebra::IndexLookup>(op)) return kRandomAccessWork * output;
  if (algebra::is<algebra::Distinct>(op)) return kRandomAccessWork * input;
  return std::max(input, output);
}

double subquery_work(const Expression& expression, double runs) {
  double work = expression.relation ? work_of(*expression.relation, 1) : 0;
  if (expression.kind == Kind::exists && work > 0)  // it stops at the first result
    work /= std::max(expression.relation->back().estimated_rows / std::max(runs, 1.0), 1.0);
  for (const Expression& operand : expression.operands) work += subquery_work(operand, runs);
  return work;
}

}  // namespace

double work_of(const Relation& relation, double rows) {
  double work = 0;
  for (const Operator& op : relation) {
    const auto* const filter = as<algebra::Filter>(op);
    if (filter != nullptr && filter->mode == algebra::Filter::Mode::not_computable) break;
    work += own_work(op, rows);
    const auto parts = algebra::parts_of(op);
    for (const Expression* expression : parts.expressions) work += subquery_work(*expression, rows);
    for (const Relation* inner : parts.relations)
      work += work_of(*inner, algebra::is<algebra::Join>(op) ? 1 : rows);
    rows = op.estimated_rows;
  }
  return work;
}

std::pair<const Tables*, const algebra::LabelTest*> Estimator::tables_of(
    const Expression& element) const {
  if (element.kind != Kind::slot) return {};
  if (pattern_ != nullptr) {
    const auto node = pattern_->nodes.find(element.slot);
    if (node != pattern_->nodes.end()) return {&node->second.tables, &node->second.likely_labels};
    for (const PatternEdge& edge : pattern_->edges) {
      if (edge.pattern.slot == element.slot) return {&edge.tables, &edge.required_types};
    }
  }
  const SlotFacts* const facts = scope_.find(element.slot);
  if (facts == nullptr || !facts->tables) return {};
  return {&*facts->tables, &facts->likely_labels};
}

std::optional<Distribution> Estimator::distribution(const Expression& value) const {
  const bool is_property = value.kind == Kind::property;
  const bool is_id = value.kind >= Kind::row_id && value.kind <= Kind::integer_id;
  const auto [tables, labels] = tables_of(is_property || is_id ? value.operands[0] : value);
  if (tables == nullptr || tables->empty()) return std::nullopt;
  Statistics& statistics = context_.statistics;
  const TableId largest = *std::max_element(
      tables->begin(), tables->end(),
      [&](TableId a, TableId b) { return statistics.rows(a) < statistics.rows(b); });
  if (!is_property) return Distribution{.distinct = rows_passing(largest, *labels, context_)};
  return labels->empty() ? statistics.values(largest, value.names[0])
                         : values_passing(largest, *labels, value.names[0], context_);
}

double Estimator::of_equality(const Expression& left, const Expression& right) const {
  if (left.kind == Kind::literal && right.kind != Kind::literal) return of_equality(right, left);
  const std::optional<Distribution> one = distribution(left);
  const std::optional<Distribution> two = distribution(right);
  if (one && right.kind == Kind::literal) {
    const auto is_equal = [&](const datum::Datum& value) { return order(value, right.value) == 0; };
    const auto entries = std::count_if(one->histogram.begin(), one->histogram.end(),
                                       [&](const auto& entry) { return is_equal(entry.first); });
    if (entries > 1) return fraction_where(*one, is_equal);  // a frequent value
  }
  if (!one && !two) return kEqualFraction;
  return 1 / std::max(one ? one->distinct : 1, two ? two->distinct : 1);
}

double Estimator::of_comparison(const Expression& condition) const {
  const Expression& left = condition.operands[0];
  const Expression& right = condition.operands[1];
  const bool is_prefix = condition.kind == Kind::starts_with;
  if (!is_prefix && condition.comparison <= Comparison::not_equal) {
    const double equal = of_equality(left, right);
    return condition.comparison == Comparison::equal ? equal : std::max(1 - equal, 0.01);
  }
  const bool is_swapped = left.kind == Kind::literal;
  std::optional<Distribution> values;
  if (is_swapped || right.kind == Kind::literal) values = distribution(is_swapped ? right : left);
  if (!values || values->histogram.empty()) return is_prefix ? kPrefixFraction : kUnknownFraction;
  return fraction_where(*values, [&](const datum::Datum& value) {
    const datum::Datum& first = is_swapped ? left.value : value;
    const datum::Datum& second = is_swapped ? value : right.value;
    if (!is_prefix) return datum::compare(condition.comparison, first, second) == true;
    return first.is(datum::Type::string) && second.is(datum::Type::string) &&
           first.text().starts_with(second.text());
  });
}

double Estimator::selectivity(const Expression& condition) const {
  const std::vector<Expression>& operands = condition.operands;
  double product = 1;
  switch (condition.kind) {
    case Kind::text_match: return kTextFraction;
    case Kind::compare:
    case Kind::starts_with: return of_comparison(condition);
    case Kind::negation: return std::max(1 - selectivity(operands[0]), 0.01);
    case Kind::coalesce: return operands.empty() ? 0 : selectivity(operands[0]);
    case Kind::all_of:
      for (const Expression& operand : operands) product *= selectivity(operand);
      return product;
    case Kind::any_of:
      for (const Expression& operand : operands) product *= 1 - selectivity(operand);
      return 1 - product;
    case Kind::is_null: {
      const auto values =
          operands[0].kind == Kind::property ? distribution(operands[0]) : std::nullopt;
      return values ? std::max(values->null_fraction, 0.001) : kUnknownFraction;
    }
    case Kind::in_list: {
      const auto values = distribution(operands[0]);
      const double size = list_size(operands[1]).value_or(8);
      return values ? std::min(size / values->distinct, 1.0) : kPrefixFraction;
    }
    default: return kUnknownFraction;
  }
}

std::optional<double> Estimator::list_size(const Expression& list) const {
  if (list.kind == Kind::list) return static_cast<double>(list.operands.size());
  if (list.value.is(datum::Type::list)) return static_cast<double>(list.value.elements().size());
  const SlotFacts* const facts = list.kind == Kind::slot ? scope_.find(list.slot) : nullptr;
  return facts == nullptr ? std::nullopt : facts->list_size;
}

double Estimator::rows_after(const Operator& op) const {
  double rows = scope_.rows;
  double groups = 1;
  const auto group_by = [&](const Expression& key) {
    const std::optional<Distribution> values = distribution(key);
    groups = std::min(groups * (values ? values->distinct : std::pow(rows, 0.75)), rows);
  };
  if (const auto* const filter = as<algebra::Filter>(op)) {
    for (const Expression& condition : filter->conditions) rows *= selectivity(condition);
    // A guess must not turn many rows into one, for which patterns are planned without joins.
    return std::max(rows, std::min(scope_.rows, 2.0));
  }
  if (const auto* const aggregate = as<algebra::Aggregate>(op)) {
    for (const algebra::Binding& key : aggregate->keys) group_by(key.value);
    return groups;
  }
  const auto* const distinct = as<algebra::Distinct>(op);
  if (distinct == nullptr) return rows;
  for (const Slot slot : distinct->slots) group_by(algebra::slot_value(slot));
  return groups;
}

FanOut fan_out_of(const PatternEdge& edge, Slot from, const Pattern& pattern,
                  const Context& context) {
  const Direction direction = edge.direction_from(from);
  const double starts = std::max(pattern.nodes.at(from).rows, 1.0);
  const double ends = std::max(pattern.nodes.at(edge.other_end(from)).rows, 1.0);
  const double sides = direction == Direction::both ? 2 : 1;
  Degrees all;
  for (const TableId table : edge.tables) {
    for (const bool at_source : {true, false}) {
      if (direction == (at_source ? Direction::incoming : Direction::outgoing)) continue;
      const Degrees one =
          !edge.required_types.empty()
              ? Degrees{starts, edge.degree_squares[at_source ? 0 : 1]}
              : context.statistics.degrees(table, at_source).value_or(Degrees{starts});
      all.nodes += one.nodes;
      all.sum_of_squares += one.sum_of_squares;
    }
  }
  FanOut out{edge.rows * sides / starts};
  out.weighted = std::max(out.mean, all.sum_of_squares / std::max(edge.rows, 1.0));
  out.coverage = std::min({all.nodes / starts, out.mean, 1.0});
  if (!edge.is_one_hop()) {
    const double onward =
        direction == Direction::both ? out.weighted : edge.rows / std::max(starts, ends);
    double paths = edge.pattern.hops_min == 0 ? 1 : 0;
    out.coverage = std::max(out.coverage, paths);
    for (std::uint32_t hop = 0; hop < std::min(edge.pattern.hops_max, kHopsEstimatedMax); ++hop) {
      paths += out.mean * std::pow(onward, hop);
    }
    // A breadth-first search follows each edge once. Listing even more paths is rarely feasible.
    paths = std::min(paths, 1 + edge.rows * sides);
    if (edge.pattern.traversal > algebra::Traversal::trails) paths = std::min(paths, ends);
    out.mean = out.weighted = paths;
  }
  out.between = std::min(out.mean / ends * kClustering, 0.9);
  return out;
}

bool share_lists(const PatternEdge& left, const PatternEdge& right, Slot node) {
  const Direction direction = left.direction_from(node);
  const bool share_type = left.required_types.empty() || right.required_types.empty() ||
                          intersects(left.required_types, right.required_types);
  return share_type && intersects(left.tables, right.tables) &&
         (direction == Direction::both || direction != reverse(right.direction_from(node)));
}

}  // namespace braid::optimizer
