// SPDX-License-Identifier: Apache-2.0
// The syntax tree of a `.gq` text: what was written, with places, before any name is looked up.
// It owns its strings.
//
// Invariants
//   Q4  No expression or block lies deeper than ir::kDepthMax; whoever walks a tree may call
//   itself.
// Layer: gq.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/value/type.h"
#include "braid/error.h"
#include "braid/value.h"

namespace braid::gq::syntax {

/// An identifier, or a variable without its `$`.
struct Name {
  std::string text;
  SourceSpan span;
};

struct Clause;

struct Expression {
  enum class Kind : std::uint8_t {
    literal,    ///< `value`
    list,       ///< of `operands`
    variable,   ///< `$name`
    property,   ///< `$name.member`
    attribute,  ///< `$name.@member`
    word,       ///< `name`: an alias, or a property of the row that a mutation changes
    call,       ///< `name(operands)`, perhaps with `distinct`
    block,      ///< `name { clauses }`, perhaps with an operand
    all_of,     ///< two operands or more, as `any_of`
    any_of,
    negation,
    is_null,
    is_not_null,
    equal,  // from here on two operands, but for `minus`
    not_equal,
    less,
    less_equal,
    greater,
    greater_equal,
    contains,
    starts_with,
    in,
    add,
    subtract,
    multiply,
    divide,
    modulo,
    minus,
  };
  Kind kind = Kind::literal;
  bool distinct = false;
  /// 1 for a leaf.
  std::size_t depth = 1;
  /// Of all of it, without brackets around it.
  SourceSpan span;
  Value value;
  Name name;
  Name member;
  std::vector<Expression> operands;
  std::vector<Clause> clauses;
};

/// `property: value` in a binding or a statement.
struct Pair {
  Name name;
  Expression value;
};

/// `$variable: Type { pairs }`.
struct Binding {
  Name variable;
  Name type;
  std::vector<Pair> pairs;
};

/// `{min,max}`; without a maximum the type check refuses it.
struct Hops {
  std::uint64_t min = 1;
  std::optional<std::uint64_t> max;
  SourceSpan span;
};

/// `$from edge $to`, with or without `$variable:` before the edge, or `<edge>`.
struct Traversal {
  Name from;
  std::optional<Name> variable;
  /// Alternatives; empty for `*`.
  std::vector<Name> edges;
  bool undirected = false;
  /// `shortest $variable: $from edge $to`.
  bool is_shortest = false;
  std::optional<Hops> hops;
  Name to;
};

/// `not { … }` or `optional { … }`.
struct Block {
  bool optional = false;
  std::vector<Clause> clauses;
  /// Of its first word.
  SourceSpan span;
};

/// An Expression is a filter.
struct Clause {
  std::variant<Binding, Traversal, Block, Expression> content;
};

struct Projection {
  Expression value;
  /// The alias, or what the column is called without one.
  Name name;
};

struct Order {
  Expression value;
  bool descending = false;
  /// Whether `asc` is written.
  bool ascending = false;
};

struct Read {
  enum class Mode : std::uint8_t { run, explain, profile };
  Mode mode = Mode::run;
  std::vector<Clause> match;
  bool distinct = false;
  std::vector<Projection> results;
  std::vector<Order> order;
  /// A literal or a variable.
  std::optional<Expression> offset;
  std::optional<Expression> limit;
};

struct Statement {
  enum class Kind : std::uint8_t { insert, update, remove };
  Kind kind = Kind::insert;
  /// Of its first word.
  SourceSpan span;
  Name type;
  std::vector<Pair> pairs;
  std::optional<Expression> where;
};

struct Parameter {
  Name name;
  columnar::PropertyType type;
  SourceSpan type_span;
};

struct Query {
  Name name;
  std::vector<Parameter> parameters;
  std::string description;
  std::string instruction;
  /// Statements: one or more.
  std::variant<Read, std::vector<Statement>> body;
};

/// `branch create draft from main` and the like.
struct BranchStatement {
  enum class Kind : std::uint8_t {
    create,
    remove,
    merge,
    plan_merge,
    list,
    diff_into,
    diff_to,
    merge_base
  };
  Kind kind = Kind::list;
  std::string name;
  /// What follows `from`, `into` or `to`.
  std::optional<std::string> other;

  bool writes() const { return kind <= Kind::merge; }
};

/// The queries of a text in its order; their names differ.
struct Document {
  std::vector<Query> queries;
  /// A text with a branch statement has no queries.
  std::optional<BranchStatement> branch;
};

}  // namespace braid::gq::syntax
