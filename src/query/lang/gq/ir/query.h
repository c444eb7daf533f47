// SPDX-License-Identifier: Apache-2.0
// Reads and mutations, typed against one schema.
//
// Invariants
//   N3  What verify() passes can be planned and run without another look at names or types: indexes
//       are in range, types fit, each variable of a pattern is bound by it or by one around it.
// Layer: ir.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/ids.h"
#include "query/lang/gq/ir/expression.h"

namespace braid::ir {

struct Parameter {
  std::string name;
  columnar::PropertyType type;
  friend bool operator==(const Parameter&, const Parameter&) = default;
};

/// A node, edge or path that a pattern binds.
struct Variable {
  enum class Kind : std::uint8_t { node, edge, path };
  /// Without `$`; empty if it has none. Two variables may have one name only in blocks apart.
  std::string name;
  Kind kind = Kind::node;
  /// Of a path, that of its edges.
  TableId table;
  /// Further tables that it ranges over (variables.h).
  std::vector<TableId> other_tables = {};
  friend bool operator==(const Variable&, const Variable&) = default;
};

/// An edge, or a way of several, between two nodes.
///
/// Without `edge`, the *set* of pairs (from, to) whose distance over edges of the type lies in
/// [hops_min, hops_max]. The distance of a node to itself is 1 if it has an edge to itself, else
/// there is none. An undirected step goes along edges both ways.
/// With `edge`, one match for each edge, parallel ones too; an undirected loop once.
struct Step {
  /// Variables of kind node: where the edge begins and ends.
  std::size_t from = 0;
  std::size_t to = 0;
  TableId table;
  /// Over a single table, requires that both ends have one type.
  bool undirected = false;
  /// 1 <= hops_min <= hops_max. A single table allows more than one hop only if its ends have one
  /// type.
  std::uint32_t hops_min = 1;
  std::uint32_t hops_max = 1;
  /// Variable of kind edge that it binds; one hop only.
  std::optional<std::size_t> edge;
  /// Further edge tables. Together with `table`, they are all the tables of some edge types.
  std::vector<TableId> other_tables = {};
  /// Variable of kind path that it binds to a shortest path. `from` and `to` must then differ.
  std::optional<std::size_t> path = {};
  /// The path starts at `to`.
  bool is_path_reversed = false;
  friend bool operator==(const Step&, const Step&) = default;
};

/// A conjunction; in what order it is looked at changes no answer.
struct Pattern {
  /// Variables of kind node that range over all rows of their tables here. Those of a pattern
  /// around this one stand for the node that they have there.
  std::vector<std::size_t> nodes;
  std::vector<Step> steps;
  /// Bool; a match is where each of them is true.
  std::vector<Expression> filters;
  /// No match of these may go with a match of this pattern.
  std::vector<Pattern> absent;
  /// Each in turn: its matches, or if it has none, null for the variables that it binds. Filters
  /// and absent patterns of this one that use such variables count after that.
  std::vector<Pattern> optional;
  friend bool operator==(const Pattern&, const Pattern&) = default;
};

/// How deep whoever walks the pattern calls itself: patterns in it and its expressions, all
/// counted.
std::size_t depth_of(const Pattern& pattern);

enum class AggregateFunction : std::uint8_t {
  count,    ///< I64: what is not null
  sum,      ///< U64 of U64, I64 of other integers, F64 of floats; null of nothing
  average,  ///< F64; null of nothing
  minimum,  ///< as the argument; null of nothing
  maximum,
  collect,  ///< list of what is not null, ascending
};
/// As queries spell it.
std::string_view name_of(AggregateFunction function);
/// The function of that name, if there is one.
std::optional<AggregateFunction> aggregate_named(std::string_view name);

struct Aggregate {
  AggregateFunction function = AggregateFunction::count;
  bool distinct = false;
  Expression argument;
  ExpressionType type;
  friend bool operator==(const Aggregate&, const Aggregate&) = default;
};

struct Column {
  std::string name;
  Expression value;
  friend bool operator==(const Column&, const Column&) = default;
};

/// Nulls first, NaN after every number; descending all of it turned round. Rows that are equal in
/// every order are told apart by the ids of their variables, ascending, or of groups by their keys.
struct Order {
  Expression value;
  bool descending = false;
  friend bool operator==(const Order&, const Order&) = default;
};

struct ReadQuery {
  std::string name;
  std::vector<Parameter> parameters;
  /// Of all patterns.
  std::vector<Variable> variables;
  Pattern match;
  /// Matches become groups of equal keys (null equals null, NaN equals NaN); without keys there is
  /// one group, also of nothing. Columns and order use keys and aggregates only, then.
  bool grouped = false;
  std::vector<Expression> keys;
  std::vector<Aggregate> aggregates;
  std::vector<Column> columns;
  /// One of each equal rows; `order` uses columns only, then.
  bool distinct = false;
  std::vector<Order> order;
  /// Literals or parameters, integers; null counts as absent.
  std::optional<Expression> offset;
  std::optional<Expression> limit;
  friend bool operator==(const ReadQuery&, const ReadQuery&) = default;
};

struct Assignment {
  std::size_t property = 0;
  Expression value;
  friend bool operator==(const Assignment&, const Assignment&) = default;
};

/// One statement of a mutation. Its expressions know one variable, 0: the row that it changes; an
/// insert knows none.
struct Statement {
  enum class Kind : std::uint8_t { insert, update, remove };
  Kind kind = Kind::insert;
  Variable row;
  std::vector<Assignment> assignments;
  /// Of an insert, if given: String.
  std::optional<Expression> id;
  /// Of an edge's insert: String.
  std::optional<Expression> from;
  std::optional<Expression> to;
  /// Which rows; none: all of them, which wants the caller's confirmation.
  std::optional<Expression> where;
  friend bool operator==(const Statement&, const Statement&) = default;
};

/// Either only inserts and updates or only removals (D2).
struct Mutation {
  std::string name;
  std::vector<Parameter> parameters;
  std::vector<Statement> statements;
  friend bool operator==(const Mutation&, const Mutation&) = default;
};

}  // namespace braid::ir
