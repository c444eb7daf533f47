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
  // parse_composition.cc
  void parse_statement_options();
  const Query* query_of(Clause clause);
  const Query* parse_query();
  const Query* parse_conditional();
  const Query* parse_union();
  Clauses parse_single_query();

  // parse_administration.cc
  void reject_administration();
  const Term* parse_database_name();
  void parse_use();
  bool parse_shown_databases(Clause& clause);
  void parse_transaction_ids(Clause& clause);
  void parse_terminate(Clause& clause);
  void parse_shown_columns(Clause& clause);

  // parse_show.cc
  void parse_show(Clause& clause);
  void parse_shown_constraints(Clause& clause);
  /// `column IN values`
  const Term* column_test(std::string column, std::initializer_list<std::string_view> values);

  // parse_type.cc
  ValueType parse_type();
  /// Adds to `parts`, which is limited. `end` is a `|` that does not belong to the type.
  ValueType parse_type_union(std::size_t& parts, const Token* end);
  ValueType parse_type_part(std::size_t& parts);
  ValueType parse_type_name(std::size_t& parts);

  // parse_schema_command.cc
  friend class SchemaCommandParser;
  bool parse_schema_command();

  // parse_clause.cc
  void reject_unsupported_clause();
  void enter_subquery();
  const Query* parse_subquery();
  Clauses parse_clauses();
  bool parse_reading_clause(Clause& clause);
  bool parse_writing_clause(Clause& clause);
  bool parse_let(Clause& clause);
  /// Takes DISTINCT or ALL, and returns true for the first.
  bool parse_set_quantifier();
  void parse_projection(Clause& clause);
  void parse_group_by(Clause& clause);
  void parse_order_and_page(Clause& clause);
  void parse_yield_items(Clause& clause);
  Item parse_alias(const Term* term, SourceSpan start);
  void parse_call(Clause& clause);
  void parse_call_subquery(Clause& clause);
  void parse_for_each(Clause& clause);
  void parse_assignments(bool is_removal, std::vector<Assignment>& out);
  const Term* parse_where();

  // parse_import.cc
  void parse_load_csv(Clause& clause);
  void parse_in_transactions(Clause& clause);
  const Term* parse_on_error();

  // parse_search.cc
  void parse_search(Clause& match);

  // parse_match_options.cc
  bool at_match_options() const;
  /// From the match mode to the hints.
  void parse_match(Clause& clause);
  void parse_path_prefix(PathSyntax& path);
  const Term* parse_selector_count();
  void parse_hint(std::vector<Hint>& out);

  // parse_pattern.cc
  /// Whether it is an IS that stands for the colon before labels.
  bool at_label_keyword(std::size_t ahead) const;
  bool at_parenthesized_path() const;
  bool at_node(std::size_t ahead) const;
  bool at_pattern(std::size_t ahead = 0) const;
  bool at_shortest_path() const;
  std::vector<PathSyntax> parse_paths();
  PathSyntax parse_path();
  void parse_chain(PathSyntax& path);
  PathSyntax parse_parenthesized_path();
  /// Joins the last node of `path` with the first of `more`. At most one of them is written.
  void append_path(PathSyntax& path, PathSyntax more);
  void parse_element_names(ElementSyntax& element);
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
  const Term* text_constant(std::string_view text, SourceSpan start);
  void check_depth(std::size_t depth);
  /// Reads the operators that bind tighter than `above`.
  const Term* parse_expression(Precedence above = Precedence::none);
  Terms parse_expressions();
  Term& parse_infix(const Term* left, Precedence level);
  Term& parse_predicate(const Term* left);
  /// What follows IS or IS NOT.
  Term& parse_test(const Term* subject);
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

  // parse_function.cc
  const Term* parse_function();
  void parse_iteration(Term& term);
  void parse_reduction(Term& term);
  void parse_trim(Term& term);
  void parse_property_exists(Term& term);
  /// For a function whose last argument is a keyword, which becomes a string. False for others.
  bool parse_keyword_arguments(Term& term);

  SyntaxTree& tree_;
  std::size_t expression_depth_ = 0;
  std::size_t subquery_depth_ = 0;
  /// The greatest Term::depth in the current subquery.
  std::size_t deepest_ = 0;
  /// The `|` that ends the condition of a comprehension, and so does not continue a label.
  const Token* separator_ = nullptr;
};

}  // namespace braid::cypher
