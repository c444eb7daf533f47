// SPDX-License-Identifier: Apache-2.0
// A recursive-descent parser. The lexer keeps the first error and then ends the input, so these
// functions return placeholders instead of errors.
// Layer: sparql. Threads: one.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "query/lang/sparql/lexer.h"
#include "query/lang/sparql/sparql.h"
#include "query/lang/sparql/syntax.h"

namespace braid::sparql {

class Parser : private Lexer {
 public:
  Parser(std::string_view text, std::string_view base);
  Result<Request> request();

 private:
  class Nesting {
   public:
    explicit Nesting(Parser& parser) : parser_(parser) {
      parser_.check_limit(++parser_.depth_, kDepthMax, "levels of nesting");
    }
    ~Nesting() { --parser_.depth_; }
    Nesting(const Nesting&) = delete;
    Nesting& operator=(const Nesting&) = delete;

   private:
    Parser& parser_;
  };
  /// Where triples go: into a group, or else into a template.
  struct Target {
    Pattern* group = nullptr;
    std::vector<Quad>* quads = nullptr;
    Node graph = {};
    bool allows_variables = true;
    bool allows_blanks = true;
  };
  struct Label {
    std::size_t block = 0;
    Node node = {};
  };
  static constexpr std::size_t kDepthMax = 64;
  static constexpr std::size_t kHeightMax = 256;
  /// Each is a level of recursion at run time.
  static constexpr std::size_t kElementsMax = 1024;
  static constexpr std::size_t kVariablesMax = 4096;
  static constexpr std::size_t kTreeBytesMax = std::size_t{256} << 20U;

  // parse_request.cc
  void check_limit(std::size_t count, std::size_t max, std::string_view what);
  void charge(std::size_t bytes);
  void prologue();
  Form query_form();
  Query select_query(bool is_outermost);
  void check_projection(const Query& query, const std::vector<std::size_t>& positions);
  void project_all(Query& query) const;
  void dataset(std::string_view keyword);
  void modifiers(Query& query);
  Assignment group_key(const Query& query);
  std::uint64_t row_count();
  void graph_operation();
  void modify();
  Pattern pattern_of(const std::vector<Quad>& quads);

  // parse_pattern.cc
  std::string iri();
  Node constant(rdf::Term value);
  Node iri_node() { return constant(rdf::Term::iri(iri())); }
  Node rdf_name(std::string_view name);
  Variable hidden();
  Variable variable();
  Node variable_or_iri();
  Node term();
  Node blank(const Target& target, const std::string& label);
  Node graph_node(const Target& target, bool is_subject);
  Node collection(const Target& target);
  bool at_verb() const;
  void properties(const Target& target, Node subject);
  void add_triple(const Target& target, Node subject, const Path& verb, Node object);
  void add_element(Pattern& parent, Pattern child);
  void quad_block(const Target& target, bool allows_graphs);
  Path path(Path::Kind kind);
  Path path_element();
  Path negated_set();
  Node predicate() { return accept("a") ? rdf_name("type") : iri_node(); }
  Pattern group();
  bool element(Pattern& parent);
  Pattern service();
  Pattern values();

  // parse_expression.cc
  Expression compose(Expression::Kind kind, std::vector<Expression> operands);
  Expression apply(std::string_view name, Expression left, std::optional<Expression> right = {});
  Expression expression();
  Expression logical(Expression::Kind kind);
  Expression comparison();
  Expression sum();
  Expression product();
  Expression unary();
  Expression primary();
  Expression call(const std::string& name, std::size_t begin);
  Expression aggregate(Aggregate::Kind kind);
  std::vector<Expression> arguments();
  bool at_constraint() const;
  Expression constraint();

  std::string base_;
  std::map<std::string, std::string> prefixes_;
  Operation operation_;
  std::map<std::string, Variable> names_;
  std::map<std::string, Label> labels_;
  /// The basic graph pattern or data block that blank node labels belong to.
  std::size_t block_ = 0;
  std::size_t blocks_ = 0;
  /// Null where aggregates are not allowed.
  Query* aggregating_ = nullptr;
  std::size_t depth_ = 0;
  std::size_t elements_ = 0;
  std::size_t tree_bytes_ = 0;
};

}  // namespace braid::sparql
