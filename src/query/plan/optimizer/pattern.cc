// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/pattern.h"

#include "query/plan/names.h"
#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/label_estimates.h"

namespace braid::optimizer {
namespace {

using algebra::Direction;
using Kind = Expression::Kind;
using Placement = Condition::Placement;

/// Rewrites `n.p = 1 OR n.p = $x` as `n.p IN [1, $x]`, which an index can answer.
Expression as_membership(Expression condition) {
  if (condition.kind != Kind::any_of || condition.operands.empty()) return condition;
  Expression values{.kind = Kind::list};
  for (const Expression& test : condition.operands) {
    if (test.kind != Kind::compare || test.comparison != datum::Comparison::equal) return condition;
    const Expression& field = test.operands[0];
    const Expression& first = condition.operands[0].operands[0];
    if (field.kind != Kind::property || field.operands[0].kind != Kind::slot ||
        field.names != first.names || field.operands[0].slot != first.operands[0].slot ||
        test.operands[1].kind > Kind::parameter) {
      return condition;
    }
    values.operands.push_back(test.operands[1]);
  }
  Expression out = std::move(condition.operands[0]);
  out.kind = Kind::in_list;
  out.operands[1] = std::move(values);
  return out;
}

void flatten(Expression condition, std::vector<Expression>& out, bool may_skip_errors) {
  if (condition.kind == Kind::literal && condition.value.is_true()) return;
  if (condition.kind != Kind::all_of || (!may_skip_errors && algebra::can_fail(condition))) {
    out.push_back(as_membership(std::move(condition)));
    return;
  }
  for (Expression& operand : condition.operands) flatten(std::move(operand), out, may_skip_errors);
}

void resolve_node(PatternNode& node, const SlotFacts* facts, const schema::Schema& schema) {
  for (const schema::NodeType& type : schema.node_types()) {
    const auto has = [&](const std::string& label) { return algebra::has_label(type, label); };
    if (!schema.is_schemaless() && !std::all_of(node.labels.begin(), node.labels.end(), has)) {
      continue;
    }
    const auto passes = [&](const Expression& choice) {
      return std::any_of(choice.operands.begin(), choice.operands.end(),
                         [&](const Expression& test) {
                           return std::all_of(test.names.begin(), test.names.end(), has);
                         });
    };
    if (!schema.is_schemaless() &&
        !std::all_of(node.label_choices.begin(), node.label_choices.end(), passes))
      continue;
    node.labelled.push_back(type.id);
    if (facts == nullptr || !facts->tables || contains(*facts->tables, type.id)) {
      node.tables.push_back(type.id);
    }
  }
}

Tables tables_of_types(const std::vector<std::string>& types, const schema::Schema& schema) {
  Tables out;
  if (types.empty() || schema.is_schemaless()) {
    for (const schema::EdgeType& type : schema.edge_types()) out.push_back(type.id);
    return out;
  }
  for (const std::string& name : types) {
    for (const schema::EdgeType* type : algebra::edge_tables(schema, name)) {
      if (!contains(out, type->id)) out.push_back(type->id);
    }
  }
  return out;
}

/// Removes the tables of an edge and of its ends that cannot be part of a match.
void narrow(PatternEdge& edge, Pattern& pattern, const schema::Schema& schema) {
  if (edge.pattern.hops_min == 0) return;
  const Direction direction = edge.pattern.direction;
  Tables& from = pattern.nodes.at(edge.pattern.from).tables;
  Tables& to = pattern.nodes.at(edge.pattern.to).tables;
  if (edge.is_one_hop()) {
    std::erase_if(edge.tables, [&](TableId table) {
      const TableId source = schema.from_type(*schema.edge_type(table)).id;
      const TableId target = schema.to_type(*schema.edge_type(table)).id;
      return !(direction != Direction::incoming && contains(from, source) &&
               contains(to, target)) &&
             !(direction != Direction::outgoing && contains(from, target) && contains(to, source));
    });
  }
  const auto keep = [](Tables& tables, const Tables& allowed) {
    std::erase_if(tables, [&](TableId table) { return !contains(allowed, table); });
  };
  keep(to, far_ends(edge.tables, direction, schema));
  keep(from, far_ends(edge.tables, reverse(direction), schema));
}

void count_rows(Pattern& pattern, const Context& context) {
  Statistics& statistics = context.statistics;
  for (auto& [slot, node] : pattern.nodes) {
    for (const TableId table : node.tables) node.rows += statistics.rows(table);
  }
  for (PatternEdge& edge : pattern.edges) {
    for (const TableId table : edge.tables) edge.rows += statistics.rows(table);
  }
}

/// The node of `n:A OR n:B`; null for any other condition.
PatternNode* chooser_of_labels(const Expression& condition, Pattern& pattern) {
  PatternNode* node = nullptr;
  if (condition.kind != Kind::any_of) return node;
  for (const Expression& test : condition.operands) {
    if (test.kind != Kind::has_labels || test.operands[0].kind != Kind::slot) return nullptr;
    const auto at = pattern.nodes.find(test.operands[0].slot);
    if (at == pattern.nodes.end() || (node != nullptr && node != &at->second)) return nullptr;
    node = &at->second;
  }
  return node;
}

void add_condition(Expression expression, Pattern& pattern, const Scope& scope,
                   const Context& context) {
  if (expression.kind == Kind::has_labels && expression.operands[0].kind == Kind::slot) {
    if (const auto at = pattern.nodes.find(expression.operands[0].slot);
        at != pattern.nodes.end()) {
      for (std::string& label : expression.names) at->second.labels.push_back(std::move(label));
      return;
    }
  }
  PatternNode* const chooser = chooser_of_labels(expression, pattern);
  if (chooser != nullptr && (!context.schema.is_schemaless() || chooser->label_choices.empty()))
    return chooser->label_choices.push_back(std::move(expression));
  Condition condition;
  for (const Slot slot : algebra::slots_of(expression)) {
    if (const auto at = pattern.conditions_of.find(slot); at != pattern.conditions_of.end()) {
      at->second.push_back(pattern.conditions.size());
      condition.needs.push_back(slot);
    }
    if (const SlotFacts* const facts = scope.find(slot)) {
      condition.is_correlated = true;
      condition.varies_with_input = condition.varies_with_input || !facts->is_fixed;
    }
  }
  condition.placement = placement_of(expression, context);
  const auto is_node = [&](const Expression& side) {
    return side.kind == Kind::slot && pattern.nodes.contains(side.slot);
  };
  if (expression.kind == Kind::compare && expression.comparison == datum::Comparison::not_equal &&
      is_node(expression.operands[0]) && is_node(expression.operands[1]) &&
      expression.operands[0].slot != expression.operands[1].slot && context.switches.simplify) {
    condition.separates = std::minmax(expression.operands[0].slot, expression.operands[1].slot);
    pattern.separated.insert(*condition.separates);
  }
  condition.expression = std::move(expression);
  pattern.conditions.push_back(std::move(condition));
}

}  // namespace

std::vector<Expression> conjuncts_of(std::vector<Expression> conditions, const Context& context) {
  std::vector<Expression> out;
  for (Expression& each : conditions)
    flatten(std::move(each), out, context.statement.may_skip_errors);
  return out;
}

Condition::Placement placement_of(const Expression& condition, const Context& context) {
  if (algebra::is_volatile(condition)) return Placement::last;
  if (!context.statement.may_skip_errors) {
    return algebra::can_fail(condition) ? Placement::last : Placement::early;
  }
  return algebra::can_fail_on_a_row(condition) ? Placement::tentative : Placement::early;
}

bool runs_subquery(const Expression& expression) {
  return expression.relation || std::ranges::any_of(expression.operands, runs_subquery);
}

Pattern resolve(algebra::Match match, const Scope& scope, const Context& context) {
  Pattern pattern;
  pattern.has_distinct_edges = match.has_distinct_edges;
  pattern.starts = std::move(match.starts);
  std::vector<Expression> conditions;
  for (algebra::NodePattern& node : match.nodes) {
    auto& labels = pattern.nodes[node.slot].labels;
    labels.insert(labels.end(), node.labels.begin(), node.labels.end());
  }
  for (algebra::EdgePattern& edge : match.edges) {
    const bool is_given_path = scope.has(edge.slot) && edge.traversal != algebra::Traversal::edge;
    if (is_given_path || pattern.conditions_of.contains(edge.slot)) {
      const Slot given = std::exchange(edge.slot, context.statement.add_slot());
      conditions.push_back(algebra::compare(datum::Comparison::equal, algebra::slot_value(given),
                                            algebra::slot_value(edge.slot)));
    }
    if (!scope.has(edge.slot)) pattern.conditions_of[edge.slot];
    pattern.nodes[edge.from].edges.push_back(pattern.edges.size());
    pattern.nodes[edge.to].edges.push_back(pattern.edges.size());
    Tables tables = tables_of_types(edge.types, context.schema);
    pattern.edges.push_back({std::move(edge), std::move(tables)});
  }
  for (const auto& [slot, node] : pattern.nodes) {
    if (!scope.has(slot)) pattern.conditions_of[slot];
  }
  for (Expression& condition : match.conditions) {
    flatten(std::move(condition), conditions, context.statement.may_skip_errors);
  }
  // A subquery runs only for the rows that the cheap conditions keep.
  std::vector<Expression> later;
  for (Expression& each : conditions) {
    if (runs_subquery(each) ||
        (!later.empty() && placement_of(each, context) != Placement::early)) {
      later.push_back(std::move(each));
    } else {
      add_condition(std::move(each), pattern, scope, context);
    }
  }
  for (Expression& each : later) add_condition(std::move(each), pattern, scope, context);
  for (auto& [slot, node] : pattern.nodes) resolve_node(node, scope.find(slot), context.schema);
  for (PatternEdge& edge : pattern.edges) narrow(edge, pattern, context.schema);
  for (auto edge = pattern.edges.rbegin(); edge != pattern.edges.rend(); ++edge) {
    narrow(*edge, pattern, context.schema);
  }
  count_rows(pattern, context);
  if (context.schema.is_schemaless()) resolve_labels(pattern, scope, context);
  const Estimator estimator(context, scope, &pattern);
  for (Condition& each : pattern.conditions)
    each.selectivity = estimator.selectivity(each.expression);
  return pattern;
}

bool may_repeat_edge(const PatternEdge& left, const PatternEdge& right, const Pattern& pattern,
                     const schema::Schema& schema) {
  const algebra::EdgePattern& one = left.pattern;
  const algebra::EdgePattern& two = right.pattern;
  if (!pattern.has_distinct_edges || one.clause != two.clause) return false;
  const bool share_type = schema.is_schemaless() ? one.types.empty() || two.types.empty() ||
                                                       intersects(one.types, two.types)
                                                 : intersects(left.tables, right.tables);
  if (!share_type || !left.is_one_hop() || !right.is_one_hop()) return share_type;
  if (left.is_shortest() || right.is_shortest()) return true;
  // If both match one edge, the ends of `one` are these nodes.
  const auto may_have_ends = [&](Slot from, Slot to) {
    const auto differ = [&](Slot a, Slot b) {
      return pattern.separated.contains(std::minmax(a, b));
    };
    return !differ(one.from, from) && !differ(one.to, to) &&
           !(one.to == from && differ(one.from, to)) && !(one.from == to && differ(one.to, from));
  };
  const bool is_undirected = one.direction == Direction::both || two.direction == Direction::both;
  return ((is_undirected || one.direction == two.direction) && may_have_ends(two.from, two.to)) ||
         ((is_undirected || one.direction != two.direction) && may_have_ends(two.to, two.from));
}

Tables far_ends(const Tables& edges, Direction direction, const schema::Schema& schema) {
  Tables out;
  for (const TableId table : edges) {
    const schema::EdgeType& type = *schema.edge_type(table);
    if (direction != Direction::incoming) out.push_back(schema.to_type(type).id);
    if (direction != Direction::outgoing) out.push_back(schema.from_type(type).id);
  }
  return out;
}

}  // namespace braid::optimizer
