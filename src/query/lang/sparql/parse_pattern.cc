// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/lang/sparql/parser.h"
#include "query/lang/sparql/value.h"

namespace braid::sparql {
namespace {

Path wrap_path(Path::Kind kind, Path inner) {
  Path outer{kind};
  outer.parts.push_back(std::move(inner));
  return outer;
}

std::size_t path_size(const Path& path) {
  std::size_t size = path.parts.size();
  for (const Path& part : path.parts) size += path_size(part);
  return size;
}

}  // namespace

std::string Parser::iri() {
  std::string text = token().text;
  if (at(Token::Kind::kPrefixed)) {
    const std::string prefix = text.substr(0, text.find(':'));
    if (!prefixes_.contains(prefix))
      fail(fmt::format("the prefix {0}: is not declared; add PREFIX {0}: <...>", prefix));
    text = prefixes_[prefix] + text.substr(prefix.size() + 1);
  } else if (!at(Token::Kind::kIri)) {
    fail_expected("an IRI");
  } else if (!base_.empty()) {
    text = rdf::resolve_iri(base_, text);
  }
  take();
  charge(text.size());
  return text;
}

Node Parser::constant(rdf::Term value) {
  charge(sizeof(value));
  operation_.constants.push_back(std::move(value));
  return {Node::Kind::kConstant, static_cast<std::uint32_t>(operation_.constants.size() - 1)};
}

Node Parser::rdf_name(std::string_view name) {
  return constant(rdf::Term::iri(std::string(kRdf).append(name)));
}

Variable Parser::hidden() {
  operation_.variables.emplace_back();
  check_limit(operation_.variables.size(), kVariablesMax, "variables");
  return static_cast<Variable>(operation_.variables.size() - 1);
}

Variable Parser::variable() {
  if (!at(Token::Kind::kVariable)) fail_expected("a variable such as ?x");
  const auto [entry, is_new] = names_.try_emplace(take());
  if (is_new) {
    entry->second = hidden();
    operation_.variables.back() = entry->first;
  }
  return entry->second;
}

Node Parser::variable_or_iri() {
  return at(Token::Kind::kVariable) ? Node::variable(variable()) : iri_node();
}

Node Parser::term() {
  using enum Token::Kind;
  if (at(kVariable) || at_iri()) return variable_or_iri();
  if (at(kInteger)) return constant(xsd_literal(take(), "integer"));
  if (at(kDecimal)) return constant(xsd_literal(take(), "decimal"));
  if (at(kDouble)) return constant(xsd_literal(take(), "double"));
  if (at("TRUE") || at("FALSE")) return constant(xsd_literal(base::lower_case(take()), "boolean"));
  if (!at(kString)) fail_expected("a variable, an IRI or a literal");
  std::string text = take();
  if (accept("^^")) return constant(typed_literal(std::move(text), iri()));
  return constant({rdf::Term::Kind::kLiteral, std::move(text), {}, at(kLanguage) ? take() : ""});
}

Node Parser::blank(const Target& target, const std::string& label) {
  if (!target.allows_blanks) fail("DELETE cannot contain a blank node; match it with a variable");
  const auto make = [&] {
    if (target.group != nullptr) return Node::variable(hidden());
    return constant(
        rdf::Term::blank(label.empty() ? fmt::format("#{}", operation_.constants.size()) : label));
  };
  if (label.empty() || (target.group == nullptr && target.allows_variables)) return make();
  const auto [entry, is_new] = labels_.try_emplace(label);
  if (is_new) entry->second = {block_, make()};
  if (entry->second.block == block_) return entry->second.node;
  fail(fmt::format("_:{} is already used in another graph pattern or operation; rename it", label));
  return {};
}

Node Parser::graph_node(const Target& target, bool is_subject) {
  const Nesting nesting(*this);
  Node node;
  bool has_triples = false;
  if (at("[")) {
    node = blank(target, "");
    take();
    has_triples = !at("]");
    if (has_triples) properties(target, node);
    expect("]");
  } else if (accept("(")) {
    has_triples = !accept(")");
    node = has_triples ? collection(target) : rdf_name("nil");
  } else if (at(Token::Kind::kBlank)) {
    node = blank(target, token().text);
    take();
  } else {
    const std::size_t begin = token().begin;
    node = term();
    if (is_subject && !target.allows_variables && node.is_constant() &&
        operation_.constants[node.index].is_literal())
      fail_at(begin, "a literal cannot be the subject of a triple");
  }
  if (is_subject && (!has_triples || at_verb())) properties(target, node);
  return node;
}

Node Parser::collection(const Target& target) {
  const Node head = blank(target, "");
  const Path first{.link = rdf_name("first")};
  const Path rest{.link = rdf_name("rest")};
  Node cell = head;
  for (bool more = true; more;) {
    add_triple(target, cell, first, graph_node(target, false));
    more = until(")");
    const Node next = more ? blank(target, "") : rdf_name("nil");
    add_triple(target, std::exchange(cell, next), rest, next);
  }
  return head;
}

bool Parser::at_verb() const {
  return at_iri() || at(Token::Kind::kVariable) || at("a") || at("^") || at("!") || at("(");
}

void Parser::properties(const Target& target, Node subject) {
  if (!at_verb()) fail_expected("a predicate");
  while (at_verb()) {
    Path verb;
    if (at(Token::Kind::kVariable)) {
      verb.link = term();
    } else {
      verb = target.group != nullptr ? path(Path::Kind::kAlternative) : Path{.link = predicate()};
    }
    for (bool more = true; more; more = accept(","))
      add_triple(target, subject, verb, graph_node(target, false));
    if (!at(";")) break;
    while (at(";")) take();
  }
}

void Parser::add_triple(const Target& target, Node subject, const Path& verb, Node object) {
  if (error()) return;
  const Quad quad{subject, verb.link, object, target.graph};
  if (target.group == nullptr) {
    if (!target.allows_variables && std::ranges::any_of(quad, &Node::is_variable))
      fail("a DATA block cannot contain variables; use INSERT or DELETE with WHERE");
    charge(sizeof(quad));
    target.quads->push_back(quad);
  } else if (verb.kind == Path::Kind::kInverse) {
    std::swap(subject, object);
    add_triple(target, subject, verb.parts[0], object);
  } else if (verb.kind == Path::Kind::kSequence) {
    for (const Path& part : verb.parts) {
      const Node next = &part == &verb.parts.back() ? object : Node::variable(hidden());
      add_triple(target, std::exchange(subject, next), part, next);
    }
  } else {
    elements_ += path_size(verb);
    add_element(*target.group,
                {verb.kind == Path::Kind::kLink ? Pattern::Kind::kTriple : Pattern::Kind::kPath,
                 quad, verb});
  }
}

void Parser::add_element(Pattern& parent, Pattern child) {
  constexpr std::size_t kVariableBytes = 144;
  check_limit(++elements_, kElementsMax, "patterns and expressions");
  if (error()) return;
  analyse(child);
  charge(sizeof(child) + (child.mentioned.size() * kVariableBytes));
  add_all(parent.possible, child.possible);
  parent.children.push_back(std::move(child));
}

void Parser::quad_block(const Target& target, bool allows_graphs) {
  expect("{");
  while (until("}")) {
    if (allows_graphs && accept("GRAPH")) {
      Target named = target;
      named.graph = variable_or_iri();
      quad_block(named, false);
      accept(".");
      continue;
    }
    graph_node(target, true);
    if (!accept(".") && !at("}") && !at("GRAPH")) fail_expected("'.' or '}'");
  }
}

Path Parser::path(Path::Kind kind) {
  const bool is_sequence = kind == Path::Kind::kSequence;
  Path all{kind};
  for (bool more = true; more; more = accept(is_sequence ? "/" : "|"))
    all.parts.push_back(is_sequence ? path_element() : path(Path::Kind::kSequence));
  if (all.parts.size() == 1) return std::move(all.parts[0]);
  return all;
}

Path Parser::path_element() {
  using enum Path::Kind;
  const Nesting nesting(*this);
  const bool is_inverse = accept("^");
  Path one;
  if (accept("(")) {
    one = path(kAlternative);
    expect(")");
  } else {
    one = accept("!") ? negated_set() : Path{.link = predicate()};
  }
  if (accept("?")) {
    one = wrap_path(kZeroOrOne, std::move(one));
  } else if (at("*") || at("+")) {
    one = wrap_path(take() == "*" ? kZeroOrMore : kOneOrMore, std::move(one));
  }
  if (is_inverse) return wrap_path(kInverse, std::move(one));
  return one;
}

Path Parser::negated_set() {
  Path forward{Path::Kind::kNegated};
  Path backward{Path::Kind::kNegated};
  const bool is_list = accept("(");
  for (bool more = !is_list || !at(")"); more; more = is_list && accept("|")) {
    Path& side = accept("^") ? backward : forward;
    side.parts.push_back({.link = predicate()});
  }
  if (is_list) expect(")");
  if (backward.parts.empty()) return forward;
  Path both =
      wrap_path(Path::Kind::kAlternative, wrap_path(Path::Kind::kInverse, std::move(backward)));
  if (!forward.parts.empty()) both.parts.push_back(std::move(forward));
  return both;
}

Pattern Parser::group() {
  const Nesting nesting(*this);
  charge(sizeof(Pattern));
  Query* const outer_query = std::exchange(aggregating_, nullptr);
  const std::size_t outer_block = std::exchange(block_, ++blocks_);
  Pattern all;
  expect("{");
  if (accept("SELECT")) {
    Pattern subquery{Pattern::Kind::kSelect};
    subquery.query = std::make_shared<const Query>(select_query(false));
    add_element(all, std::move(subquery));
    if (!at("}")) expect("}");
  }
  for (bool needs_dot = false; until("}");) {
    const bool is_triple = !element(all);
    if (is_triple && needs_dot) fail_expected("'.' or '}'");
    if (is_triple) graph_node({.group = &all}, true);
    needs_dot = !accept(".") && is_triple;
  }
  aggregating_ = outer_query;
  block_ = outer_block;
  analyse(all);
  return all;
}

bool Parser::element(Pattern& parent) {
  using enum Pattern::Kind;
  if (accept("FILTER")) {
    parent.expressions.push_back(constraint());
    return true;
  }
  Pattern one;
  if (at("{")) {
    for (bool more = true; more; more = accept("UNION")) one.children.push_back(group());
    if (one.children.size() > 1) one.kind = kUnion;
  } else if (at("OPTIONAL") || at("MINUS")) {
    one.kind = take() == "MINUS" ? kMinus : kOptional;
    one.children.push_back(group());
  } else if (accept("GRAPH")) {
    one = {kGraph, {variable_or_iri(), Node::variable(hidden())}};
    one.children.push_back(group());
  } else if (accept("SERVICE")) {
    one = service();
  } else if (accept("VALUES")) {
    one = values();
  } else if (accept("BIND")) {
    one.kind = kBind;
    expect("(");
    one.expressions.push_back(expression());
    expect("AS");
    const std::size_t begin = token().begin;
    one.nodes[0] = Node::variable(variable());
    if (parent.possible.contains(one.nodes[0].index))
      fail_at(begin, "the variable after AS is already bound; choose a new name");
    expect(")");
  } else {
    return false;
  }
  block_ = ++blocks_;
  add_element(parent, std::move(one));
  return true;
}

Pattern Parser::service() {
  Pattern one{Pattern::Kind::kService};
  one.is_silent = accept("SILENT");
  one.nodes[0] = variable_or_iri();
  const std::size_t begin = token().begin;
  one.children.push_back(group());
  if (error()) return one;
  if (!base_.empty()) one.service_query = fmt::format("BASE <{}>\n", base_);
  for (const auto& [prefix, name] : prefixes_)
    one.service_query += fmt::format("PREFIX {}: <{}>\n", prefix, name);
  one.service_query.append("SELECT * WHERE ").append(text_since(begin));
  charge(one.service_query.size());
  return one;
}

Pattern Parser::values() {
  Pattern table{Pattern::Kind::kValues};
  const bool is_list = accept("(");
  while (is_list ? until(")") : table.columns.empty()) {
    table.columns.push_back(variable());
    if (std::ranges::count(table.columns, table.columns.back()) > 1)
      fail("VALUES lists a variable twice");
  }
  expect("{");
  while (until("}")) {
    std::vector<Node>& row = table.rows.emplace_back(table.columns.size());
    charge(sizeof(Quad));
    if (is_list) expect("(");
    for (Node& cell : row) {
      if (at(Token::Kind::kVariable) || at(")"))
        fail_expected("an IRI, a literal or UNDEF for each variable");
      if (!accept("UNDEF")) cell = term();
    }
    if (is_list) expect(")");
  }
  return table;
}

}  // namespace braid::sparql
