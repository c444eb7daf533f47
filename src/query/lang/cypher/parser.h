// SPDX-License-Identifier: Apache-2.0
// A recursive-descent parser that never backtracks. After an error the tree is incomplete.
// Layer: cypher. Threads: one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/lang/cypher/errors.h"
#include "query/lang/cypher/syntax.h"
#include "query/lang/cypher/token_cursor.h"

namespace braid::cypher {

/// From the loosest binding to the tightest.
enum class Precedence : std::uint8_t {
  none,
  disjunction,
  exclusive_or,
  conjunction,
  comparison,
  predicate,
  sum,
  product,
  power,
  sign,
};

class Parser : private TokenCursor {
 public:
  Parser(std::string_view text, std::vector<Token> tokens, SyntaxTree& tree)
      : TokenCursor(text, std::move(tokens)), tree_(tree) {}

  Status parse_statement();

 private:
  // parse_clause.cc
  bool parse_create_index();
  void reject_unsupported_clause();
  const Query* parse_query();
  void enter_subquery();
  const Query* parse_subquery();
  Clauses parse_clauses();
  bool parse_reading_clause(Clause& clause);
  bool parse_writing_clause(Clause& clause);
  void parse_projection(Clause& clause);
  Item parse_alias(const Term* term, SourceSpan start);
  void parse_call(Clause& clause);
  void parse_call_subquery(Clause& clause);
  void parse_for_each(Clause& clause);
  void parse_assignments(bool is_removal, std::vector<Assignment>& out);
  const Term* parse_where();

  // parse_pattern.cc
  bool at_node(std::size_t ahead) const;
  bool at_pattern(std::size_t ahead = 0) const;
  bool at_shortest_path() const;
  std::vector<PathSyntax> parse_paths();
  PathSyntax parse_path();
  void parse_chain(PathSyntax& path);
  ElementSyntax parse_node();
  EdgeSyntax parse_edge();
  void parse_hops(EdgeSyntax& edge);
  void parse_hop_quantifier(EdgeSyntax& edge);
  std::uint32_t parse_hop_count(std::uint32_t otherwise);
  void parse_element_filters(ElementSyntax& element);
  const Term* parse_labels();
  const Term* parse_label_conjunction();
  const Term* parse_label();
  const Term* parse_query_term(Term::Kind kind, SourceSpan start);

  // parse_expression.cc
  Term& start_term(Term::Kind kind, Terms operands = {}, std::string name = {});
  const Term* finish(Term& term, SourceSpan start);
  const Term* constant(datum::Datum value, SourceSpan start);
  void check_depth(std::size_t depth);
  /// Reads the operators that bind tighter than `above`.
  const Term* parse_expression(Precedence above = Precedence::none);
  Terms parse_expressions();
  Term& parse_infix(const Term* left, Precedence level);
  Term& parse_predicate(const Term* left);
  const Term* parse_prefix();
  const Term* parse_postfix();
  Term& parse_subscript(const Term* owner);
  const Term* parse_atom();
  const Term* parse_word();
  const Term* parse_number();
  const Term* parse_variable();
  const Term* parse_parameter();
  const Term* parse_brackets();
  const Term* parse_map();
  const Term* parse_map_projection();
  const Term* parse_case();
  const Term* parse_case_tests();
  std::string parse_qualified_name();
  const Term* parse_function();
  void parse_iteration(Term& term);

  SyntaxTree& tree_;
  std::size_t expression_depth_ = 0;
  std::size_t subquery_depth_ = 0;
  /// The greatest Term::depth in the current subquery.
  std::size_t deepest_ = 0;
  /// The `|` that ends the condition of a comprehension, and so does not continue a label.
  const Token* separator_ = nullptr;
};

}  // namespace braid::cypher
