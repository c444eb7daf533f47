// SPDX-License-Identifier: Apache-2.0
// Function calls, including those whose arguments have a syntax of their own.
#include <utility>

#include "base/util/ascii.h"
#include "query/datum/functions/library.h"
#include "query/lang/cypher/parser.h"
#include "storage/schema/schema.h"

namespace braid::cypher {
namespace {

bool is_aggregate_name(std::string_view name) {
  const functions::Definition* definition = functions::find(name);
  return name == "count" || name == "gds.graph.project" ||
         (definition != nullptr && definition->aggregate);
}

}  // namespace

const Term* Parser::parse_function() {
  const SourceSpan start = peek().span;
  const std::string written = parse_qualified_name();
  Term& term = start_term(Term::Kind::call, {}, base::lower_case(written));
  const std::string& name = term.name;
  // The error for a missing library function cites it as it was written.
  if ((name.starts_with("apoc.") || name.starts_with("gds.")) && functions::find(name) == nullptr)
    term.value = datum::Datum::string(written);
  // A projection reports the statement that has made it.
  if (name == "gds.graph.project")
    term.value = datum::Datum::string(std::string(text_of({.length = UINT32_MAX})));
  expect("(");
  if (name == "all" || name == "any" || name == "none" || name == "single") {
    term.kind = Term::Kind::quantifier;
    parse_iteration(term);
    expect("WHERE");
    term.operands.push_back(parse_expression());
  } else if (name == "reduce" || name == "allreduce") {
    parse_reduction(term);
  } else if (name == "filter" || name == "extract") {
    fail(unsupported(name + "()", "write [x IN list WHERE condition | value]", start));
  } else if (name == "trim" && !at(")")) {
    parse_trim(term);
  } else if (name == "property_exists") {
    parse_property_exists(term);
  } else if (!parse_keyword_arguments(term)) {
    if (is_aggregate_name(name)) term.kind = Term::Kind::aggregate;
    term.is_distinct = parse_set_quantifier();
    const bool is_empty = name == "count" ? !term.is_distinct && accept("*") : offers(")");
    if (!is_empty) term.operands = parse_expressions();
  }
  expect(")");
  return finish(term, start);
}

void Parser::parse_iteration(Term& term) {
  term.names.push_back(expect_variable());
  expect("IN");
  term.operands.push_back(parse_expression());
}

void Parser::parse_reduction(Term& term) {
  term.kind = Term::Kind::reduce;
  std::string accumulator = expect_variable();
  expect("=");
  const Term* initial = parse_expression();
  expect(",");
  parse_iteration(term);
  expect("|");
  term.names.push_back(std::move(accumulator));
  term.operands.push_back(initial);
  term.operands.push_back(parse_expression());
  if (term.name == "reduce") return;
  expect(",");
  term.operands.push_back(parse_expression());
}

void Parser::parse_trim(Term& term) {
  const bool has_side = at_modifier("LEADING") || at_modifier("TRAILING") || at_modifier("BOTH");
  if (has_side) {
    if (at("LEADING")) term.name = "ltrim";
    if (at("TRAILING")) term.name = "rtrim";
    skip();
  }
  if (!at_modifier("FROM")) term.operands = parse_expressions();
  if (!has_side && !at("FROM")) return;
  expect("FROM");
  if (term.name == "trim") term.name = "btrim";
  const Term* text = parse_expression();
  term.operands.insert(term.operands.begin(), text);
}

/// As CASE WHEN element IS NULL THEN null ELSE element.name IS NOT NULL END.
void Parser::parse_property_exists(Term& term) {
  const Term* element = parse_variable();
  const auto apply = [&](Term::Kind kind, const Term* operand, std::string name = {}) {
    return finish(start_term(kind, {operand}, std::move(name)), element->span);
  };
  expect(",");
  const Term* property = apply(Term::Kind::property, element, expect_name("a property name"));
  term.kind = Term::Kind::searched_case;
  term.operands = {apply(Term::Kind::is_null, element), constant({}, element->span),
                   apply(Term::Kind::negation, apply(Term::Kind::is_null, property))};
}

bool Parser::parse_keyword_arguments(Term& term) {
  const bool has_two_values = term.name == "vector" || term.name == "vector_distance";
  if (!has_two_values && term.name != "vector_norm" && term.name != "normalize") return false;
  term.operands.push_back(parse_expression());
  if (has_two_values) {
    expect(",");
    term.operands.push_back(parse_expression());
  }
  if (term.name == "normalize" && offers(")")) return true;
  expect(",");
  const SourceSpan start = peek().span;
  std::string_view keyword;
  if (term.name == "normalize") {
    keyword = expect_one_of({"NFC", "NFD", "NFKC", "NFKD"});
  } else if (term.name == "vector_norm") {
    keyword = expect_one_of({"EUCLIDEAN", "MANHATTAN"});
  } else if (term.name == "vector_distance") {
    keyword =
        expect_one_of({"EUCLIDEAN", "EUCLIDEAN_SQUARED", "MANHATTAN", "COSINE", "DOT", "HAMMING"});
  } else {
    if (at("INTEGER", 1)) take_if("SIGNED");
    keyword = expect_one_of({"FLOAT", "FLOAT64", "FLOAT32", "INTEGER", "INTEGER64", "INTEGER32",
                             "INTEGER16", "INTEGER8", "INT", "INT64", "INT32", "INT16", "INT8"});
    if (!take_if("!")) take_words("NOT NULL");
  }
  term.operands.push_back(text_constant(keyword, start));
  return true;
}

}  // namespace braid::cypher
