// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {
namespace {

Error quantified_pattern_error(SourceSpan span) {
  return unsupported("a quantified or parenthesized path pattern",
                     "use a variable-length relationship, as in (a)-[:KNOWS*1..3]->(b)", span);
}

}  // namespace

bool Parser::at_node(std::size_t ahead) const {
  if (!at("(", ahead++)) return false;
  if (at_variable(ahead)) ++ahead;
  return at(")", ahead) || at(":", ahead) || at("{", ahead) || at("WHERE", ahead);
}

bool Parser::at_pattern(std::size_t ahead) const {
  if (!at_node(ahead)) return false;
  ahead += peek(ahead).to_closing + 1;
  if (at("<", ahead)) ++ahead;
  if (!at("-", ahead++)) return false;
  if (at("[", ahead)) ahead += peek(ahead).to_closing + 1;
  return at("-", ahead) && (at(">", ahead + 1) || at_node(ahead + 1));
}

bool Parser::at_shortest_path() const {
  return (at("SHORTESTPATH") || at("ALLSHORTESTPATHS")) && at("(", 1);
}

std::vector<PathSyntax> Parser::parse_paths() {
  std::vector<PathSyntax> paths;
  do {
    paths.push_back(parse_path());
  } while (accept(","));
  return paths;
}

PathSyntax Parser::parse_path() {
  PathSyntax path;
  path.span = peek().span;
  if (at_variable() && at("=", 1)) {
    path.variable = take().text;
    take();
  }
  if (at("SHORTEST") || at("ANY") || at("ALL")) {
    fail(unsupported("a path selector", "use shortestPath() or allShortestPaths()", peek().span));
  }
  if (!at_shortest_path()) {
    parse_chain(path);
    return path;
  }
  const bool is_single = take().is("SHORTESTPATH");
  expect("(");
  parse_chain(path);
  expect(")");
  if (path.edges.size() != 1 || path.edges[0].hops_min > 1) {
    fail(syntax_error(
        "InvalidRelationshipPattern",
        "a shortest path needs one relationship pattern with a minimum length of 0 or 1",
        since(path.span)));
  } else {
    path.edges[0].traversal =
        is_single ? algebra::Traversal::shortest : algebra::Traversal::all_shortest;
  }
  return path;
}

void Parser::parse_chain(PathSyntax& path) {
  std::size_t parentheses = 0;
  for (; at("(") && at("(", 1); take()) check_depth(++parentheses);
  path.nodes.push_back(parse_node());
  while (at("-") || (at("<") && at("-", 1))) {
    path.edges.push_back(parse_edge());
    parse_hop_quantifier(path.edges.back());
    path.nodes.push_back(parse_node());
  }
  for (; parentheses > 0; --parentheses) {
    expect(")");
    if (at("{") || at("+") || at("*")) fail(quantified_pattern_error(peek().span));
  }
  if (at("(") && at("(", 1)) fail(quantified_pattern_error(peek().span));
}

ElementSyntax Parser::parse_node() {
  ElementSyntax node;
  const SourceSpan start = peek().span;
  expect("(");
  if (at_variable()) node.variable = take().text;
  if (accept(":")) node.labels = parse_labels();
  parse_element_filters(node);
  expect(")");
  node.span = since(start);
  return node;
}

EdgeSyntax Parser::parse_edge() {
  EdgeSyntax edge;
  const SourceSpan start = peek().span;
  const bool points_left = take_if("<");
  expect("-");
  if (accept("[")) {
    if (at_variable()) edge.variable = take().text;
    if (accept(":")) edge.labels = parse_labels();
    parse_hops(edge);
    parse_element_filters(edge);
    expect("]");
  }
  expect("-");
  if (accept(">") != points_left) {
    edge.direction = points_left ? algebra::Direction::incoming : algebra::Direction::outgoing;
  }
  edge.span = since(start);
  return edge;
}

void Parser::parse_hops(EdgeSyntax& edge) {
  if (at("..")) {
    fail(syntax_error("InvalidRelationshipPattern", "expected `*` before the range of lengths",
                      peek().span));
  }
  if (!accept("*")) return;
  edge.traversal = algebra::Traversal::trails;
  const bool has_minimum = peek().kind == Token::Kind::number;
  edge.hops_min = parse_hop_count(1);
  edge.hops_max = has_minimum ? edge.hops_min : algebra::kUnboundedHops;
  if (accept("..")) edge.hops_max = parse_hop_count(algebra::kUnboundedHops);
}

void Parser::parse_hop_quantifier(EdgeSyntax& edge) {
  if (edge.traversal != algebra::Traversal::edge || !(at("{") || at("+") || at("*"))) return;
  edge.traversal = algebra::Traversal::trails;
  if (!take_if("{")) {
    edge.hops_min = take().is("+") ? 1 : 0;
    edge.hops_max = algebra::kUnboundedHops;
    return;
  }
  if (at("}")) fail_expecting("a number");
  edge.hops_min = parse_hop_count(0);
  edge.hops_max = accept(",") ? parse_hop_count(algebra::kUnboundedHops) : edge.hops_min;
  expect("}");
}

std::uint32_t Parser::parse_hop_count(std::uint32_t otherwise) {
  const SourceSpan start = peek().span;
  if (peek().kind == Token::Kind::number) {
    const datum::Datum& count = parse_number()->value;
    if (count.is(datum::Type::integer)) {
      return static_cast<std::uint32_t>(
          std::min<std::int64_t>(count.bits(), algebra::kUnboundedHops));
    }
  } else if (!at("-") && !at("$")) {
    return otherwise;
  }
  fail(syntax_error("InvalidRelationshipPattern",
                    "expected a non-negative integer literal as the length of the path", start));
  return otherwise;
}

void Parser::parse_element_filters(ElementSyntax& element) {
  if (offers("{")) {
    element.properties = parse_map();
  } else if (at("$")) {
    element.properties = parse_parameter();
  }
  element.where = parse_where();
}

const Term* Parser::parse_labels() {
  const Term* first = parse_label_conjunction();
  Terms operands{first};
  while (&peek() != separator_ && take_if("|")) {
    take_if(":");
    operands.push_back(parse_label_conjunction());
  }
  if (operands.size() == 1) return first;
  return finish(start_term(Term::Kind::any_of, std::move(operands)), first->span);
}

const Term* Parser::parse_label_conjunction() {
  const Term* first = parse_label();
  Terms operands{first};
  while (take_if(":") || take_if("&")) operands.push_back(parse_label());
  if (operands.size() == 1) return first;
  return finish(start_term(Term::Kind::all_of, std::move(operands)), first->span);
}

const Term* Parser::parse_label() {
  check_depth(++expression_depth_);
  const SourceSpan start = peek().span;
  if (at("$")) {
    fail(unsupported("a dynamic label or type",
                     "write the name, or filter with $name IN labels(n) or type(r) = $name",
                     start));
  }
  const Term* out = nullptr;
  if (take_if("!")) {
    out = finish(start_term(Term::Kind::negation, {parse_label()}), start);
  } else if (take_if("%")) {
    out = finish(start_term(Term::Kind::any_label), start);
  } else if (take_if("(")) {
    out = parse_labels();
    expect(")");
  } else {
    if (!peek().is_name() || peek().text.empty()) fail_expecting("a label or relationship type");
    out = finish(start_term(Term::Kind::label, {}, take().text), start);
  }
  --expression_depth_;
  return out;
}

const Term* Parser::parse_query_term(Term::Kind kind, SourceSpan start) {
  enter_subquery();
  const std::size_t outer_deepest = std::exchange(deepest_, 0);
  Term& term = start_term(kind);
  const bool has_braces = take_if("{");
  if (has_braces && !at("(") && !at("=", 1) && !at_shortest_path()) {
    term.query = parse_query();
  } else {
    Query& query = tree_.queries.emplace_back();
    term.query = &query;
    Clause& match = query.branches.emplace_back().emplace_back();
    match.span = start;
    match.paths = has_braces ? parse_paths() : std::vector{parse_path()};
    if (has_braces || kind == Term::Kind::pattern_comprehension) match.where = parse_where();
  }
  if (has_braces) expect("}");
  if (kind == Term::Kind::pattern_comprehension) {
    separator_ = nullptr;
    expect("|");
    term.operands.push_back(parse_expression());
    expect("]");
  }
  term.name = text_of(since(start));
  term.depth = std::exchange(deepest_, outer_deepest);
  --subquery_depth_;
  return finish(term, start);
}

}  // namespace braid::cypher
