// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/lang/sparql/parser.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::sparql {
namespace {

bool uses_only(const Expression& expression, const Variables& allowed) {
  if (expression.node.is_variable()) return allowed.contains(expression.node.index);
  return std::ranges::all_of(expression.arguments,
                             [&](const Expression& one) { return uses_only(one, allowed); });
}

}  // namespace

Result<Request> parse(std::string_view text, std::string_view base) {
  return Parser(text, base).request();
}

Parser::Parser(std::string_view text, std::string_view base) : Lexer(text), base_(base) {
  for (const auto& [prefix, name] : rdf::kPredeclaredPrefixes) prefixes_.emplace(prefix, name);
}

void Parser::check_limit(std::size_t count, std::size_t max, std::string_view what) {
  if (count > max)
    fail(fmt::format("the request has more than {} {}; simplify or split it", max, what),
         ErrorCode::resource_limit);
}

void Parser::charge(std::size_t bytes) {
  tree_bytes_ += bytes;
  check_limit(tree_bytes_, kTreeBytesMax, "bytes in parsed form");
}

Result<Request> Parser::request() {
  Request parsed;
  auto syntax = std::make_shared<Syntax>();
  const auto finish_operation = [&] {
    charge(sizeof(Operation) + base_.size());
    operation_.base = base_;
    syntax->operations.push_back(std::exchange(operation_, Operation()));
    names_.clear();
    elements_ = 0;
  };
  prologue();
  parsed.is_explain = accept("EXPLAIN");
  prologue();
  parsed.form = query_form();
  if (parsed.form == Form::kSelect) {
    for (const Variable column : operation_.query.projection)
      parsed.columns.push_back(operation_.variables[column]);
  }
  if (parsed.form != Form::kUpdate) {
    finish_operation();
  } else if (parsed.is_explain) {
    fail_expected("SELECT, ASK, CONSTRUCT or DESCRIBE after EXPLAIN");
  }
  while (parsed.form == Form::kUpdate && !at(Token::Kind::kEnd)) {
    if (at("WITH") || at("INSERT") || at("DELETE")) {
      modify();
    } else {
      graph_operation();
    }
    finish_operation();
    if (!accept(";")) break;
    prologue();
  }
  if (!at(Token::Kind::kEnd)) fail_expected("the end of the request");
  if (const auto& failure = error()) return *failure;
  parsed.syntax = std::move(syntax);
  return parsed;
}

void Parser::prologue() {
  while (at("BASE") || at("PREFIX")) {
    const bool is_base = take() == "BASE";
    if (!is_base &&
        (!at(Token::Kind::kPrefixed) || token().text.find(':') + 1 != token().text.size()))
      fail_expected("a prefix such as ex:");
    const std::string name = is_base ? "" : take();
    if (!at(Token::Kind::kIri)) fail_expected("an IRI in angle brackets");
    (is_base ? base_ : prefixes_[name.substr(0, name.size() - 1)]) = iri();
  }
}

Form Parser::query_form() {
  Query& query = operation_.query;
  if (accept("SELECT")) {
    query = select_query(true);
    return Form::kSelect;
  }
  Form form = Form::kAsk;
  bool is_short = false;
  if (accept("CONSTRUCT")) {
    form = Form::kConstruct;
    is_short = !at("{");
    if (!is_short) quad_block({.quads = &operation_.inserted}, false);
  } else if (accept("DESCRIBE")) {
    form = Form::kDescribe;
    for (bool more = !accept("*"); more; more = at_iri() || at(Token::Kind::kVariable))
      operation_.described.push_back(variable_or_iri());
  } else if (!accept("ASK")) {
    return Form::kUpdate;
  }
  dataset("FROM");
  if (is_short) {
    expect("WHERE");
    quad_block({.quads = &operation_.inserted}, false);
    query.where = pattern_of(operation_.inserted);
  } else if (accept("WHERE") || at("{") || form != Form::kDescribe) {
    query.where = group();
  }
  modifiers(query);
  project_all(query);
  if (form == Form::kDescribe && operation_.described.empty()) {
    for (const Variable column : query.projection)
      operation_.described.push_back(Node::variable(column));
  }
  return form;
}

Query Parser::select_query(bool is_outermost) {
  Query query;
  query.is_distinct = accept("DISTINCT");
  if (!query.is_distinct) accept("REDUCED");
  const std::size_t begin = token().begin;
  std::vector<std::size_t> positions;
  aggregating_ = &query;
  for (bool more = !accept("*"); more; more = at("(") || at(Token::Kind::kVariable)) {
    const std::size_t position = token().begin;
    std::optional<Expression> value;
    if (accept("(")) {
      value = expression();
      expect("AS");
    }
    const Variable column = variable();
    if (std::ranges::count(query.projection, column) == 0) {
      query.projection.push_back(column);
      positions.push_back(position);
    } else if (value) {
      fail_at(position, "the variable after AS is already selected; choose a new name");
    }
    if (!value) continue;
    check_limit(++elements_, kElementsMax, "patterns and expressions");
    query.assignments.push_back({std::move(*value), column});
    expect(")");
  }
  aggregating_ = nullptr;
  if (is_outermost) dataset("FROM");
  accept("WHERE");
  query.where = group();
  modifiers(query);
  check_projection(query, positions);
  if (!positions.empty()) return query;
  if (query.is_grouped())
    fail_at(begin, "SELECT * cannot be used with grouping; list the variables");
  project_all(query);
  return query;
}

void Parser::check_projection(const Query& query, const std::vector<std::size_t>& positions) {
  Variables visible = query.is_grouped() ? Variables() : query.where.possible;
  for (const Assignment& key : query.keys) visible.insert(key.target);
  for (const Aggregate& one : query.aggregates) visible.insert(one.target);
  if (query.values) add_all(visible, query.values->possible);
  auto assignment = query.assignments.begin();
  for (std::size_t i = 0; i < positions.size(); ++i) {
    const Variable column = query.projection[i];
    bool is_available = visible.contains(column);
    if (assignment != query.assignments.end() && assignment->target == column) {
      if (is_available)
        fail_at(positions[i], "the variable after AS is already bound; choose a new name");
      is_available = uses_only((assignment++)->expression, visible);
      visible.insert(column);
    }
    if (query.is_grouped() && !is_available)
      fail_at(positions[i], "a selected variable must appear in GROUP BY or inside an aggregate");
  }
}

void Parser::project_all(Query& query) const {
  Variables visible = query.where.possible;
  if (query.values) add_all(visible, query.values->possible);
  for (const Assignment& key : query.keys) visible.insert(key.target);
  for (const Variable one : visible) {
    if (!operation_.variables[one].empty()) query.projection.push_back(one);
  }
}

void Parser::dataset(std::string_view keyword) {
  while (accept(keyword)) {
    auto& graphs = accept("NAMED") ? operation_.named_graphs : operation_.default_graphs;
    graphs.push_back(iri());
  }
}

Assignment Parser::group_key(const Query& query) {
  const bool is_bracketed = accept("(");
  Assignment key{is_bracketed ? expression() : primary()};
  const Node source = key.expression.node;
  if (is_bracketed && accept("AS")) {
    const std::size_t begin = token().begin;
    key.target = variable();
    if (query.where.possible.contains(key.target) &&
        (!source.is_variable() || source.index != key.target))
      fail_at(begin, "the variable after AS is already bound; choose a new name");
  } else {
    key.target = source.is_variable() ? source.index : hidden();
  }
  if (is_bracketed) expect(")");
  return key;
}

void Parser::modifiers(Query& query) {
  const auto at_key = [&] { return at_constraint() || at(Token::Kind::kVariable); };
  if (accept("GROUP")) {
    expect("BY");
    if (!at_key()) fail_expected("a variable or an expression in parentheses");
    while (at_key()) query.keys.push_back(group_key(query));
  }
  aggregating_ = &query;
  for (bool more = accept("HAVING"); more; more = at_constraint())
    query.having.push_back(constraint());
  if (accept("ORDER")) {
    expect("BY");
    for (bool more = true; more; more = at_key() || at("ASC") || at("DESC")) {
      const bool is_descending = accept("DESC");
      if ((is_descending || accept("ASC")) && !at("(")) expect("(");
      query.order.push_back({at(Token::Kind::kVariable) ? primary() : constraint(), is_descending});
    }
  }
  aggregating_ = nullptr;
  const bool is_offset_first = accept("OFFSET");
  if (is_offset_first) query.offset = row_count();
  if (accept("LIMIT")) query.limit = row_count();
  if (!is_offset_first && accept("OFFSET")) query.offset = row_count();
  if (!accept("VALUES")) return;
  if (query.is_grouped() || !query.having.empty()) {
    analyse(query.values.emplace(values()));
    return;
  }
  // Joins commute, and the pattern can use the values for lookups if they come first.
  Pattern joined;
  add_element(joined, values());
  add_element(joined, std::move(query.where));
  analyse(joined);
  query.where = std::move(joined);
}

std::uint64_t Parser::row_count() {
  if (!at(Token::Kind::kInteger) || token().text[0] < '0') fail_expected("an unsigned integer");
  return base::parse_number<std::uint64_t>(take()).value_or(UINT64_MAX);
}

void Parser::graph_operation() {
  using enum Operation::Kind;
  static constexpr std::pair<std::string_view, Operation::Kind> kKeywords[] = {
      {"LOAD", kLoad}, {"CREATE", kCreate}, {"CLEAR", kClear}, {"DROP", kDrop},
      {"ADD", kAdd},   {"COPY", kCopy},     {"MOVE", kMove}};
  for (const auto& [keyword, kind] : kKeywords) {
    if (at(keyword)) operation_.kind = kind;
  }
  if (operation_.kind == kQuery)
    fail_expected("a query such as SELECT, or an update such as INSERT");
  take();
  operation_.is_silent = accept("SILENT");
  if (operation_.kind >= kAdd) {
    const auto graph = [&] { return !accept("GRAPH") && accept("DEFAULT") ? Node() : iri_node(); };
    operation_.source = graph();
    expect("TO");
    operation_.target = graph();
    return;
  }
  if (operation_.kind == kLoad) {
    operation_.source = iri_node();
    if (!accept("INTO")) return;
  } else if (operation_.kind != kCreate) {
    if (at("NAMED")) operation_.scope = Operation::Scope::kNamed;
    if (at("ALL")) operation_.scope = Operation::Scope::kAll;
    if (accept("DEFAULT") || accept("NAMED") || accept("ALL")) return;
  }
  expect("GRAPH");
  operation_.target = iri_node();
}

void Parser::modify() {
  operation_.kind = Operation::Kind::kModify;
  block_ = ++blocks_;
  if (accept("WITH")) operation_.with = iri_node();
  const bool is_insert = accept("INSERT");
  if (!is_insert) expect("DELETE");
  const bool is_data = operation_.with.is_none() && accept("DATA");
  const bool is_short = operation_.with.is_none() && !is_data && !is_insert && accept("WHERE");
  quad_block({nullptr, is_insert ? &operation_.inserted : &operation_.deleted, operation_.with,
              !is_data, is_insert},
             true);
  if (is_short) {
    operation_.query.where = pattern_of(operation_.deleted);
  } else if (!is_data) {
    if (!is_insert && accept("INSERT"))
      quad_block({nullptr, &operation_.inserted, operation_.with}, true);
    dataset("USING");
    expect("WHERE");
    auto data_labels = std::exchange(labels_, {});
    operation_.query.where = group();
    labels_ = std::move(data_labels);
  }
}

Pattern Parser::pattern_of(const std::vector<Quad>& quads) {
  Pattern all;
  for (Quad quad : quads) {
    if (error()) break;
    for (Node& node : quad) {
      if (node.is_constant() && operation_.constants[node.index].is_blank())
        node = blank({.group = &all}, operation_.constants[node.index].value);
    }
    add_element(all, {Pattern::Kind::kTriple, quad});
  }
  analyse(all);
  return all;
}

}  // namespace braid::sparql
