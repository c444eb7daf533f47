// SPDX-License-Identifier: Apache-2.0
#include "support/ir/expression_verifier.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/value/value_codec.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/ir/variables.h"

namespace braid::ir {
namespace {

using columnar::ScalarKind;

/// Whether a literal is one value, a Vector or a list of values of one kind.
Status check_literal(const Value& value) {
  const auto is_one = [](const Value& v) {
    return !v.is<Value::Object>() && !v.is<Value::List>() && !v.is<Value::Vector>();
  };
  bool is_fit = is_one(value);
  if (const auto* vector = value.as<Value::Vector>()) is_fit = !vector->empty();
  if (const auto* list = value.as<Value::List>()) {
    is_fit = std::all_of(list->begin(), list->end(), [&](const Value& element) {
      return is_one(element) && !element.is_null();
    });
  }
  if (!is_fit) return broken("a literal that no language writes");
  const ExpressionType type = type_of_literal(value);
  if (type.kind == ExpressionType::Kind::null) return Unit{};
  return columnar::check_value(type.value, value);
}

}  // namespace

Error broken(std::string message) { return fault("verify", std::move(message)); }

Status ExpressionVerifier::bind(std::size_t variable, Variable::Kind kind) {
  BRAID_TRY(check_variable(variable, kind));
  if (bound_[variable]) return broken(fmt::format("variable {} is bound twice", variable));
  bound_[variable] = true;
  visible_[variable] = true;
  visible_order_.push_back(variable);
  return Unit{};
}

Status ExpressionVerifier::check_all_bound() const {
  const auto loose = std::find(bound_.begin(), bound_.end(), false);
  if (loose == bound_.end()) return Unit{};
  return broken(fmt::format("variable {} is never bound", loose - bound_.begin()));
}

Status ExpressionVerifier::check_variable(std::size_t variable, Variable::Kind kind) const {
  if (variable >= variables_.size() || variables_[variable].kind != kind) {
    return broken(fmt::format("there is no variable {} of that kind", variable));
  }
  for (const TableId table : tables_of(variables_[variable])) {
    const bool exists = kind == Variable::Kind::node ? schema_.node_type(table) != nullptr
                                                     : schema_.edge_type(table) != nullptr;
    if (!exists) return broken(fmt::format("variable {} has no type", variable));
  }
  return Unit{};
}

Status ExpressionVerifier::verify_pattern(const Pattern& pattern, std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  for (const std::size_t node : pattern.nodes) BRAID_TRY(bind(node, Variable::Kind::node));
  for (const Step& step : pattern.steps) BRAID_TRY(verify_step(step));
  for (const Pattern& each : pattern.optional) BRAID_TRY(verify_pattern(each, depth + 1));
  for (const Pattern& each : pattern.absent) BRAID_TRY(verify_block(each, depth + 1));
  for (const Expression& filter : pattern.filters) BRAID_TRY(verify_filter(filter, depth + 1));
  return Unit{};
}

Status ExpressionVerifier::verify_block(const Pattern& pattern, std::size_t depth) {
  const std::size_t outside = visible_order_.size();
  BRAID_TRY(verify_pattern(pattern, depth));
  hide_after(outside);
  return Unit{};
}

void ExpressionVerifier::hide_after(std::size_t visible_count) {
  while (visible_order_.size() > visible_count) {
    visible_[visible_order_.back()] = false;
    visible_order_.pop_back();
  }
}

Result<Expression> ExpressionVerifier::remade_block(const Expression& leaf, std::size_t depth) {
  if (leaf.pattern == nullptr || leaf.aggregate == nullptr) return broken("an incomplete block");
  const std::size_t outside = visible_order_.size();
  BRAID_TRY(verify_pattern(*leaf.pattern, depth));
  const Aggregate& given = *leaf.aggregate;
  BRAID_ASSIGN(Expression argument,
               remade(given.argument, {.variables = true, .patterns = true}, depth + 1));
  hide_after(outside);
  BRAID_ASSIGN(Aggregate again, aggregate(given.function, given.distinct, std::move(argument)));
  return block(leaf.pattern, std::move(again));
}

Status ExpressionVerifier::verify_step(const Step& step) {
  for (const TableId table : tables_of(step)) {
    if (schema_.edge_type(table) == nullptr) return broken("a step over no edge type");
  }
  for (const std::size_t end : {step.from, step.to}) {
    BRAID_TRY(check_variable(end, Variable::Kind::node));
    if (!visible_[end]) return broken(fmt::format("a step uses variable {} unbound", end));
  }
  if (step.hops_min < 1 || step.hops_max < step.hops_min) return broken("impossible hop bounds");
  if (step.other_tables.empty()) BRAID_TRY(verify_single_table(step));
  if (step.edge && (step.hops_max > 1 || step.path)) return broken("one edge with several hops");
  const std::optional<std::size_t> bound = step.edge ? step.edge : step.path;
  if (!bound) return Unit{};
  BRAID_TRY(bind(*bound, step.edge ? Variable::Kind::edge : Variable::Kind::path));
  if (tables_of(variables_[*bound]) == tables_of(step)) return Unit{};
  return broken("a step binds an edge of another type");
}

Status ExpressionVerifier::verify_single_table(const Step& step) const {
  const schema::EdgeType* edge = schema_.edge_type(step.table);
  const auto may_be = [this](std::size_t variable, const schema::NodeType& type) {
    return std::ranges::count(tables_of(variables_[variable]), type.id) > 0;
  };
  if (!may_be(step.from, schema_.from_type(*edge)) || !may_be(step.to, schema_.to_type(*edge))) {
    return broken(fmt::format("a step over {} between other types", edge->name));
  }
  if (step.undirected && edge->from != edge->to) {
    return broken(fmt::format("an undirected step over {}, whose ends differ", edge->name));
  }
  if (step.hops_max > 1 && edge->from != edge->to) {
    return broken(fmt::format("{} allows one hop only here", edge->name));
  }
  return Unit{};
}

Status ExpressionVerifier::verify_filter(const Expression& filter, std::size_t depth) {
  if (filter.type.kind != ExpressionType::Kind::null && !is_bool(filter.type)) {
    return broken("a filter that is no Bool");
  }
  BRAID_ASSIGN(const Expression again,
               remade(filter, {.variables = true, .patterns = true}, depth));
  return again == filter ? Status(Unit{}) : broken("a filter that typing would make otherwise");
}

Status ExpressionVerifier::verify(const Expression& expression, const Leaves& leaves) {
  BRAID_ASSIGN(const Expression again, remade(expression, leaves, 1));
  if (again == expression) return Unit{};
  return broken("an expression that typing would make otherwise");
}

Result<Expression> ExpressionVerifier::remade(const Expression& expression, const Leaves& leaves,
                                              std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  if (expression.op <= Operator::exists) {
    if (!expression.operands.empty()) return broken("a leaf with operands");
    return remade_leaf(expression, leaves, depth);
  }
  std::vector<Expression> operands;
  operands.reserve(expression.operands.size());
  for (const Expression& operand : expression.operands) {
    BRAID_ASSIGN(Expression again, remade(operand, leaves, depth + 1));
    operands.push_back(std::move(again));
  }
  return make(expression.op, std::move(operands));
}

Result<Expression> ExpressionVerifier::remade_leaf(const Expression& leaf, const Leaves& leaves,
                                                   std::size_t depth) {
  switch (leaf.op) {
    case Operator::literal: BRAID_TRY(check_literal(leaf.literal)); return literal(leaf.literal);
    case Operator::parameter:
      if (leaf.index >= parameters_.size()) return broken("there is no such parameter");
      return parameter(parameters_, leaf.index);
    case Operator::now: return now();
    case Operator::group_key:
    case Operator::aggregate:
    case Operator::output: return remade_result(leaf, leaves);
    case Operator::block:
      if (!leaves.patterns) return broken("a pattern has no place here");
      return remade_block(leaf, depth);
    case Operator::exists: {
      if (!leaves.patterns || leaf.pattern == nullptr) return broken("a pattern has no place here");
      BRAID_TRY(verify_block(*leaf.pattern, depth));
      Expression out;
      out.op = Operator::exists;
      out.type = value_type(ScalarKind::boolean);
      out.depth = 1 + depth_of(*leaf.pattern);
      out.pattern = leaf.pattern;
      return out;
    }
    default: break;
  }
  if (!leaves.variables) return broken("a variable has no place here");
  return remade_variable(leaf);
}

Result<Expression> ExpressionVerifier::remade_variable(const Expression& leaf) const {
  if (leaf.index >= variables_.size() || !visible_[leaf.index]) {
    return broken(fmt::format("an expression uses variable {} unbound", leaf.index));
  }
  const Variable::Kind kind = variables_[leaf.index].kind;
  const bool is_end = leaf.op == Operator::source_id || leaf.op == Operator::target_id;
  if (is_end && kind != Variable::Kind::edge) return broken("a node has no ends");
  if (kind == Variable::Kind::path && leaf.op != Operator::variable) {
    return broken("a path has no properties");
  }
  if (leaf.op != Operator::property) return variable(variables_, leaf.index, leaf.op);
  const schema::Property* const declared =
      property_at(schema_, variables_[leaf.index], leaf.property);
  if (declared == nullptr || !has_one_type(schema_, variables_[leaf.index], *declared)) {
    return broken("there is no such property");
  }
  return property(variables_, leaf.index, leaf.property, schema_);
}

Result<Expression> ExpressionVerifier::remade_result(const Expression& leaf,
                                                     const Leaves& leaves) const {
  const ExpressionType* type = nullptr;
  if (query_ != nullptr && leaf.op == Operator::group_key && leaves.keys &&
      leaf.index < query_->keys.size()) {
    type = &query_->keys[leaf.index].type;
  } else if (query_ != nullptr && leaf.op == Operator::aggregate && leaves.aggregates &&
             leaf.index < query_->aggregates.size()) {
    type = &query_->aggregates[leaf.index].type;
  } else if (query_ != nullptr && leaf.op == Operator::output && leaves.outputs &&
             leaf.index < query_->columns.size()) {
    type = &query_->columns[leaf.index].value.type;
  }
  if (type == nullptr) return broken("a key, aggregate or column that is not there, or not here");
  return result(leaf.op, leaf.index, *type);
}

}  // namespace braid::ir
