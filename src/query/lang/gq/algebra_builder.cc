// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/algebra_builder.h"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/quoting.h"
#include "query/lang/gq/aggregate_functions.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/variables.h"
#include "query/plan/comparison_watch.h"
#include "query/plan/names.h"
#include "query/plan/ranking.h"

namespace braid::gq {
namespace {

using AlgebraKind = algebra::Expression::Kind;
using datum::Comparison;
using ir::Operator;

algebra::Expression over_relation(AlgebraKind kind, algebra::Relation relation) {
  algebra::Expression out{.kind = kind};
  out.relation = std::make_shared<const algebra::Relation>(std::move(relation));
  return out;
}

bool has_only_constants(const ir::Expression& value) {
  if (value.operands.empty())
    return value.op == Operator::literal || value.op == Operator::parameter;
  return std::ranges::all_of(value.operands, has_only_constants);
}

Status check_words(const datum::Datum& given, const columnar::PropertyType& type, SourceSpan span) {
  if (given.is(datum::Type::list)) {
    for (const datum::Datum& each : given.elements()) BRAID_TRY(check_words(each, type, span));
  }
  if (!given.is(datum::Type::string) || std::ranges::count(type.enum_values, given.text()) > 0)
    return Unit{};
  return algebra::never_matches(
      fmt::format("\"{}\" is not a value of {}, so the comparison never matches; give one of these "
                  "words",
                  base::excerpt(given.text()), columnar::to_string(type)),
      span);
}

/// Has the run check the words that parameters supply for an equality with an enumeration. The type
/// checker has seen those of literals.
void watch_words(const ir::Expression& test, algebra::Expression& out) {
  for (const std::size_t side : {0U, 1U}) {
    const ir::Expression& given = test.operands[side];
    const ir::ExpressionType& other = test.operands[1 - side].type;
    if (!ir::is_shape(other, columnar::Shape::enumeration) || given.op == Operator::literal ||
        !has_only_constants(given))
      continue;
    auto watch = std::make_shared<algebra::ComparisonWatch>();
    watch->operands[0] = {[type = other.value, span = test.span](const datum::Datum& value) {
                            return check_words(value, type, span);
                          },
                          algebra::ComparisonWatch::Demand::at_start};
    out.operands[side].watch = std::move(watch);
  }
}

Comparison comparison_of(Operator op) {
  switch (op) {
    case Operator::equal: return Comparison::equal;
    case Operator::not_equal: return Comparison::not_equal;
    case Operator::less: return Comparison::less;
    case Operator::less_equal: return Comparison::less_equal;
    case Operator::greater: return Comparison::greater;
    default: return Comparison::greater_equal;
  }
}

/// Whether it is `count` of something that is null in no match.
bool counts_rows(const ir::Aggregate& aggregate, const ir::Pattern& pattern) {
  const ir::Expression& argument = aggregate.argument;
  if (aggregate.function != ir::AggregateFunction::count || aggregate.distinct) return false;
  if (argument.op == Operator::literal) return ir::is_single(argument.type);
  if (argument.op != Operator::variable) return false;
  return std::ranges::find(pattern.nodes, argument.index) != pattern.nodes.end() ||
         std::ranges::any_of(pattern.steps,
                             [&](const ir::Step& step) { return step.edge == argument.index; });
}

}  // namespace

void append_conjuncts(const ir::Expression& condition, std::vector<const ir::Expression*>& out) {
  if (condition.op != Operator::all_of) {
    out.push_back(&condition);
    return;
  }
  for (const ir::Expression& operand : condition.operands) append_conjuncts(operand, out);
}

algebra::Expression endpoint_id(AlgebraKind end, algebra::Expression edge) {
  return algebra::unary(AlgebraKind::row_id, algebra::unary(end, std::move(edge)));
}

/// The required part of a pattern or one of its optional blocks, with the tests that follow it.
struct AlgebraBuilder::Stage {
  algebra::Relation optional;
  /// The slots that it defines are below this number.
  std::size_t slots_end = 0;
  std::vector<algebra::Expression> conditions = {};
  std::vector<algebra::Relation> absent = {};
};

AlgebraBuilder::AlgebraBuilder(const std::vector<ir::Variable>& variables,
                               const schema::Schema& schema, algebra::Statement& statement,
                               Resolver resolve)
    : variables_(variables),
      schema_(schema),
      statement_(statement),
      resolve_(std::move(resolve)),
      slots_(variables.size(), kUnbound),
      path_starts_(variables.size()) {}

algebra::Slot AlgebraBuilder::bind(std::size_t variable) {
  const std::string& name = variables_[variable].name;
  slots_[variable] = statement_.add_slot(name.empty() ? name : "$" + name);
  return slots_[variable];
}

algebra::Slot AlgebraBuilder::use(std::size_t variable) {
  BRAID_ASSERT(slots_[variable] != kUnbound);
  return used_.emplace_back(slots_[variable]);
}

void AlgebraBuilder::add_node(std::size_t variable, algebra::Match& match) {
  const std::vector<TableId> tables = ir::tables_of(variables_[variable]);
  const schema::NodeType& first = *schema_.node_type(tables.front());
  algebra::NodePattern& node = match.nodes.emplace_back();
  node.slot = bind(variable);
  if (tables.size() == 1) {
    node.labels = {first.name};
    return;
  }
  for (const std::string& interface : first.interfaces) {
    if (ir::node_tables(schema_, interface) != tables) continue;
    node.labels = {interface};
    return;
  }
  algebra::Expression& any = match.conditions.emplace_back();
  any.kind = AlgebraKind::any_of;
  for (const TableId table : tables) {
    any.operands.push_back(algebra::has_labels(node.slot, {schema_.node_type(table)->name}));
  }
}

void AlgebraBuilder::add_step(const ir::Step& step, algebra::Slot first_slot,
                              algebra::Match& match) {
  algebra::EdgePattern edge{.from = use(step.from), .to = use(step.to)};
  for (const algebra::Slot end : {edge.from, edge.to}) {
    if (end < first_slot) match.nodes.push_back({end});
  }
  for (const TableId table : ir::tables_of(step)) {
    const std::string_view name = algebra::declared_name(*schema_.edge_type(table));
    if (std::ranges::find(edge.types, name) == edge.types.end()) edge.types.emplace_back(name);
  }
  edge.hops_min = step.hops_min;
  edge.hops_max = step.hops_max;
  if (step.is_path_reversed) {
    std::swap(edge.from, edge.to);
    edge.direction = algebra::Direction::incoming;
  }
  if (step.undirected) edge.direction = algebra::Direction::both;
  if (step.edge) {
    edge.slot = bind(*step.edge);
  } else if (step.path) {
    edge.slot = bind(*step.path);
    edge.traversal = algebra::Traversal::shortest;
    edge.hops_min = 1;
    path_starts_[*step.path] = step.is_path_reversed ? step.to : step.from;
    match.conditions.push_back(
        algebra::compare(Comparison::not_equal, variable(step.from), variable(step.to)));
    if (step.hops_min > 1) {
      match.conditions.push_back(algebra::compare(
          Comparison::greater_equal, call(length_function(), {algebra::slot_value(edge.slot)}),
          algebra::literal(datum::Datum::integer(step.hops_min))));
    }
  } else {
    edge.slot = statement_.add_slot();
    edge.traversal = algebra::Traversal::reachable;
  }
  match.edges.push_back(std::move(edge));
}

AlgebraBuilder::Stage& AlgebraBuilder::earliest(std::vector<Stage>& stages,
                                                std::size_t first_use) const {
  auto stage = stages.begin();
  for (std::size_t i = first_use; i < used_.size(); ++i) {
    if (used_[i] >= stages.back().slots_end) continue;  // local to a block
    while (used_[i] >= stage->slots_end) ++stage;
  }
  return *stage;
}

std::vector<algebra::Expression> AlgebraBuilder::place_conditions(const ir::Pattern& pattern,
                                                                  std::vector<Stage>& stages) {
  std::vector<algebra::Expression> failing;
  for (const ir::Pattern& absent : pattern.absent) {
    const std::size_t first_use = used_.size();
    const std::size_t failing_before = failing_parts_;
    algebra::Relation inner = relation(absent);
    if (failing_parts_ == failing_before) {
      earliest(stages, first_use).absent.push_back(std::move(inner));
    } else {
      failing.push_back(algebra::unary(AlgebraKind::negation,
                                       over_relation(AlgebraKind::exists, std::move(inner))));
    }
  }
  std::vector<const ir::Expression*> conjuncts;
  for (const ir::Expression& filter : pattern.filters) append_conjuncts(filter, conjuncts);
  for (const ir::Expression* const conjunct : conjuncts) {
    const std::size_t first_use = used_.size();
    const std::size_t failing_before = failing_parts_;
    algebra::Expression test = condition(*conjunct);
    const bool is_safe = failing_parts_ == failing_before;
    (is_safe ? earliest(stages, first_use).conditions : failing).push_back(std::move(test));
  }
  return failing;
}

algebra::Relation AlgebraBuilder::relation(const ir::Pattern& pattern) {
  const auto first_slot = static_cast<algebra::Slot>(statement_.slot_names.size());
  algebra::Match match{.has_distinct_edges = false};
  for (const std::size_t node : pattern.nodes) add_node(node, match);
  for (const ir::Step& step : pattern.steps) add_step(step, first_slot, match);
  std::vector<Stage> stages;
  stages.push_back({{}, statement_.slot_names.size(), std::exchange(match.conditions, {})});
  for (const ir::Pattern& optional : pattern.optional) {
    algebra::Relation inner = relation(optional);
    stages.push_back({std::move(inner), statement_.slot_names.size()});
  }
  std::vector<algebra::Expression> failing = place_conditions(pattern, stages);

  algebra::Relation out;
  if (!match.nodes.empty()) {
    match.conditions.swap(stages.front().conditions);
    out.push_back({std::move(match)});
  }
  for (Stage& stage : stages) {
    if (!stage.optional.empty()) {
      out.push_back({algebra::Apply{algebra::Apply::Kind::optional, std::move(stage.optional)}});
    }
    if (!stage.conditions.empty()) out.push_back({algebra::Filter{std::move(stage.conditions)}});
    for (algebra::Relation& absent : stage.absent) {
      out.push_back({algebra::Apply{algebra::Apply::Kind::anti, std::move(absent)}});
    }
  }
  if (!failing.empty()) out.push_back({algebra::Filter{std::move(failing)}});  // W2
  return out;
}

algebra::Aggregate::Call AlgebraBuilder::aggregate(const ir::Aggregate& aggregate,
                                                   const ir::Pattern& pattern) {
  algebra::Aggregate::Call out{.slot = statement_.add_slot(),
                               .function = aggregate_function_of(aggregate),
                               .is_distinct = aggregate.distinct,
                               .span = aggregate.argument.span};
  if (ir::is_untyped_list(aggregate.argument)) {
    out.arguments.emplace_back();  // counts as null
  } else if (!counts_rows(aggregate, pattern)) {
    out.arguments.push_back(value(aggregate.argument));
  }
  if (aggregate.function == ir::AggregateFunction::sum && ir::is_integer(aggregate.type)) {
    ++failing_parts_;
  }
  return out;
}

algebra::Expression AlgebraBuilder::variable(std::size_t index) {
  algebra::Expression out = algebra::slot_value(use(index));
  if (variables_[index].kind != ir::Variable::Kind::path) return out;
  return algebra::binary(AlgebraKind::path, variable(path_starts_[index]), std::move(out));
}

algebra::Expression AlgebraBuilder::member(const ir::Expression& leaf) {
  if (slots_[leaf.index] == kUnbound) return resolve_(leaf);
  algebra::Expression owner = variable(leaf.index);
  switch (leaf.op) {
    case Operator::property:
      return algebra::property(
          std::move(owner), ir::property_at(schema_, variables_[leaf.index], leaf.property)->name);
    case Operator::row_id: return algebra::unary(AlgebraKind::row_id, std::move(owner));
    case Operator::type_name: return algebra::unary(AlgebraKind::type_name, std::move(owner));
    case Operator::source_id: return endpoint_id(AlgebraKind::source, std::move(owner));
    case Operator::target_id: return endpoint_id(AlgebraKind::target, std::move(owner));
    default: return owner;
  }
}

algebra::Expression AlgebraBuilder::call(FunctionPointer function,
                                         std::vector<algebra::Expression> arguments) {
  if (function->can_fail) ++failing_parts_;
  return algebra::call(std::move(function), std::move(arguments));
}

algebra::Expression AlgebraBuilder::with_operands(AlgebraKind kind,
                                                  const ir::Expression& expression) {
  algebra::Expression out{.kind = kind};
  const bool unifies = kind == AlgebraKind::coalesce || kind == AlgebraKind::list;
  for (const ir::Expression& operand : expression.operands) {
    algebra::Expression& added = out.operands.emplace_back(value(operand));
    FunctionPointer conversion =
        unifies ? number_conversion(operand.type, expression.type) : nullptr;
    if (conversion == nullptr) continue;
    added = call(std::move(conversion), {std::move(added)});
    added.span = operand.span;
  }
  return out;
}

algebra::Expression AlgebraBuilder::membership(const ir::Expression& expression) {
  const ir::Expression& list = expression.operands[0];
  algebra::Expression test = condition(expression);
  const bool is_written_out = list.op == Operator::literal || list.op == Operator::list;
  if (is_written_out && !ir::is_untyped_list(list)) return test;
  // `null in []` is null in .gq and false in the algebra: add `or (element is null and null)`.
  const algebra::Slot slot = statement_.add_slot();
  algebra::Expression element = std::exchange(test.operands[0], algebra::slot_value(slot));
  algebra::Expression unknown = algebra::binary(
      AlgebraKind::all_of, algebra::unary(AlgebraKind::is_null, algebra::slot_value(slot)), {});
  algebra::Expression out =
      algebra::binary(AlgebraKind::let, std::move(element),
                      algebra::binary(AlgebraKind::any_of, std::move(test), std::move(unknown)));
  out.slot = slot;
  return out;
}

algebra::Expression AlgebraBuilder::subquery(const ir::Expression& expression) {
  algebra::Relation inner = relation(*expression.pattern);
  if (expression.op == Operator::exists)
    return over_relation(AlgebraKind::exists, std::move(inner));
  if (counts_rows(*expression.aggregate, *expression.pattern)) {
    return over_relation(AlgebraKind::count, std::move(inner));
  }
  algebra::Aggregate total;
  total.calls.push_back(aggregate(*expression.aggregate, *expression.pattern));
  const algebra::Slot slot = total.calls.front().slot;
  inner.push_back({std::move(total)});
  algebra::Expression out = over_relation(AlgebraKind::scalar, std::move(inner));
  out.slot = slot;
  return out;
}

algebra::Expression AlgebraBuilder::search(AlgebraKind kind, const ir::Expression& expression) {
  std::vector<algebra::Expression> operands = with_operands(kind, expression).operands;
  return algebra::search_of(kind, operands[0], {operands.begin() + 1, operands.end()});
}

algebra::Expression AlgebraBuilder::translate(const ir::Expression& expression) {
  switch (expression.op) {
    case Operator::literal:
      return algebra::literal(*datum::from_value(expression.literal, datum::F32As::exact));
    case Operator::parameter: return algebra::parameter(expression.index);
    case Operator::variable:
    case Operator::property:
    case Operator::row_id:
    case Operator::source_id:
    case Operator::target_id:
    case Operator::type_name: return member(expression);
    case Operator::text_match: return search(AlgebraKind::text_match, expression);
    case Operator::text_score: return search(AlgebraKind::text_score, expression);
    case Operator::nearest: return search(AlgebraKind::vector_distance, expression);
    case Operator::rrf:
    case Operator::group_key:
    case Operator::aggregate:
    case Operator::output: return resolve_(expression);
    case Operator::block:
    case Operator::exists: return subquery(expression);
    case Operator::all_of: return with_operands(AlgebraKind::all_of, expression);
    case Operator::any_of: return with_operands(AlgebraKind::any_of, expression);
    case Operator::negation: return with_operands(AlgebraKind::negation, expression);
    case Operator::is_null: return with_operands(AlgebraKind::is_null, expression);
    case Operator::starts_with: return with_operands(AlgebraKind::starts_with, expression);
    case Operator::coalesce: return with_operands(AlgebraKind::coalesce, expression);
    case Operator::list: return with_operands(AlgebraKind::list, expression);
    case Operator::contains_element: return membership(expression);
    default: break;
  }
  algebra::Expression out = with_operands(AlgebraKind::compare, expression);
  if (expression.op < Operator::equal || expression.op > Operator::greater_equal) {
    return call(function_of(expression), std::move(out.operands));
  }
  out.comparison = comparison_of(expression.op);
  if (out.comparison <= Comparison::not_equal) watch_words(expression, out);
  return out;
}

algebra::Expression AlgebraBuilder::value(const ir::Expression& expression) {
  algebra::Expression out = translate(expression);
  out.span = expression.span;
  return out;
}

algebra::Expression AlgebraBuilder::condition(const ir::Expression& expression) {
  if (expression.op != Operator::contains_element) return value(expression);
  algebra::Expression out = with_operands(AlgebraKind::in_list, expression);
  watch_words(expression, out);
  std::swap(out.operands[0], out.operands[1]);
  return out;
}

}  // namespace braid::gq
