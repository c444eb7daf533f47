// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "query/lang/gq/ir/expression.h"
#include "query/lang/gq/query_reader.h"

namespace braid::gq {
namespace {

using Kind = syntax::Expression::Kind;

struct InfixOperator {
  std::string_view spelling;
  Kind kind;
  int precedence;
};

constexpr int kOrLevel = 0;
constexpr int kAndLevel = 1;
constexpr int kComparisonLevel = 2;
constexpr int kSumLevel = 3;
constexpr int kProductLevel = 4;

/// `is` becomes `is not null` where that is written.
constexpr InfixOperator kOperators[] = {
    {"or", Kind::any_of, kOrLevel},
    {"and", Kind::all_of, kAndLevel},
    {"=", Kind::equal, kComparisonLevel},
    {"!=", Kind::not_equal, kComparisonLevel},
    {"<", Kind::less, kComparisonLevel},
    {"<=", Kind::less_equal, kComparisonLevel},
    {">", Kind::greater, kComparisonLevel},
    {">=", Kind::greater_equal, kComparisonLevel},
    {"contains", Kind::contains, kComparisonLevel},
    {"starts_with", Kind::starts_with, kComparisonLevel},
    {"in", Kind::in, kComparisonLevel},
    {"is", Kind::is_null, kComparisonLevel},
    {"+", Kind::add, kSumLevel},
    {"-", Kind::subtract, kSumLevel},
    {"*", Kind::multiply, kProductLevel},
    {"/", Kind::divide, kProductLevel},
    {"%", Kind::modulo, kProductLevel},
};

constexpr std::string_view kReserved[] = {"and", "or", "not", "is", "in", "distinct"};
constexpr std::string_view kBlocks[] = {"exists", "count", "sum", "min", "max", "avg"};
constexpr std::string_view kExpected = "a value, a variable or a call";

template <std::size_t N>
bool is_one_of(std::string_view word, const std::string_view (&words)[N]) {
  return std::find(std::begin(words), std::end(words), word) != std::end(words);
}

const InfixOperator* operator_at(const TokenCursor& cursor, std::size_t ahead = 0) {
  const Token& token = cursor.peek(ahead);
  if (token.kind == TokenKind::string) return nullptr;
  const std::string_view text = cursor.text_of(token);
  const auto* const found =
      std::find_if(std::begin(kOperators), std::end(kOperators),
                   [&](const InfixOperator& op) { return op.spelling == text; });
  return found == std::end(kOperators) ? nullptr : found;
}

syntax::Expression leaf(Kind kind, const SourceSpan& span) {
  syntax::Expression out;
  out.kind = kind;
  out.span = span;
  return out;
}

/// Q4
Status check_depth_at(std::size_t depth, const SourceSpan& span) {
  const Status fit = ir::check_depth(depth);
  if (fit) return fit;
  return fit.error().at(span);
}

/// Between columns and conditions a comma may be left out: `$p.tags[0]` would be two of them.
Status refuse_index(const TokenCursor& cursor) {
  const SourceSpan& next = cursor.peek().span;
  const SourceSpan& last = cursor.last().span;
  const bool is_index = cursor.is(TokenKind::left_bracket) && next.byte == last.byte + last.length;
  if (!is_index) return Unit{};
  return Error(ErrorCode::parse_error, "lists and texts cannot be indexed")
      .with("remedy", "take the whole list; a part of a text is substring($p.name, 0, 1)")
      .at(next);
}

}  // namespace

bool is_infix_operator(const TokenCursor& cursor, std::size_t ahead) {
  return operator_at(cursor, ahead) != nullptr;
}

Status QueryReader::check_depth(std::size_t depth) const {
  return check_depth_at(depth, cursor_.peek().span);
}

Status QueryReader::settle(Expression& expression) const {
  for (const Expression& operand : expression.operands) {
    expression.depth = std::max(expression.depth, operand.depth + 1);
  }
  return check_depth_at(expression.depth, cursor_.last().span);
}

Result<syntax::Expression> QueryReader::binary(int least, std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  BRAID_ASSIGN(Expression left, prefixed(least, depth));
  BRAID_TRY(refuse_index(cursor_));
  bool is_compared = false;
  for (;;) {
    const InfixOperator* const op = operator_at(cursor_);
    if (op == nullptr || op->precedence < least) return left;
    const bool is_comparison = op->precedence == kComparisonLevel;
    if (is_comparison && is_compared) {
      return cursor_.unexpected("\"and\" or \"or\" between two comparisons");
    }
    is_compared = is_comparison;
    BRAID_TRY(extend(left, op->kind, op->precedence, depth));
  }
}

Status QueryReader::extend(Expression& left, Kind kind, int precedence, std::size_t depth) {
  cursor_.take();
  if (kind == Kind::is_null) {
    if (cursor_.take_word_if("not")) kind = Kind::is_not_null;
    if (!cursor_.take_word_if("null")) return cursor_.unexpected("\"null\"");
  }
  const bool is_chain = kind == Kind::all_of || kind == Kind::any_of;
  if (!is_chain || left.kind != kind) {
    Expression out = leaf(kind, left.span);
    out.operands.push_back(std::move(left));
    left = std::move(out);
  }
  if (kind != Kind::is_null && kind != Kind::is_not_null) {
    BRAID_ASSIGN(Expression right, binary(precedence + 1, depth + 1));
    left.operands.push_back(std::move(right));
  }
  left.span = joined(left.span, cursor_.last().span);
  // The last ones are new; to look at all again would cost the square of a long chain.
  for (std::size_t i = left.operands.size(); i > 0 && i + 2 > left.operands.size(); --i) {
    left.depth = std::max(left.depth, left.operands[i - 1].depth + 1);
  }
  return check_depth_at(left.depth, cursor_.last().span);
}

Result<syntax::Expression> QueryReader::prefixed(int least, std::size_t depth) {
  const SourceSpan start = cursor_.peek().span;
  const bool is_not = cursor_.is_word("not") && least <= kComparisonLevel;
  if (!is_not && !cursor_.is(TokenKind::minus)) return primary(depth);
  cursor_.take();
  BRAID_TRY(check_depth(depth + 1));
  Result<Expression> operand = is_not ? binary(kComparisonLevel, depth + 1) : primary(depth + 1);
  if (!operand) return operand;
  Expression out = leaf(is_not ? Kind::negation : Kind::minus, joined(start, cursor_.last().span));
  out.operands.push_back(*std::move(operand));
  BRAID_TRY(settle(out));
  return out;
}

Result<syntax::Expression> QueryReader::primary(std::size_t depth) {
  const Token token = cursor_.peek();
  switch (token.kind) {
    case TokenKind::string: {
      cursor_.take();
      Expression out = leaf(Kind::literal, token.span);
      out.value = string_value(cursor_.text_of(token), token.has_cr_line_ends);
      return out;
    }
    case TokenKind::integer:
    case TokenKind::floating: return number();
    case TokenKind::variable: return variable();
    case TokenKind::at:
    case TokenKind::identifier: return word(depth);
    case TokenKind::left_bracket: return list(depth);
    case TokenKind::left_parenthesis: {
      cursor_.take();
      BRAID_ASSIGN(Expression out, expression(depth + 1));
      BRAID_TRY(cursor_.expect(TokenKind::right_parenthesis));
      return out;
    }
    default: return cursor_.unexpected(kExpected);
  }
}

Result<syntax::Expression> QueryReader::number() {
  const Token token = cursor_.take();
  const std::string_view text = cursor_.text_of(token);
  const char* const end = text.data() + text.size();
  Expression out = leaf(Kind::literal, token.span);
  std::int64_t small = 0;
  std::uint64_t large = 0;
  double fraction = 0;
  if (token.kind == TokenKind::integer) {
    if (std::from_chars(text.data(), end, small).ec == std::errc{}) {
      out.value = small;
      return out;
    }
    if (std::from_chars(text.data(), end, large).ec == std::errc{}) {
      out.value = large;
      return out;
    }
  } else if (std::from_chars(text.data(), end, fraction).ec == std::errc{}) {
    out.value = fraction;
    return out;
  }
  return Error(ErrorCode::parse_error,
               "this number is out of range: integers go up to 18446744073709551615, others "
               "from 4.9e-324 to 1.8e308")
      .at(token.span);
}

Result<syntax::Expression> QueryReader::variable() {
  const SourceSpan start = cursor_.peek().span;
  Expression out = leaf(Kind::variable, start);
  out.name = cursor_.take_name();
  if (!cursor_.take_if(TokenKind::dot)) return out;
  if (cursor_.take_if(TokenKind::at)) {
    out.kind = Kind::attribute;
    const bool is_known = cursor_.is_word("id") || cursor_.is_word("src") ||
                          cursor_.is_word("dst") || cursor_.is_word("type");
    if (!is_known) return cursor_.unexpected("\"id\", \"src\", \"dst\" or \"type\"");
    out.member = cursor_.take_name();
  } else {
    out.kind = Kind::property;
    BRAID_ASSIGN(out.member,
                 cursor_.expect_name(TokenKind::identifier, "a property's name, or @id"));
  }
  out.span = joined(start, cursor_.last().span);
  return out;
}

Result<syntax::Expression> QueryReader::word(std::size_t depth) {
  const std::string_view text = cursor_.text_of(cursor_.peek());
  const SourceSpan span = cursor_.peek().span;
  if (is_one_of(text, kReserved)) return cursor_.unexpected(kExpected);
  Expression out = leaf(Kind::literal, span);
  if (cursor_.is(TokenKind::at)) {
    out.kind = Kind::word;
    BRAID_ASSIGN(out.name, meta_field());
    out.span = out.name.span;
    return out;
  }
  if (text == "null" || text == "true" || text == "false") {
    if (text != "null") out.value = text == "true";
    cursor_.take();
    return out;
  }
  const bool is_block = is_one_of(text, kBlocks) && cursor_.is(TokenKind::left_brace, 1);
  syntax::Name name = cursor_.take_name();
  if (is_block || cursor_.is(TokenKind::left_parenthesis)) return call(std::move(name), depth);
  out.kind = Kind::word;
  out.name = std::move(name);
  return out;
}

Result<syntax::Expression> QueryReader::call(syntax::Name name, std::size_t depth) {
  Expression out = leaf(Kind::call, name.span);
  out.name = std::move(name);
  if (cursor_.take_if(TokenKind::left_parenthesis)) {
    out.distinct = cursor_.take_word_if("distinct");
    while (out.distinct || !cursor_.is(TokenKind::right_parenthesis)) {
      BRAID_ASSIGN(Expression operand, expression(depth + 1));
      out.operands.push_back(std::move(operand));
      if (!cursor_.take_if(TokenKind::comma)) break;
      if (cursor_.is(TokenKind::right_parenthesis)) return cursor_.unexpected(kExpected);
    }
    if (!cursor_.take_if(TokenKind::right_parenthesis)) return cursor_.unexpected("\",\" or \")\"");
  }
  if (is_one_of(out.name.text, kBlocks) && cursor_.take_if(TokenKind::left_brace)) {
    out.kind = Kind::block;
    BRAID_ASSIGN(out.clauses, clauses(depth + 1));
    BRAID_TRY(cursor_.expect(TokenKind::right_brace));
  }
  out.span = joined(out.span, cursor_.last().span);
  BRAID_TRY(settle(out));
  return out;
}

Result<syntax::Expression> QueryReader::list(std::size_t depth) {
  const SourceSpan start = cursor_.take().span;
  Expression out = leaf(Kind::list, start);
  while (!cursor_.is(TokenKind::right_bracket)) {
    BRAID_ASSIGN(Expression element, expression(depth + 1));
    out.operands.push_back(std::move(element));
    if (!cursor_.take_if(TokenKind::comma)) break;
    if (cursor_.is(TokenKind::right_bracket)) return cursor_.unexpected(kExpected);
  }
  if (!cursor_.take_if(TokenKind::right_bracket)) return cursor_.unexpected("\",\" or \"]\"");
  out.span = joined(start, cursor_.last().span);
  BRAID_TRY(settle(out));
  return out;
}

}  // namespace braid::gq
