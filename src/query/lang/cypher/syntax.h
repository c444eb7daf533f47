// SPDX-License-Identifier: Apache-2.0
// The syntax tree of a statement. A SyntaxTree owns all terms and queries, which refer to each
// other by pointer. An optional part is nullptr or empty if it was not written.
// Layer: cypher. Threads: immutable once parsed.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "query/plan/relation.h"

namespace braid::cypher {

struct Query;
struct Term;
using Terms = std::vector<const Term*>;

/// An expression as it was written.
struct Term {
  enum class Kind : std::uint8_t {
    literal,    ///< `value`
    parameter,  ///< `name`
    variable,   ///< `name`
    list,
    map,             ///< one operand for each of `names`
    map_projection,  ///< a variable and a map; `name` is "*" if it has `.*`
    property,        ///< `name` of the operand
    subscript,
    call,       ///< the function or operator `name`, in lower case
    aggregate,  ///< the same; count(*) has no operand
    all_of,
    any_of,
    negation,
    is_null,
    comparison,  ///< a chain, with `names` between the operands
    in_list,
    starts_with,
    searched_case,  ///< condition, value, ..., otherwise
    simple_case,    ///< subject, condition, value, ..., otherwise
    case_subject,   ///< the subject, in those conditions

    /// A subject and a label expression, which combines the next two kinds with all_of, any_of and
    /// negation.
    label_test,
    label,  ///< `name`
    any_label,

    // These declare the variables `names`.
    comprehension,  ///< list, condition, value
    quantifier,     ///< list, condition; `name` is all, any, none or single
    reduce,         ///< list, initial value, next value; declares the element and the accumulator

    // These have a `query`, and their source text as `name`.
    pattern,                ///< one MATCH
    pattern_comprehension,  ///< one MATCH; the operand is the value
    shortest_path,          ///< one MATCH
    exists,
    count,
    collect,
  };
  Kind kind = Kind::literal;
  Terms operands = {};
  std::string name = {};
  std::vector<std::string> names = {};
  datum::Datum value = {};
  const Query* query = nullptr;
  bool is_distinct = false;
  SourceSpan span = {};

  // Set by summarize().
  bool has_aggregate = false;
  /// About how deep the lowered expression is.
  std::size_t depth = 0;
  std::size_t hash = 0;
};

/// Requires: the operands are summarized, and `depth` is that of the deepest term in `query`.
void summarize(Term& term);
/// Whether two terms differ only in spacing, parentheses and the case of keywords.
bool same_term(const Term& left, const Term& right);
/// How many of the first operands are outside the scope of the variables that the term declares.
std::size_t outer_operand_count(const Term& term);
/// The operands of nested terms of one kind; only `term` if it is of another kind.
Terms flatten(const Term* term, Term::Kind kind);

/// A node or relationship in a pattern.
struct ElementSyntax {
  std::string variable;
  const Term* labels = nullptr;
  /// A map or a parameter.
  const Term* properties = nullptr;
  const Term* where = nullptr;
  SourceSpan span;
};

struct EdgeSyntax : ElementSyntax {
  algebra::Direction direction = algebra::Direction::both;
  algebra::Traversal traversal = algebra::Traversal::edge;
  std::uint32_t hops_min = 1;
  std::uint32_t hops_max = 1;
};

struct PathSyntax {
  std::string variable;
  /// One more than there are edges.
  std::vector<ElementSyntax> nodes;
  std::vector<EdgeSyntax> edges;
  SourceSpan span;
};

/// A column of WITH, RETURN or YIELD.
struct Item {
  const Term* term = nullptr;
  /// The alias, the variable or the source text.
  std::string name;
  bool has_alias = false;
};

struct SortItem {
  const Term* term = nullptr;
  bool descending = false;
};

struct Assignment {
  algebra::Update::Item::Kind kind = algebra::Update::Item::Kind::set_property;
  /// A property, a subscript, a variable or a label test, according to `kind`.
  const Term* target = nullptr;
  const Term* value = nullptr;
};

struct Clause {
  enum class Kind : std::uint8_t {
    match,      ///< `paths`, `where`
    unwind,     ///< `terms[0]` AS `name`
    with,       ///< `items`, `order`, `skip`, `limit`, `where`
    returning,  ///< the same without `where`
    procedure,  ///< `name`(`terms`) YIELD `items`, `where`
    subquery,   ///< CALL (`terms`) { `body` }
    // The rest write.
    create,    ///< `paths`
    merge,     ///< `paths[0]`, `on_create`, and ON MATCH as `assignments`
    update,    ///< SET or REMOVE: `assignments`
    deletion,  ///< `terms`
    for_each,  ///< `name` IN `terms[0]` | `body`
  };
  Kind kind = Kind::match;
  /// Of the first keyword, or of a procedure's name.
  SourceSpan span;
  std::string name;
  Terms terms;
  std::vector<PathSyntax> paths;
  std::vector<Item> items;
  std::vector<SortItem> order;
  std::vector<Assignment> assignments;
  std::vector<Assignment> on_create;
  const Term* where = nullptr;
  const Term* skip = nullptr;
  const Term* limit = nullptr;
  const Query* body = nullptr;
  bool is_optional = false;
  bool is_distinct = false;
  bool is_detaching = false;
  bool has_star = false;
  bool has_parentheses = false;

  bool writes() const { return kind >= Kind::create; }
};

using Clauses = std::vector<Clause>;

struct Query {
  /// The operands of UNION. There is at least one, and none is empty.
  std::vector<Clauses> branches;
  bool is_distinct = false;
};

struct SyntaxTree {
  algebra::Statement::Mode mode = algebra::Statement::Mode::run;
  /// nullptr for CREATE INDEX.
  const Query* root = nullptr;
  SourceSpan span;
  std::deque<Term> terms;
  std::deque<Query> queries;
};

}  // namespace braid::cypher
