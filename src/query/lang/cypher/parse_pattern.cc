// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {

bool Parser::at_label_keyword(std::size_t ahead) const {
  const auto begins_label = [this](std::size_t position) {
    if (at("$", position)) return at("(", position + 1) || at("(", position + 2);
    return at_any({"!", "%", "("}, position) ||
           (peek(position).is_name() && !at("WHERE", position));
  };
  return at("IS", ahead) && begins_label(ahead + 1) &&
         !(at("IS", ahead + 1) && begins_label(ahead + 2));
}

bool Parser::at_parenthesized_path() const { return at("(") && (at("(", 1) || at("=", 2)); }

bool Parser::at_node(std::size_t ahead) const {
  if (!at("(", ahead++)) return false;
  if (at_variable(ahead) && !at_label_keyword(ahead)) ++ahead;
  if (at_label_keyword(ahead)) return !at_any({"NULL", "NOT"}, ahead + 1);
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
  parse_path_prefix(path);
  if (!at_shortest_path()) {
    parse_chain(path);
    return path;
  }
  const bool is_single = take().is("SHORTESTPATH");
  expect("(");
  parse_chain(path);
  expect(")");
  if (path.edges.size() != 1 || path.edges[0].hops_min > 1 || path.edges[0].group) {
    fail(syntax_error("InvalidRelationshipPattern",
                      "a shortest path needs one relationship pattern with a minimum length of 0 "
                      "or 1; use ANY SHORTEST or ALL SHORTEST for other patterns",
                      since(path.span)));
  } else {
    path.edges[0].traversal =
        is_single ? algebra::Traversal::shortest : algebra::Traversal::all_shortest;
  }
  return path;
}

// A quantified path pattern stands between two nodes. Those that are not written have no span.
void Parser::parse_chain(PathSyntax& path) {
  path.nodes.emplace_back();
  do {
    if (at_parenthesized_path()) {
      append_path(path, parse_parenthesized_path());
      continue;
    }
    path.nodes.back() = parse_node();
    while (at("-") || (at("<") && at("-", 1))) {
      path.edges.push_back(parse_edge());
      parse_hop_quantifier(path.edges.back());
      path.nodes.push_back(parse_node());
    }
  } while (at_parenthesized_path() || (at("(") && path.nodes.back().span.length == 0));
}

PathSyntax Parser::parse_parenthesized_path() {
  check_depth(++expression_depth_);
  PathSyntax inner;
  inner.span = skip().span;
  if (at("=", 1)) {
    inner.variable = expect_variable();
    skip();
  }
  parse_chain(inner);
  if (const Term* const condition = parse_where()) inner.conditions.push_back(condition);
  expect(")");
  --expression_depth_;
  if (!inner.variable.empty())
    inner.parts.push_back({inner.variable, 0, inner.edges.size(), inner.span});
  EdgeSyntax repeated;
  parse_hop_quantifier(repeated);
  if (repeated.traversal == algebra::Traversal::edge) return inner;
  repeated.span = since(inner.span);
  const auto refuse = [&](std::string_view problem) {
    fail(syntax_error("InvalidRelationshipPattern",
                      "a quantified path pattern " + std::string(problem), repeated.span));
  };
  if (inner.edges.empty()) refuse("needs a relationship, as in ((a)-->(b))+");
  if (!inner.parts.empty()) refuse("cannot define a path variable; name the whole path");
  for (const EdgeSyntax& edge : inner.edges) {
    if (edge.traversal != algebra::Traversal::edge)
      refuse("cannot contain a quantifier or a variable-length relationship; write out its steps");
  }
  repeated.group = std::make_shared<const PathSyntax>(std::move(inner));
  return {{}, std::vector<ElementSyntax>(2), {repeated}, repeated.span};
}

void Parser::append_path(PathSyntax& path, PathSyntax more) {
  if (path.nodes.back().span.length == 0) {
    path.nodes.back() = std::move(more.nodes.front());
  } else if (more.nodes.front().span.length != 0) {
    fail(syntax_error(
        "UnexpectedSyntax",
        "two node patterns cannot stand side by side; put a relationship or a comma between them",
        more.span));
  }
  for (PathSyntax::Part& part : more.parts) {
    part.first_node += path.edges.size();
    path.parts.push_back(std::move(part));
  }
  path.conditions.insert(path.conditions.end(), more.conditions.begin(), more.conditions.end());
  for (std::size_t index = 0; index < more.edges.size(); ++index) {
    path.edges.push_back(std::move(more.edges[index]));
    path.nodes.push_back(std::move(more.nodes[index + 1]));
  }
}

void Parser::parse_element_names(ElementSyntax& element) {
  if (at_variable() && !at_label_keyword(0)) element.variable = take().text;
  if (accept(":") || take_if("IS")) element.labels = parse_labels();
}

ElementSyntax Parser::parse_node() {
  ElementSyntax node;
  const SourceSpan start = peek().span;
  expect("(");
  parse_element_names(node);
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
    parse_element_names(edge);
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
  const Term* out = nullptr;
  if (take_if("!")) {
    out = finish(start_term(Term::Kind::negation, {parse_label()}), start);
  } else if (take_if("$")) {
    const bool is_any = take_if("ANY");
    if (!is_any) take_if("ALL");
    if (!at("(")) {
      fail(syntax_error("UnexpectedSyntax",
                        "a dynamic label or type needs parentheses, as in $($name)", start));
    }
    skip();
    const Term* const names = parse_expression();
    expect(")");
    out = finish(start_term(Term::Kind::dynamic_label, {names}, is_any ? "any" : "all"), start);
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
  if (has_braces && !at("(") && !at("=", 1) && !at_shortest_path() && !at_match_options()) {
    term.query = parse_query();
  } else {
    Query& query = tree_.queries.emplace_back();
    term.query = &query;
    Clause& match = query.branches.emplace_back().emplace_back();
    match.span = start;
    if (has_braces) {
      parse_match(match);
    } else {
      match.paths.push_back(parse_path());
    }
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
