// SPDX-License-Identifier: Apache-2.0
// The recursive descent behind syntax_parser.h: expressions in expression_reader.cc, clauses and
// statements in query_reader.cc, the head of a query in syntax_parser.cc. Internal to the layer.
// Layer: gq.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/syntax.h"
#include "query/lang/gq/token_cursor.h"

namespace braid::gq {

bool is_infix_operator(const TokenCursor& cursor, std::size_t ahead);

class QueryReader {
 public:
  /// All of it must outlive the reader.
  explicit QueryReader(TokenCursor& cursor) : cursor_(cursor) {}

  /// What stands between the braces of a query. The cursor is behind the opening one, and then
  /// before the closing one.
  Result<syntax::Read> read();
  Result<std::vector<syntax::Statement>> statements();

 private:
  using Expression = syntax::Expression;
  using Kind = Expression::Kind;

  /// `expected …, found …` between the parts of a query that reads.
  Error unexpected_clause(std::string_view expected) const;
  /// The same in a statement that changes; `example`: how rows are named there.
  Error unexpected_pairs(std::string_view expected, std::string_view example) const;

  // Clauses.
  Result<std::vector<syntax::Clause>> clauses(std::size_t depth);
  Result<syntax::Clause> clause(std::size_t depth);
  Result<syntax::Clause> binding(std::size_t depth);
  /// `path`: the variable of `shortest`.
  Result<syntax::Clause> traversal(std::optional<syntax::Name> path = {});
  Status edge_types(syntax::Traversal& out);
  /// `@id`, `@src` or `@dst`, as a name that includes the `@`.
  Result<syntax::Name> meta_field();
  Result<syntax::Clause> shortest();
  Result<syntax::Hops> hops();
  bool starts_binding() const;
  bool starts_traversal() const;
  Result<std::vector<syntax::Pair>> pairs(std::size_t depth);
  Result<syntax::Projection> projection();
  Status order(std::vector<syntax::Order>& out);
  Status count(std::string_view word, std::optional<Expression>& out);
  Result<syntax::Statement> statement();

  // Expressions.
  Result<Expression> expression(std::size_t depth) { return binary(0, depth); }
  /// Operators that bind as tightly as `least`, or more.
  Result<Expression> binary(int least, std::size_t depth);
  /// Adds the operator that comes next and its right side to `left`.
  Status extend(Expression& left, Kind kind, int precedence, std::size_t depth);
  Result<Expression> prefixed(int least, std::size_t depth);
  Result<Expression> primary(std::size_t depth);
  Result<Expression> number();
  Result<Expression> variable();
  Result<Expression> word(std::size_t depth);
  Result<Expression> call(syntax::Name name, std::size_t depth);
  Result<Expression> list(std::size_t depth);
  Status check_depth(std::size_t depth) const;
  /// Sets the depth of what has all its operands. Errors: Q4.
  Status settle(Expression& expression) const;

  TokenCursor& cursor_;
};

}  // namespace braid::gq
