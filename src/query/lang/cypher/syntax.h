// SPDX-License-Identifier: Apache-2.0
// The syntax tree of a statement. A SyntaxTree owns all terms and queries, which refer to each
// other by pointer. An optional part is nullptr or empty if it was not written.
// Layer: cypher. Threads: immutable once parsed.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "query/datum/functions/value_type.h"
#include "query/lang/cypher/writing_procedures.h"
#include "query/plan/relation.h"

namespace braid::cypher {

using functions::ValueType;

struct Query;
struct SchemaCommand;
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
    type_test,   ///< `type`, with its text as `name`
    comparison,  ///< a chain, with `names` between the operands
    in_list,
    starts_with,
    searched_case,  ///< condition, value, ..., otherwise
    simple_case,    ///< subject, condition, value, ..., otherwise
    case_subject,   ///< the subject, in those conditions

    /// A subject and a label expression, which combines the next three kinds with all_of, any_of
    /// and negation.
    label_test,
    label,  ///< `name`
    any_label,
    dynamic_label,  ///< the operand names labels; `name` is all or any

    // These declare the variables `names`.
    comprehension,  ///< list, condition, value
    quantifier,     ///< list, condition; `name` is all, any, none or single
    /// List, initial value, next value, and for allReduce a condition. Declares the element and the
    /// accumulator.
    reduce,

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
  const ValueType* type = nullptr;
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
/// Whether it is `size(pattern)`, which counts the matches.
bool is_pattern_size(const Term& term);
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

struct PathSyntax;

struct EdgeSyntax : ElementSyntax {
  algebra::Direction direction = algebra::Direction::both;
  algebra::Traversal traversal = algebra::Traversal::edge;
  std::uint32_t hops_min = 1;
  std::uint32_t hops_max = 1;
  /// If set, this stands for a quantified path pattern, and the hops count its repetitions.
  std::shared_ptr<const PathSyntax> group = {};
};

struct PathSyntax {
  /// A named path in parentheses.
  struct Part {
    std::string variable;
    std::size_t first_node = 0;
    std::size_t edges = 0;
    SourceSpan span;
  };
  std::string variable;
  /// One more than there are edges.
  std::vector<ElementSyntax> nodes;
  std::vector<EdgeSyntax> edges;
  SourceSpan span;
  std::vector<Part> parts = {};
  /// The WHERE of each pair of parentheses that has no quantifier.
  Terms conditions = {};
  /// Whether a selector or a path mode is written.
  bool has_prefix = false;
  /// With `count`, as in algebra::PathPattern. ANY selects shortest paths too.
  algebra::Traversal selector = algebra::Traversal::trails;
  const Term* count = nullptr;
  algebra::PathMode mode = algebra::PathMode::walk;

  bool is_selective() const { return selector != algebra::Traversal::trails; }
};

/// A variable in a USING clause.
struct Hint {
  const Term* variable = nullptr;
  bool is_start = false;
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

/// SEARCH `variable` IN (... INDEX `index` FOR `query` ...) SCORE AS `score`
struct SearchSyntax {
  std::string variable;
  std::string score;
  bool is_vector = false;
  const Term* index = nullptr;
  const Term* query = nullptr;
  /// A map with the analyzer, if one is named.
  const Term* options = nullptr;
  const Term* where = nullptr;
  const Term* skip = nullptr;
  const Term* limit = nullptr;
  SourceSpan span;
};

struct Clause {
  enum class Kind : std::uint8_t {
    match,      ///< `paths`, `where`
    unwind,     ///< `terms[0]` AS `name`
    with,       ///< `items`, GROUP BY `terms`, `order`, `skip`, `limit`, `where`
    returning,  ///< the same without `where`
    procedure,  ///< `name`(`terms`) YIELD `items`, `where`
    subquery,   ///< CALL (`terms`) { `body` }
    let,        ///< LET, FILTER, ORDER BY, SKIP or LIMIT, in the form of `WITH *`
    /// The rows of `name` that pass all `terms`; with `has_parentheses`, these are its arguments.
    /// YIELD is in the form of WITH.
    show,
    load_csv,  ///< `terms`: the URL, whether it has a header, and the delimiter; AS `name`
    finish,
    // These two are the only clause of their branch.
    block,        ///< one of `parts` in braces, or several joined by NEXT
    conditional,  ///< WHEN `terms` THEN `parts`; ELSE is one more part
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
  std::vector<Hint> hints;
  std::vector<Item> items;
  std::vector<SortItem> order;
  std::vector<Assignment> assignments;
  std::vector<Assignment> on_create;
  const Term* where = nullptr;
  const Term* skip = nullptr;
  const Term* limit = nullptr;
  const Query* body = nullptr;
  const SearchSyntax* search = nullptr;
  std::vector<const Query*> parts;
  /// Of IN TRANSACTIONS: the arguments of algebra::External::batches_begin, and REPORT STATUS AS.
  Terms batching;
  std::string status;
  bool is_optional = false;
  bool is_distinct = false;
  bool is_detaching = false;
  bool repeats_elements = false;
  bool has_star = false;
  bool has_group_by = false;
  bool has_parentheses = false;

  bool writes() const {
    return kind >= Kind::create ||
           (kind == Kind::procedure && (is_writing_procedure(name) || is_command_procedure(name)));
  }
};

using Clauses = std::vector<Clause>;

struct Query {
  /// The operands of UNION. There is at least one, and none is empty.
  std::vector<Clauses> branches;
  bool is_distinct = false;
};

/// Whether it ends with RETURN or SHOW.
bool returns_rows(const Query& query);

struct SyntaxTree {
  algebra::Statement::Mode mode = algebra::Statement::Mode::run;
  /// CYPHER id=integer.
  bool has_integer_ids = false;
  /// Exactly one of these two is set.
  const Query* root = nullptr;
  std::shared_ptr<const SchemaCommand> command;
  SourceSpan span;
  /// The name after USE.
  const Term* used_database = nullptr;
  std::deque<Term> terms;
  std::deque<Query> queries;
  std::list<SearchSyntax> searches;
  std::deque<ValueType> types;
};

}  // namespace braid::cypher
