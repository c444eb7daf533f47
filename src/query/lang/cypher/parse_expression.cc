// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "query/lang/cypher/parser.h"
#include "storage/schema/schema.h"

namespace braid::cypher {
namespace {

Precedence precedence_of(const Token& token) {
  using enum Precedence;
  static constexpr std::pair<std::string_view, Precedence> kOperators[] = {{"OR", disjunction},
                                                                           {"XOR", exclusive_or},
                                                                           {"AND", conjunction},
                                                                           {"=", comparison},
                                                                           {"<>", comparison},
                                                                           {"!=", comparison},
                                                                           {"<", comparison},
                                                                           {"<=", comparison},
                                                                           {">", comparison},
                                                                           {">=", comparison},
                                                                           {"IS", predicate},
                                                                           {"IN", predicate},
                                                                           {"STARTS", predicate},
                                                                           {"ENDS", predicate},
                                                                           {"CONTAINS", predicate},
                                                                           {"=~", predicate},
                                                                           {"::", predicate},
                                                                           {"||", sum},
                                                                           {"+", sum},
                                                                           {"-", sum},
                                                                           {"*", product},
                                                                           {"/", product},
                                                                           {"%", product},
                                                                           {"^", power}};
  for (const auto& [spelling, level] : kOperators) {
    if (token.is(spelling)) return level;
  }
  return none;
}

}  // namespace

Term& Parser::start_term(Term::Kind kind, Terms operands, std::string name) {
  return tree_.terms.emplace_back(Term{kind, std::move(operands), std::move(name)});
}

const Term* Parser::finish(Term& term, SourceSpan start) {
  term.span = since(start);
  summarize(term);
  check_depth(term.depth);
  deepest_ = std::max(deepest_, term.depth);
  return &term;
}

const Term* Parser::constant(datum::Datum value, SourceSpan start) {
  Term& term = start_term(Term::Kind::literal);
  term.value = std::move(value);
  return finish(term, start);
}

const Term* Parser::text_constant(std::string_view text, SourceSpan start) {
  return constant(datum::Datum::string(std::string(text)), start);
}

void Parser::check_depth(std::size_t depth) {
  if (depth <= kExpressionDepthMax) return;
  fail(limit_error(kExpressionDepthMax, "levels of nested expressions or chained operators",
                   peek().span));
}

const Term* Parser::parse_expression(Precedence above) {
  check_depth(++expression_depth_);
  const SourceSpan start = peek().span;
  const Term* left = parse_prefix();
  for (Precedence level = precedence_of(peek()); level > above; level = precedence_of(peek())) {
    left = finish(parse_infix(left, level), start);
  }
  if (at("NOT") && at("IN", 1)) fail(unsupported("NOT IN", "write NOT x IN list", peek().span));
  --expression_depth_;
  return left;
}

Terms Parser::parse_expressions() {
  Terms terms{parse_expression()};
  while (accept(",")) terms.push_back(parse_expression());
  return terms;
}

Term& Parser::parse_infix(const Term* left, Precedence level) {
  Term::Kind kind = Term::Kind::comparison;
  switch (level) {
    case Precedence::predicate: return parse_predicate(left);
    case Precedence::disjunction: kind = Term::Kind::any_of; break;
    case Precedence::conjunction: kind = Term::Kind::all_of; break;
    case Precedence::comparison: break;
    default: {
      std::string name = base::lower_case(take().text);
      return start_term(Term::Kind::call, {left, parse_expression(level)}, std::move(name));
    }
  }
  Term& chain = start_term(kind, {left});
  while (precedence_of(peek()) == level) {
    const Token& symbol = skip();
    if (kind == Term::Kind::comparison) chain.names.push_back(symbol.text);
    chain.operands.push_back(parse_expression(level));
  }
  return chain;
}

Term& Parser::parse_predicate(const Term* left) {
  if (at("::")) return parse_test(left);
  const Token& word = skip();
  if (word.is("IS")) {
    const bool is_negated = accept("NOT");
    Term& test = parse_test(left);
    return is_negated ? start_term(Term::Kind::negation, {finish(test, left->span)}) : test;
  }
  if (word.is("STARTS") || word.is("ENDS")) expect("WITH");
  Terms operands{left, parse_expression(Precedence::predicate)};
  if (word.is("IN")) return start_term(Term::Kind::in_list, std::move(operands));
  if (word.is("STARTS")) return start_term(Term::Kind::starts_with, std::move(operands));
  return start_term(Term::Kind::call, std::move(operands),
                    word.is("ENDS") ? "ends with" : base::lower_case(word.text));
}

Term& Parser::parse_test(const Term* subject) {
  if (accept("NULL")) return start_term(Term::Kind::is_null, {subject});
  if (accept("::") || take_if("TYPED")) {
    const ValueType& type = tree_.types.emplace_back(parse_type());
    Term& test = start_term(Term::Kind::type_test, {subject}, to_text(type));
    test.type = &type;
    return test;
  }
  if (offers("NORMALIZED") || at("NORMALIZED", 1)) {
    const SourceSpan start = peek().span;
    const std::string_view form =
        at("NORMALIZED") ? "NFC" : expect_one_of({"NFC", "NFD", "NFKC", "NFKD"});
    skip();
    return start_term(Term::Kind::call, {subject, text_constant(form, start)}, "is normalized");
  }
  if (at_any({"TRUE", "FALSE"})) fail_expecting("a label");
  if (at_modifier("LABELED") || (at("LABELED") && at_any({"!", "%"}, 1))) skip();
  return start_term(Term::Kind::label_test, {subject, parse_labels()});
}

const Term* Parser::parse_prefix() {
  const SourceSpan start = peek().span;
  if (at_prefix("NOT")) {
    skip();
    return finish(start_term(Term::Kind::negation, {parse_expression(Precedence::conjunction)}),
                  start);
  }
  if (!at("-") && !at("+")) return parse_postfix();
  if (at("-") && peek(1).kind == Token::Kind::number) return parse_number();
  std::string name = "unary " + take().text;
  return finish(start_term(Term::Kind::call, {parse_expression(Precedence::sign)}, std::move(name)),
                start);
}

const Term* Parser::parse_postfix() {
  const SourceSpan start = peek().span;
  const Term* term = parse_atom();
  while (true) {
    if (take_if(".")) {
      term =
          finish(start_term(Term::Kind::property, {term}, expect_name("a property name")), start);
    } else if (take_if("[")) {
      Term& subscript = parse_subscript(term);
      expect("]");
      term = finish(subscript, start);
    } else if (take_if(":")) {
      return finish(start_term(Term::Kind::label_test, {term, parse_labels()}), start);
    } else {
      return term;
    }
  }
}

Term& Parser::parse_subscript(const Term* owner) {
  const Term* from =
      at("..") ? constant(datum::Datum::integer(0), peek().span) : parse_expression();
  if (!accept("..")) return start_term(Term::Kind::subscript, {owner, from});
  if (offers("]")) return start_term(Term::Kind::call, {owner, from}, "[from..]");
  return start_term(Term::Kind::call, {owner, from, parse_expression()}, "[..]");
}

const Term* Parser::parse_atom() {
  const Token& token = peek();
  if (token.kind == Token::Kind::number) return parse_number();
  if (token.kind == Token::Kind::string)
    return constant(datum::Datum::string(take().text), token.span);
  if (at_name_in_expression()) return parse_word();
  if (at("TRUE") || at("FALSE"))
    return constant(datum::Datum::boolean(take().is("TRUE")), token.span);
  if (at("$")) return parse_parameter();
  if (at("[")) return parse_brackets();
  if (at("{")) return parse_map();
  if (at_pattern()) return parse_query_term(Term::Kind::pattern, token.span);
  if (take_if("(")) {
    const Term* inner = parse_expression();
    expect(")");
    return inner;
  }
  if (!take_if("NULL")) fail_expecting("an expression");
  return constant({}, token.span);
}

const Term* Parser::parse_word() {
  const SourceSpan start = peek().span;
  if (at_prefix("CASE") && !at_any({".", ",", ")"}, 1)) return parse_case();
  if (at("S") && peek(1).kind == Token::Kind::string && peek(1).span.byte == start.byte + 1)
    fail(unsupported("string interpolation", "join the parts with + and toString()", start));
  if (at_shortest_path()) return parse_query_term(Term::Kind::shortest_path, start);
  if (at("{", 1)) {
    if (take_if("EXISTS")) return parse_query_term(Term::Kind::exists, start);
    if (take_if("COUNT")) return parse_query_term(Term::Kind::count, start);
    if (take_if("COLLECT")) return parse_query_term(Term::Kind::collect, start);
    return parse_map_projection();
  }
  std::size_t ahead = 1;
  while (at(".", ahead) && peek(ahead + 1).is_name()) ahead += 2;
  return at("(", ahead) ? parse_function() : parse_variable();
}

const Term* Parser::parse_number() {
  const SourceSpan start = peek().span;
  const bool is_negative = take_if("-");
  const Result<datum::Datum> value = number_value(take(), is_negative);
  if (!value) fail(value.error());
  return constant(value ? *value : datum::Datum(), start);
}

const Term* Parser::parse_variable() {
  const SourceSpan start = peek().span;
  return finish(start_term(Term::Kind::variable, {}, expect_variable()), start);
}

const Term* Parser::parse_parameter() {
  const SourceSpan start = take().span;
  std::string name =
      peek().kind == Token::Kind::number ? take().text : expect_name("a parameter name");
  return finish(start_term(Term::Kind::parameter, {}, std::move(name)), start);
}

const Term* Parser::parse_brackets() {
  const Token* outer_separator = std::exchange(separator_, &peek(peek().to_last_bar));
  const bool is_list = at(",", peek().to_first_separator);
  const Token& opening = take();
  const Term* out = nullptr;
  if (opening.to_last_bar != 0 && at_pattern(at_variable() && at("=", 1) ? 2 : 0)) {
    out = parse_query_term(Term::Kind::pattern_comprehension, opening.span);
  } else if (at_variable() && at("IN", 1) && !is_list) {
    Term& term = start_term(Term::Kind::comprehension);
    parse_iteration(term);
    term.operands.push_back(accept("WHERE") ? parse_expression()
                                            : constant(datum::Datum::boolean(true), opening.span));
    separator_ = nullptr;
    term.operands.push_back(
        accept("|") ? parse_expression()
                    : finish(start_term(Term::Kind::variable, {}, term.names[0]), opening.span));
    expect("]");
    out = finish(term, opening.span);
  } else {
    separator_ = nullptr;
    Term& term = start_term(Term::Kind::list, offers("]") ? Terms() : parse_expressions());
    expect("]");
    out = finish(term, opening.span);
  }
  separator_ = outer_separator;
  return out;
}

const Term* Parser::parse_map() {
  const SourceSpan start = take().span;
  Term& map = start_term(Term::Kind::map);
  for (bool more = !offers("}"); more; more = accept(",")) {
    map.names.push_back(expect_name("a property name"));
    expect(":");
    map.operands.push_back(parse_expression());
  }
  expect("}");
  return finish(map, start);
}

const Term* Parser::parse_map_projection() {
  const Term* owner = parse_variable();
  Term& map = start_term(Term::Kind::map);
  Term& projection = start_term(Term::Kind::map_projection, {owner, &map});
  expect("{");
  for (bool more = !offers("}"); more; more = accept(",")) {
    const SourceSpan start = peek().span;
    if (at(":", 1)) {
      map.names.push_back(expect_name("a property name"));
      expect(":");
      map.operands.push_back(parse_expression());
    } else if (!accept(".")) {
      map.operands.push_back(parse_variable());
      map.names.push_back(map.operands.back()->name);
    } else if (offers("*")) {
      projection.name = take().text;
    } else {
      map.names.push_back(expect_name("a property name"));
      map.operands.push_back(
          finish(start_term(Term::Kind::property, {owner}, map.names.back()), start));
    }
  }
  expect("}");
  finish(map, owner->span);
  return finish(projection, owner->span);
}

const Term* Parser::parse_case() {
  const SourceSpan start = skip().span;
  Term& term = offers("WHEN") ? start_term(Term::Kind::searched_case)
                              : start_term(Term::Kind::simple_case, {parse_expression()});
  expect("WHEN");
  do {
    term.operands.push_back(term.kind == Term::Kind::simple_case ? parse_case_tests()
                                                                 : parse_expression());
    expect("THEN");
    term.operands.push_back(parse_expression());
  } while (accept("WHEN"));
  term.operands.push_back(accept("ELSE") ? parse_expression() : constant({}, start));
  expect("END");
  return finish(term, start);
}

const Term* Parser::parse_case_tests() {
  const SourceSpan start = peek().span;
  const Term* subject = finish(start_term(Term::Kind::case_subject), start);
  Terms tests;
  do {
    const Precedence level = at("THEN", 1) || at(".", 1) ? Precedence::none : precedence_of(peek());
    if (level == Precedence::comparison || level == Precedence::predicate) {
      tests.push_back(finish(parse_infix(subject, level), start));
      continue;
    }
    if (take_if(":")) {
      tests.push_back(finish(start_term(Term::Kind::label_test, {subject, parse_labels()}), start));
      continue;
    }
    Term& equality = start_term(Term::Kind::comparison, {subject, parse_expression()});
    equality.names.emplace_back("=");
    tests.push_back(finish(equality, start));
  } while (accept(","));
  if (tests.size() == 1) return tests[0];
  return finish(start_term(Term::Kind::any_of, std::move(tests)), start);
}

std::string Parser::parse_qualified_name() {
  std::string name = expect_name("a name");
  while (take_if(".")) name.append(".").append(expect_name("a name"));
  return name;
}

}  // namespace braid::cypher
