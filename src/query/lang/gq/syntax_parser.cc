// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/syntax_parser.h"

#include <string>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/lang/gq/branch_reader.h"
#include "query/lang/gq/query_reader.h"
#include "query/lang/gq/token_cursor.h"

namespace braid::gq::syntax {
namespace {

using columnar::ScalarKind;
using columnar::Shape;

constexpr std::uint64_t kVectorSizeMax = 0x7FFF'FFFF;

Result<ScalarKind> scalar(TokenCursor& cursor) {
  if (cursor.is(TokenKind::type_name)) {
    if (const auto kind = columnar::scalar_kind_named(cursor.text_of(cursor.peek()))) {
      cursor.take();
      return *kind;
    }
  }
  return cursor.unexpected(
      "a type: String, Bool, I32, I64, U32, U64, F32, F64, Date, DateTime, Json, [type] or "
      "Vector(n)");
}

Status parameter_type(TokenCursor& cursor, columnar::PropertyType& type) {
  if (cursor.take_if(TokenKind::left_bracket)) {
    type.shape = Shape::list;
    if (cursor.text_of(cursor.peek()) == "Json") {
      return cursor.unexpected("the type of the elements")
          .with("remedy", "Json itself can hold an array");
    }
    BRAID_ASSIGN(type.kind, scalar(cursor));
    BRAID_TRY(cursor.expect(TokenKind::right_bracket));
    return Unit{};
  }
  if (!cursor.is(TokenKind::type_name) || cursor.text_of(cursor.peek()) != "Vector") {
    BRAID_ASSIGN(type.kind, scalar(cursor));
    return Unit{};
  }
  cursor.take();
  BRAID_TRY(cursor.expect(TokenKind::left_parenthesis));
  BRAID_ASSIGN(const Token size, cursor.expect(TokenKind::integer, "(the vector's size)"));
  const auto value = base::leading_number<std::uint64_t>(cursor.text_of(size));
  if (value == 0 || value > kVectorSizeMax) {
    return Error(ErrorCode::parse_error,
                 fmt::format("a vector has 1 to {} elements", kVectorSizeMax))
        .at(size.span);
  }
  type.kind = ScalarKind::f32;
  type.shape = Shape::vector;
  type.vector_size = static_cast<std::uint32_t>(value);
  BRAID_TRY(cursor.expect(TokenKind::right_parenthesis));
  return Unit{};
}

Result<Parameter> parameter(TokenCursor& cursor) {
  Parameter out;
  if (!cursor.is(TokenKind::variable) || cursor.text_of(cursor.peek()) == "$_") {
    return cursor.unexpected("a parameter, such as $name: String");
  }
  out.name = cursor.take_name();
  BRAID_TRY(cursor.expect(TokenKind::colon, "and the parameter's type"));
  const SourceSpan start = cursor.peek().span;
  BRAID_TRY(parameter_type(cursor, out.type));
  out.type.nullable = cursor.take_if(TokenKind::question);
  out.type_span = joined(start, cursor.last().span);
  return out;
}

Status parameters(TokenCursor& cursor, std::vector<Parameter>& out) {
  BRAID_TRY(cursor.expect(TokenKind::left_parenthesis));
  if (cursor.take_if(TokenKind::right_parenthesis)) return Unit{};
  std::unordered_set<std::string> names;
  do {
    BRAID_ASSIGN(Parameter each, parameter(cursor));
    if (!names.insert(each.name.text).second) {
      return Error(ErrorCode::parse_error,
                   fmt::format("the query has two parameters ${}; rename one", each.name.text))
          .at(each.name.span);
    }
    out.push_back(std::move(each));
  } while (cursor.take_if(TokenKind::comma));
  if (cursor.take_if(TokenKind::right_parenthesis)) return Unit{};
  return cursor.unexpected("\",\" or \")\"");
}

Status annotations(TokenCursor& cursor, Query& query) {
  while (cursor.take_if(TokenKind::at)) {
    const bool is_description = cursor.is_word("description");
    if (!is_description && !cursor.is_word("instruction")) {
      return cursor.unexpected("\"description\" or \"instruction\"");
    }
    cursor.take();
    BRAID_TRY(cursor.expect(TokenKind::left_parenthesis));
    BRAID_ASSIGN(const Token string, cursor.expect(TokenKind::string));
    (is_description ? query.description : query.instruction) =
        string_value(cursor.text_of(string), string.has_cr_line_ends);
    BRAID_TRY(cursor.expect(TokenKind::right_parenthesis));
  }
  return Unit{};
}

bool is_change(const TokenCursor& cursor) {
  return cursor.is_word("insert") || cursor.is_word("update") || cursor.is_word("delete");
}

bool is_read(const TokenCursor& cursor) {
  return cursor.is_word("match") || cursor.is_word("explain") || cursor.is_word("profile");
}

Result<Query> query(TokenCursor& cursor) {
  BRAID_TRY(refuse_other_statement(cursor));
  if (cursor.is_word("branch")) {
    return cursor.unexpected("\"query\"")
        .with("remedy", "a branch statement must be alone in its text");
  }
  if (is_change(cursor) || is_read(cursor)) {
    return cursor.unexpected("\"query\"").with("remedy", "write query name() { … } around it");
  }
  if (!cursor.take_word_if("query")) {
    return cursor.unexpected("\"query\" or a statement, in lower case");
  }
  Query out;
  BRAID_ASSIGN(out.name, cursor.expect_name(TokenKind::identifier, "the query's name"));
  BRAID_TRY(parameters(cursor, out.parameters));
  BRAID_TRY(annotations(cursor, out));
  BRAID_TRY(refuse_other_statement(cursor));
  BRAID_TRY(cursor.expect(TokenKind::left_brace, "and the query's body"));
  BRAID_TRY(refuse_other_statement(cursor));
  QueryReader reader(cursor);
  if (is_change(cursor)) {
    BRAID_ASSIGN(out.body, reader.statements());
  } else if (is_read(cursor)) {
    BRAID_ASSIGN(out.body, reader.read());
  } else {
    return cursor.unexpected("\"match\", \"insert\", \"update\" or \"delete\"");
  }
  BRAID_TRY(cursor.expect(TokenKind::right_brace));
  return out;
}

}  // namespace

Result<Document> parse(std::string_view text) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  TokenCursor cursor(text, std::move(tokens));
  Document out;
  if (cursor.is_word("branch")) {
    BRAID_ASSIGN(out.branch, read_branch_statement(cursor));
  }
  std::unordered_set<std::string> names;
  while (!cursor.is(TokenKind::end)) {
    BRAID_ASSIGN(Query next, query(cursor));
    if (!names.insert(next.name.text).second) {
      return Error(ErrorCode::parse_error,
                   fmt::format("the text has two queries {}; rename one", next.name.text))
          .at(next.name.span);
    }
    out.queries.push_back(std::move(next));
  }
  return out;
}

bool is_branch_statement(std::string_view text) { return first_token(text) == "branch"; }

}  // namespace braid::gq::syntax
