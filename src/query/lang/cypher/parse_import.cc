// SPDX-License-Identifier: Apache-2.0
// LOAD CSV and IN TRANSACTIONS.

#include "query/lang/cypher/parser.h"
#include "query/plan/external_calls.h"

namespace braid::cypher {

void Parser::parse_load_csv(Clause& clause) {
  clause.kind = Clause::Kind::load_csv;
  expect("CSV");
  const bool has_headers = accept("WITH");
  if (has_headers) expect("HEADERS");
  expect("FROM");
  clause.terms = {parse_expression(), constant(datum::Datum::boolean(has_headers), clause.span),
                  constant({}, clause.span)};
  expect("AS");
  clause.name = expect_variable();
  if (!accept("FIELDTERMINATOR")) return;
  const Term* const delimiter = clause.terms.back() = parse_atom();
  const std::string_view text = delimiter->value.has_text() ? delimiter->value.text() : "";
  if (text.size() == 1 && text.find_first_of("\"\r\n") == std::string_view::npos) return;
  fail(syntax_error("UnexpectedSyntax",
                    "FIELDTERMINATOR takes one ASCII character other than a quote or a line end, "
                    "such as ';'",
                    delimiter->span));
}

const Term* Parser::parse_on_error() {
  const SourceSpan start = peek().span;
  const auto choice = [&](algebra::OnError chosen) {
    return constant(datum::Datum::integer(static_cast<std::int64_t>(chosen)), start);
  };
  expect("ERROR");
  // Every batch is retried after a conflict, so RETRY adds nothing.
  if (accept("RETRY")) {
    const auto at_unit = [this](std::size_t ahead) {
      return at("SEC", ahead) || at("SECOND", ahead) || at("SECONDS", ahead);
    };
    if (accept("FOR") || at("$") || at("(") || at_unit(1)) {
      parse_expression();
      if (!take_if("SEC") && !take_if("SECOND")) expect("SECONDS");
    }
    if (!accept("THEN")) return choice(algebra::OnError::fail);
  }
  if (accept("CONTINUE")) return choice(algebra::OnError::proceed);
  if (accept("BREAK")) return choice(algebra::OnError::stop);
  expect("FAIL");
  return choice(algebra::OnError::fail);
}

void Parser::parse_in_transactions(Clause& clause) {
  const SourceSpan start = peek().span;
  if (!take_if("IN")) return;
  const auto number = [&](std::int64_t value) {
    return constant(datum::Datum::integer(value), start);
  };
  const Term* concurrency = number(1);
  if (!offers("TRANSACTIONS")) {
    if (!offers("CONCURRENT")) concurrency = parse_expression();
    expect("CONCURRENT");
  }
  expect("TRANSACTIONS");
  const Term* rows = nullptr;
  const Term* on_error = nullptr;
  while (!error()) {
    if (rows == nullptr && accept("OF")) {
      rows = parse_expression();
      if (!take_if("ROW")) expect("ROWS");
    } else if (on_error == nullptr && accept("ON")) {
      on_error = parse_on_error();
    } else if (clause.status.empty() && accept("REPORT")) {
      expect("STATUS");
      expect("AS");
      clause.status = expect_variable();
    } else if (take_if("DISJOINT")) {  // batches never overlap in time
      expect("BY");
      if (accept("AUTO") || accept("NONE")) continue;
      expect("(");
      parse_expressions();
      expect(")");
    } else {
      break;
    }
  }
  constexpr std::int64_t kDefaultRows = 1000;
  constexpr auto kFail = static_cast<std::int64_t>(algebra::OnError::fail);
  if (on_error == nullptr) on_error = number(kFail);
  clause.batching = {rows == nullptr ? number(kDefaultRows) : rows, concurrency, on_error};
  if (clause.status.empty() || on_error->value.bits() != kFail) return;
  fail(syntax_error("InvalidClauseComposition",
                    "REPORT STATUS needs ON ERROR CONTINUE or ON ERROR BREAK", since(start)));
}

}  // namespace braid::cypher
