// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/query_reader.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"

namespace braid::gq {
namespace {

using syntax::Clause;
using StatementKind = syntax::Statement::Kind;

/// Words that go on with an expression, or begin a clause of their own: no names of edges there.
constexpr std::string_view kNoEdges[] = {"and", "or", "in", "is", "starts_with", "not"};

bool is_edge_word(std::string_view word) {
  for (const std::string_view other : kNoEdges) {
    if (word == other) return false;
  }
  return true;
}

/// Whether a variable is followed by several edge types, a quoted one or `*`, rather than by the
/// rest of an expression or by another clause.
bool starts_edge_selection(const TokenCursor& cursor) {
  const auto starts_end = [&cursor](std::size_t ahead) {
    return cursor.is(TokenKind::variable, ahead) || cursor.is(TokenKind::left_brace, ahead);
  };
  switch (cursor.peek(1).kind) {
    case TokenKind::string: return starts_end(2);
    case TokenKind::less:
      return cursor.is(TokenKind::bar, 3) || cursor.is(TokenKind::star, 2) ||
             (cursor.is(TokenKind::string, 2) && cursor.is(TokenKind::greater, 3));
    case TokenKind::left_parenthesis: {
      const bool is_value = cursor.is(TokenKind::variable, 2) || cursor.is_word("true", 2) ||
                            cursor.is_word("false", 2) || cursor.is_word("null", 2);
      return cursor.is(TokenKind::bar, 3) ||
             (!is_value && cursor.is(TokenKind::right_parenthesis, 3) && starts_end(4));
    }
    case TokenKind::star:  // a product is not a condition unless an operator follows
      return starts_end(2) && !cursor.is(TokenKind::dot, 3) && !is_infix_operator(cursor, 3);
    default: return false;
  }
}

/// `written` with white space made even: what a column is called that has no better name.
std::string evened(std::string_view written) {
  std::string out;
  for (const char c : written) {
    const bool is_blank = c == ' ' || c == '\n' || c == '\t' || c == '\r';
    if (!is_blank) {
      out += c;
    } else if (!out.ends_with(' ')) {
      out += ' ';
    }
  }
  return out;
}

/// Whether what comes next stands behind the columns, so that their brace is missing.
bool ends_results(const TokenCursor& cursor) {
  const bool is_count = cursor.is_word("offset") || cursor.is_word("limit");
  return cursor.is(TokenKind::end) ||
         (cursor.is_word("order") && cursor.is(TokenKind::left_brace, 1)) ||
         (is_count && (cursor.is(TokenKind::integer, 1) || cursor.is(TokenKind::variable, 1)));
}

}  // namespace

Result<syntax::Read> QueryReader::read() {
  syntax::Read out;
  if (cursor_.take_word_if("explain")) out.mode = syntax::Read::Mode::explain;
  if (out.mode == syntax::Read::Mode::run && cursor_.take_word_if("profile")) {
    out.mode = syntax::Read::Mode::profile;
  }
  if (!cursor_.take_word_if("match")) return cursor_.unexpected("\"match\"");
  BRAID_TRY(cursor_.expect(TokenKind::left_brace, "and the pattern"));
  if (!cursor_.is(TokenKind::right_brace)) {
    BRAID_ASSIGN(out.match, clauses(1));
  }
  BRAID_TRY(cursor_.expect(TokenKind::right_brace));
  if (!cursor_.take_word_if("return")) return unexpected_clause("\"return\"");
  out.distinct = cursor_.take_word_if("distinct");
  BRAID_TRY(cursor_.expect(TokenKind::left_brace, "and what to return"));
  do {
    BRAID_ASSIGN(syntax::Projection each, projection());
    out.results.push_back(std::move(each));
    cursor_.take_if(TokenKind::comma);
  } while (!cursor_.is(TokenKind::right_brace) && !ends_results(cursor_));
  BRAID_TRY(cursor_.expect(TokenKind::right_brace));
  if (cursor_.take_word_if("order")) BRAID_TRY(order(out.order));
  BRAID_TRY(count("offset", out.offset));
  BRAID_TRY(count("limit", out.limit));
  if (cursor_.is(TokenKind::right_brace)) return out;
  const Error error = unexpected_clause(out.limit    ? "\"}\""
                                        : out.offset ? "\"limit\" or \"}\""
                                                     : "\"order\", \"offset\", \"limit\" or \"}\"");
  const bool is_late = cursor_.is_word("order") || cursor_.is_word("offset");
  return is_late ? error.with("remedy", "first order, then offset, then limit") : error;
}

Error QueryReader::unexpected_clause(std::string_view expected) const {
  const Error error = cursor_.unexpected(expected);
  if (!cursor_.is_word("where")) return error;
  return error.with("remedy",
                    "conditions stand inside the braces of match: "
                    "match { $p: Person $p.age > 30 }");
}

Error QueryReader::unexpected_pairs(std::string_view expected, std::string_view example) const {
  const Error error = cursor_.unexpected(expected);
  if (!cursor_.is(TokenKind::left_brace)) return error;
  return error.with("remedy", fmt::format("conditions stand behind where: {}", example));
}

Result<std::vector<Clause>> QueryReader::clauses(std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  std::vector<Clause> out;
  do {
    // It would be taken for a filter.
    if (cursor_.is_word("return")) return cursor_.unexpected("\"}\" before \"return\"");
    BRAID_ASSIGN(Clause each, clause(depth));
    out.push_back(std::move(each));
  } while (!cursor_.is(TokenKind::right_brace) && !cursor_.is(TokenKind::end));
  return out;
}

bool QueryReader::starts_binding() const {
  return cursor_.is(TokenKind::variable) && cursor_.is(TokenKind::colon, 1);
}

bool QueryReader::starts_traversal() const {
  if (!cursor_.is(TokenKind::variable)) return false;
  if (starts_edge_selection(cursor_)) return true;
  // No expression goes on with the name of a type: an edge is meant, and written otherwise.
  if (cursor_.is(TokenKind::type_name, cursor_.is(TokenKind::less, 1) ? 2 : 1)) return true;
  if (cursor_.is(TokenKind::variable, 1)) {
    return cursor_.is(TokenKind::colon, 2) && !cursor_.is(TokenKind::type_name, 3);
  }
  if (cursor_.is(TokenKind::less, 1)) {
    return cursor_.is(TokenKind::identifier, 2) && cursor_.is(TokenKind::greater, 3);
  }
  if (!cursor_.is(TokenKind::identifier, 1)) return false;
  const bool has_hops = cursor_.is(TokenKind::left_brace, 2) && cursor_.is(TokenKind::integer, 3);
  if (has_hops) return true;
  if (cursor_.is_word("contains", 1)) return cursor_.is(TokenKind::variable, 2);
  if (cursor_.is_word("shortest", 1) && cursor_.is(TokenKind::colon, 3)) return false;
  return is_edge_word(cursor_.text_of(cursor_.peek(1))) && !cursor_.is(TokenKind::left_brace, 2) &&
         !cursor_.is(TokenKind::left_parenthesis, 2);
}

Result<Clause> QueryReader::clause(std::size_t depth) {
  const SourceSpan start = cursor_.peek().span;
  const bool is_block = cursor_.is(TokenKind::left_brace, 1);
  if (is_block && (cursor_.is_word("not") || cursor_.is_word("optional"))) {
    syntax::Block out;
    out.span = start;
    out.optional = cursor_.is_word("optional");
    cursor_.take();
    cursor_.take();
    BRAID_ASSIGN(out.clauses, clauses(depth + 1));
    BRAID_TRY(cursor_.expect(TokenKind::right_brace));
    return Clause{std::move(out)};
  }
  if (cursor_.is_word("shortest") && cursor_.is(TokenKind::variable, 1)) return shortest();
  if (starts_binding()) return binding(depth);
  if (starts_traversal()) return traversal();
  BRAID_ASSIGN(Expression filter, expression(depth));
  return Clause{std::move(filter)};
}

Result<Clause> QueryReader::binding(std::size_t depth) {
  syntax::Binding out;
  out.variable = cursor_.take_name();
  cursor_.take();
  BRAID_ASSIGN(out.type, cursor_.expect_name(TokenKind::type_name, "the name of a node type"));
  if (cursor_.is(TokenKind::left_brace)) {
    BRAID_ASSIGN(out.pairs, pairs(depth));
  }
  return Clause{std::move(out)};
}

Status QueryReader::edge_types(syntax::Traversal& out) {
  out.undirected = cursor_.take_if(TokenKind::less);
  const bool is_bracketed = out.undirected || cursor_.take_if(TokenKind::left_parenthesis);
  for (bool has_next = !cursor_.take_if(TokenKind::star); has_next;) {
    const TokenKind kind =
        cursor_.is(TokenKind::string) ? TokenKind::string : TokenKind::identifier;
    BRAID_ASSIGN(out.edges.emplace_back(), cursor_.expect_name(kind, "the name of an edge type"));
    has_next = is_bracketed && cursor_.take_if(TokenKind::bar);
  }
  if (is_bracketed) {
    BRAID_TRY(cursor_.expect(out.undirected ? TokenKind::greater : TokenKind::right_parenthesis));
  }
  if (!cursor_.is(TokenKind::bar)) return Unit{};
  return cursor_.unexpected("a variable at the edge's end")
      .with("remedy", "put several edge types in parentheses: $a (knows | likes) $b");
}

Result<Clause> QueryReader::traversal(std::optional<syntax::Name> path) {
  syntax::Traversal out;
  out.is_shortest = path.has_value();
  out.variable = std::move(path);
  BRAID_ASSIGN(out.from,
               cursor_.expect_name(TokenKind::variable, "a variable at the path's start"));
  if (!out.is_shortest && cursor_.is(TokenKind::variable)) {
    out.variable = cursor_.take_name();
    cursor_.take();
  }
  BRAID_TRY(edge_types(out));
  if (cursor_.is(TokenKind::left_brace)) {
    BRAID_ASSIGN(out.hops, hops());
  }
  BRAID_ASSIGN(out.to, cursor_.expect_name(TokenKind::variable, "a variable at the edge's end"));
  return Clause{std::move(out)};
}

Result<Clause> QueryReader::shortest() {
  cursor_.take();
  syntax::Name path = cursor_.take_name();
  BRAID_TRY(cursor_.expect(TokenKind::colon, "after the name of the path"));
  return traversal(std::move(path));
}

Result<syntax::Name> QueryReader::meta_field() {
  const SourceSpan start = cursor_.take().span;
  if (!cursor_.is_word("id") && !cursor_.is_word("src") && !cursor_.is_word("dst")) {
    return cursor_.unexpected("\"id\", \"src\" or \"dst\"");
  }
  const syntax::Name word = cursor_.take_name();
  return syntax::Name{"@" + word.text, joined(start, word.span)};
}

Result<syntax::Hops> QueryReader::hops() {
  syntax::Hops out;
  const SourceSpan start = cursor_.take().span;
  const auto number = [this]() -> Result<std::uint64_t> {
    BRAID_ASSIGN(const Token token, cursor_.expect(TokenKind::integer, "(a count of edges)"));
    if (const auto value = base::parse_number<std::uint64_t>(cursor_.text_of(token))) return *value;
    return Error(ErrorCode::parse_error, "this number is out of range").at(token.span);
  };
  BRAID_ASSIGN(out.min, number());
  BRAID_TRY(cursor_.expect(TokenKind::comma, "and the most edges to follow"));
  if (!cursor_.is(TokenKind::right_brace)) {
    BRAID_ASSIGN(out.max, number());
  }
  BRAID_TRY(cursor_.expect(TokenKind::right_brace));
  out.span = joined(start, cursor_.last().span);
  return out;
}

Result<std::vector<syntax::Pair>> QueryReader::pairs(std::size_t depth) {
  std::vector<syntax::Pair> out;
  BRAID_TRY(cursor_.expect(TokenKind::left_brace));
  while (!cursor_.take_if(TokenKind::right_brace)) {
    syntax::Pair pair;
    BRAID_ASSIGN(pair.name,
                 cursor_.is(TokenKind::at)
                     ? meta_field()
                     : cursor_.expect_name(TokenKind::identifier, "a property's name or \"}\""));
    BRAID_TRY(cursor_.expect(TokenKind::colon, "and a value"));
    BRAID_ASSIGN(pair.value, expression(depth));
    out.push_back(std::move(pair));
    cursor_.take_if(TokenKind::comma);
  }
  return out;
}

Result<syntax::Projection> QueryReader::projection() {
  syntax::Projection out;
  const SourceSpan start = cursor_.peek().span;
  BRAID_ASSIGN(out.value, expression(1));
  const SourceSpan written = joined(start, cursor_.last().span);
  if (cursor_.take_word_if("as")) {
    BRAID_ASSIGN(out.name, cursor_.expect_name(TokenKind::identifier, "the column's name"));
    return out;
  }
  out.name = {out.value.name.text, written};
  const bool is_score = out.name.text == "bm25";
  if (out.value.kind == Kind::call && (is_score || out.name.text == "nearest") &&
      !out.value.operands.empty()) {
    out.name.text = out.value.operands[0].name.text + (is_score ? "._score" : "._distance");
    return out;
  }
  switch (out.value.kind) {
    case Kind::variable: break;
    case Kind::property: out.name.text += "." + out.value.member.text; break;
    case Kind::attribute: out.name.text += ".@" + out.value.member.text; break;
    default: out.name.text = evened(cursor_.text_of(written)); break;
  }
  return out;
}

Status QueryReader::order(std::vector<syntax::Order>& out) {
  BRAID_TRY(cursor_.expect(TokenKind::left_brace, "and what to order by"));
  do {
    syntax::Order each;
    BRAID_ASSIGN(each.value, expression(1));
    each.descending = cursor_.take_word_if("desc");
    each.ascending = !each.descending && cursor_.take_word_if("asc");
    out.push_back(std::move(each));
  } while (cursor_.take_if(TokenKind::comma));
  if (cursor_.take_if(TokenKind::right_brace)) return Unit{};
  return cursor_.unexpected("\"asc\", \"desc\", \",\" or \"}\"");
}

Status QueryReader::count(std::string_view word, std::optional<Expression>& out) {
  if (!cursor_.take_word_if(word)) return Unit{};
  if (!cursor_.is(TokenKind::integer) && !cursor_.is(TokenKind::variable)) {
    return cursor_.unexpected("an integer or a parameter");
  }
  BRAID_ASSIGN(out, cursor_.is(TokenKind::integer) ? number() : variable());
  return Unit{};
}

Result<std::vector<syntax::Statement>> QueryReader::statements() {
  std::vector<syntax::Statement> out;
  do {
    BRAID_ASSIGN(syntax::Statement each, statement());
    out.push_back(std::move(each));
  } while (!cursor_.is(TokenKind::right_brace));
  return out;
}

Result<syntax::Statement> QueryReader::statement() {
  syntax::Statement out;
  out.span = cursor_.peek().span;
  if (cursor_.is_word("update")) out.kind = StatementKind::update;
  if (cursor_.is_word("delete")) out.kind = StatementKind::remove;
  if (out.kind == StatementKind::insert && !cursor_.is_word("insert")) {
    return cursor_.unexpected("\"insert\", \"update\", \"delete\" or \"}\"");
  }
  cursor_.take();
  BRAID_ASSIGN(out.type, cursor_.expect_name(TokenKind::type_name, "the name of a type"));
  if (out.kind == StatementKind::update && !cursor_.take_word_if("set")) {
    return unexpected_pairs("\"set\"", "update Person set { … } where slug = \"ann\"");
  }
  if (out.kind == StatementKind::remove && cursor_.is(TokenKind::left_brace)) {
    return unexpected_pairs("\"where\"", "delete Person where slug = \"ann\"");
  }
  if (out.kind != StatementKind::remove) {
    BRAID_ASSIGN(out.pairs, pairs(1));
  }
  if (out.kind == StatementKind::insert || !cursor_.take_word_if("where")) return out;
  BRAID_ASSIGN(out.where, expression(1));
  return out;
}

}  // namespace braid::gq
