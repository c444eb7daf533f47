// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "query/lang/sparql/functions.h"
#include "query/lang/sparql/parser.h"

namespace braid::sparql {
namespace {

/// In the order of Aggregate::Kind.
constexpr std::array<std::string_view, 7> kAggregateNames = {
    "COUNT", "SUM", "AVG", "MIN", "MAX", "SAMPLE", "GROUP_CONCAT"};

}  // namespace

Expression Parser::compose(Expression::Kind kind, std::vector<Expression> operands) {
  Expression made{.kind = kind, .arguments = std::move(operands)};
  for (const Expression& operand : made.arguments)
    made.height = std::max(made.height, operand.height + 1);
  check_limit(made.height, kHeightMax, "nested operators");
  charge(sizeof(made));
  return made;
}

Expression Parser::apply(std::string_view name, Expression left, std::optional<Expression> right) {
  std::vector<Expression> operands;
  operands.push_back(std::move(left));
  if (right) operands.push_back(std::move(*right));
  Expression made = compose(Expression::Kind::kCall, std::move(operands));
  made.function = find_function(name);
  return made;
}

Expression Parser::expression() {
  const Nesting nesting(*this);
  return logical(Expression::Kind::kOr);
}

Expression Parser::logical(Expression::Kind kind) {
  const bool is_and = kind == Expression::Kind::kAnd;
  std::vector<Expression> operands;
  for (bool more = true; more; more = accept(is_and ? "&&" : "||"))
    operands.push_back(is_and ? comparison() : logical(Expression::Kind::kAnd));
  if (operands.size() == 1) return std::move(operands[0]);
  return compose(kind, std::move(operands));
}

Expression Parser::comparison() {
  Expression left = sum();
  for (const std::string_view name : {"=", "!=", "<", "<=", ">", ">="}) {
    if (accept(name)) return apply(name, std::move(left), sum());
  }
  const bool is_negated = accept("NOT");
  if (!is_negated && !at("IN")) return left;
  expect("IN");
  std::vector<Expression> operands = arguments();
  operands.insert(operands.begin(), std::move(left));
  Expression test = compose(Expression::Kind::kIn, std::move(operands));
  if (is_negated) return apply("!", std::move(test));
  return test;
}

Expression Parser::sum() {
  Expression left = product();
  // In `?x -1` the sign is part of the number.
  while (at("+") || at("-") || (at_number() && token().text.find_first_of("+-") == 0)) {
    const std::string name = at_number() ? "+" : take();
    left = apply(name, std::move(left), product());
  }
  return left;
}

Expression Parser::product() {
  Expression left = unary();
  while (at("*") || at("/")) {
    const std::string name = take();
    left = apply(name, std::move(left), unary());
  }
  return left;
}

Expression Parser::unary() {
  if (accept("!")) return apply("!", primary());
  if (accept("+")) return apply("unary +", primary());
  if (accept("-")) return apply("unary -", primary());
  return primary();
}

Expression Parser::primary() {
  charge(sizeof(Expression));
  const std::size_t begin = token().begin;
  if (accept("(")) {
    Expression inner = expression();
    expect(")");
    return inner;
  }
  if (at_iri()) {
    const std::string name = iri();
    if (!at("(")) return {.node = constant(rdf::Term::iri(name))};
    if (name.starts_with(kXsd)) return call(std::string("xsd:").append(name, kXsd.size()), begin);
    return compose(Expression::Kind::kCall, arguments());
  }
  if (at("NOT") || at("EXISTS")) {
    const bool is_negated = accept("NOT");
    expect("EXISTS");
    Expression test{Expression::Kind::kExists};
    test.pattern = std::make_shared<const Pattern>(group());
    // Leaves little room above it, because the pattern may hold tall expressions of its own.
    test.height = kHeightMax - (kDepthMax / 2);
    if (is_negated) return apply("!", std::move(test));
    return test;
  }
  for (std::size_t i = 0; i < kAggregateNames.size(); ++i) {
    if (at(kAggregateNames[i])) return aggregate(static_cast<Aggregate::Kind>(i));
  }
  if (at_constraint()) return call(take(), begin);
  if (at(Token::Kind::kSymbol) && !at("TRUE") && !at("FALSE"))
    fail_expected("an expression or the name of a SPARQL function");
  return {.node = term()};
}

Expression Parser::call(const std::string& name, std::size_t begin) {
  Expression made = compose(Expression::Kind::kCall, arguments());
  const std::size_t count = made.arguments.size();
  made.function = find_function(name);
  if (name == "COALESCE") {
    made.kind = Expression::Kind::kCoalesce;
  } else if (name == "IF") {
    made.kind = Expression::Kind::kIf;
    if (count != 3) fail_at(begin, "IF takes 3 arguments");
  } else if (name == "BOUND") {
    made.kind = Expression::Kind::kBound;
    if (count != 1 || !made.arguments[0].node.is_variable())
      fail_at(begin, "BOUND takes one variable");
  } else if (made.function != nullptr) {
    const std::size_t wanted =
        std::clamp(count, made.function->arguments_min, made.function->arguments_max);
    if (count != wanted)
      fail_at(begin, fmt::format("wrong number of arguments for {}: expected {}, found {}", name,
                                 wanted, count));
  }
  return made;
}

Expression Parser::aggregate(Aggregate::Kind kind) {
  if (aggregating_ == nullptr) {
    fail("aggregates are allowed only in SELECT, HAVING and ORDER BY, and cannot be nested");
    return {};
  }
  Query* const query = std::exchange(aggregating_, nullptr);
  take();
  expect("(");
  Aggregate& made = query->aggregates.emplace_back();
  made.kind = kind;
  made.is_distinct = accept("DISTINCT");
  if (kind != Aggregate::Kind::kCount || !accept("*")) made.argument = expression();
  if (kind == Aggregate::Kind::kGroupConcat && accept(";")) {
    expect("SEPARATOR");
    expect("=");
    if (!at(Token::Kind::kString)) fail_expected("a string");
    made.separator = take();
  }
  expect(")");
  made.target = hidden();
  aggregating_ = query;
  return {.node = Node::variable(made.target)};
}

std::vector<Expression> Parser::arguments() {
  std::vector<Expression> list;
  expect("(");
  for (bool more = !at(")"); more; more = accept(",")) list.push_back(expression());
  expect(")");
  return list;
}

bool Parser::at_constraint() const {
  if (!at(Token::Kind::kSymbol)) return at_iri();
  const std::string& name = token().text;
  return at("(") || at("NOT") || at("EXISTS") || at("IF") || at("BOUND") || at("COALESCE") ||
         std::ranges::count(kAggregateNames, name) != 0 ||
         (name[0] >= 'A' && find_function(name) != nullptr);
}

Expression Parser::constraint() {
  if (!at_constraint()) fail_expected("an expression in parentheses, or a function call");
  const bool is_call = at_iri();
  Expression parsed = primary();
  if (is_call && parsed.kind == Expression::Kind::kNode) expect("(");
  return parsed;
}

}  // namespace braid::sparql
