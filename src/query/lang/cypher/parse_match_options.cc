// SPDX-License-Identifier: Apache-2.0
// What surrounds the paths of a MATCH: its mode, their selectors and modes, and hints.
#include "query/lang/cypher/parser.h"

namespace braid::cypher {

bool Parser::at_match_options() const {
  return at_any({"REPEATABLE", "DIFFERENT", "ANY", "ALL", "SHORTEST", "WALK", "TRAIL", "ACYCLIC"});
}

void Parser::parse_match(Clause& clause) {
  if (at_any({"REPEATABLE", "DIFFERENT"}) && !at("=", 1)) {
    clause.repeats_elements = skip().is("REPEATABLE");
    const std::string_view word = clause.repeats_elements
                                      ? expect_one_of({"ELEMENTS", "ELEMENT"})
                                      : expect_one_of({"RELATIONSHIPS", "RELATIONSHIP"});
    if (!word.ends_with('S') && !at("=", 1)) take_if("BINDINGS");
  }
  clause.paths = parse_paths();
  while (take_if("USING")) parse_hint(clause.hints);
}

void Parser::parse_path_prefix(PathSyntax& path) {
  using algebra::Traversal;
  const Token* const first = &peek();
  const bool is_counted = at("SHORTEST");
  if (take_words("ALL SHORTEST")) {
    path.selector = Traversal::all_shortest;
  } else if (take_words("ANY SHORTEST")) {
    path.selector = Traversal::shortest;
  } else if (take_if("ANY") || take_if("SHORTEST")) {
    path.selector = Traversal::shortest;
    path.count = parse_selector_count();
  } else {
    take_if("ALL");
  }
  if (take_if("TRAIL")) {
    path.mode = algebra::PathMode::trail;
  } else if (take_if("ACYCLIC")) {
    path.mode = algebra::PathMode::acyclic;
  } else {
    take_if("WALK");
  }
  path.has_prefix = &peek() != first;
  if (path.has_prefix && !take_if("PATH")) take_if("PATHS");
  if (is_counted && (accept("GROUPS") || take_if("GROUP"))) {
    path.selector = Traversal::all_shortest;
  } else if (is_counted && path.count == nullptr) {
    fail_expecting("the number of paths");
  }
}

const Term* Parser::parse_selector_count() {
  if (at("$")) return parse_parameter();
  if (peek().kind != Token::Kind::number) return nullptr;
  const Term* const count = parse_number();
  if (!count->value.is(datum::Type::integer) || count->value.bits() < 1) {
    fail(syntax_error("InvalidArgumentValue",
                      "the count of a path selector must be an integer of at least 1",
                      count->span));
  }
  return count;
}

void Parser::parse_hint(std::vector<Hint>& out) {
  if (at_any({"TEXT", "RANGE", "POINT", "BTREE"}) && at("INDEX", 1)) skip();
  const std::string_view kind = expect_one_of({"INDEX", "SCAN", "JOIN", "EXPAND"});
  if (kind == "JOIN" || kind == "EXPAND") {
    if (kind == "JOIN") expect("ON");
    do {
      if (kind == "EXPAND" && !take_if("ALL")) take_if("INTO");
      if (kind == "EXPAND" && expect_one_of({"FROM", "VIA"}) == "FROM") {
        out.push_back({parse_variable()});
        expect("TO");
        out.push_back({parse_variable()});
        if (!take_if("VIA")) continue;
      }
      out.push_back({parse_variable()});
    } while (accept(","));
    return;
  }
  if (kind == "INDEX" && !at(":", 1)) take_if("SEEK");
  out.push_back({parse_variable(), true});
  expect(":");
  expect_name("a label or relationship type");
  if (kind != "INDEX") return;
  expect("(");
  do {
    expect_name("a property name");
  } while (accept(","));
  expect(")");
}

}  // namespace braid::cypher
