// SPDX-License-Identifier: Apache-2.0
// A graph as plain maps: what loads, mutations and traversals ought to do, written down from
// docs/languages. It shares no code with the engine, is slow, and short enough to be checked by
// reading.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "braid/error.h"
#include "braid/graph.h"

namespace braid::model {

enum class Kind : std::uint8_t { i64, u32, boolean, text, word };
/// Of every property of the kind `word`.
inline const std::vector<std::string> kWords = {"west", "north", "east"};

/// Null, or what a property of the kind holds.
using Cell = std::variant<std::monostate, std::int64_t, bool, std::string>;
inline bool is_null(const Cell& cell) { return std::holds_alternative<std::monostate>(cell); }

struct Property {
  std::string name;
  Kind kind = Kind::i64;
  bool is_nullable = false;
  /// Both ends included.
  std::optional<std::pair<std::int64_t, std::int64_t>> range;
};

/// Of keys and unique tuples: properties by index, and the ends of an edge.
using Members = std::vector<std::size_t>;
inline constexpr std::size_t kFrom = std::numeric_limits<std::size_t>::max() - 1;
inline constexpr std::size_t kTo = std::numeric_limits<std::size_t>::max();

struct Type {
  std::string name;
  std::vector<Property> properties;
  /// The ends first, then properties as declared; empty: rows have ids of their own.
  Members key;
  std::vector<Members> uniques;
  bool is_edge = false;
  /// Of an edge type: the types that it joins, by index, and how many may leave a node.
  std::size_t from = 0;
  std::size_t to = 0;
  std::uint64_t edges_min = 0;
  std::optional<std::uint64_t> edges_max;
};

/// Node types come first.
using Schema = std::vector<Type>;

struct Row {
  std::string from;
  std::string to;
  std::vector<Cell> cells;
  friend bool operator==(const Row&, const Row&) = default;
};
/// By id.
using Table = std::map<std::string, Row>;
/// By the index of the type.
using Graph = std::vector<Table>;

/// What a client says about one row, in a load or an insert.
struct NewRow {
  std::size_t type = 0;
  std::optional<std::string> id;
  std::string from;
  std::string to;
  /// The properties that are given.
  std::map<std::size_t, Cell> cells;
};

/// `constant`, `property` or `property + constant`.
struct Expression {
  std::optional<std::size_t> property;
  Cell constant;
};

struct Condition {
  enum class Operator : std::uint8_t {
    equal,
    differs,
    less,
    at_least,
    is_null,
    has_id,
    leaves,   ///< the edge's `from` is the constant
    reaches,  ///< its `to` is
    both,
    either,
    negated,
  };
  Operator op = Operator::equal;
  std::size_t property = 0;
  Cell constant;
  std::vector<Condition> parts;
};

struct Statement {
  enum class Kind : std::uint8_t { insert, update, remove };
  Kind kind = Kind::insert;
  /// Of an insert; of the others, its type only.
  NewRow row;
  std::map<std::size_t, Expression> assigned;
  std::optional<Condition> where;
};

/// An error, as far as its place among others can be told.
struct Refusal {
  ErrorCode code = ErrorCode::internal;
  /// Of `constraint_violation`.
  std::string constraint;
  friend auto operator<=>(const Refusal&, const Refusal&) = default;
};

/// What becomes of a change: a graph, or one of these refusals.
struct Outcome {
  Graph after;
  std::set<Refusal> refusals;
};

/// Ids that the engine draws begin with this in an outcome, until somebody looks them up.
inline constexpr char kDrawn = '?';

/// `all`: as in MutateOptions.
Outcome mutate(const Schema& schema, const Graph& before, const std::vector<Statement>& statements,
               bool all);
Outcome load(const Schema& schema, const Graph& before, const std::vector<NewRow>& rows,
             LoadMode mode);

/// How many rows of each type came, changed and went.
struct Counts {
  std::uint64_t inserted = 0;
  std::uint64_t updated = 0;
  std::uint64_t deleted = 0;
  friend bool operator==(const Counts&, const Counts&) = default;
};
std::vector<Counts> difference(const Graph& before, const Graph& after);

/// The row's id by its type's key; nullopt if it has none, or a member is null.
std::optional<std::string> key_of(const Type& type, const Row& row);

using Pairs = std::set<std::pair<std::string, std::string>>;
/// Whom each node reaches over edges of the type, on a shortest way of at most so many of them.
Pairs reached(const Graph& graph, std::size_t edge_type, std::size_t hops_max, bool both_ways);

// As text.
std::string quoted(const std::string& text);
std::string text_of(const Cell& cell);
std::string schema_text(const Schema& schema);
std::string rows_text(const Schema& schema, const std::vector<NewRow>& rows);
std::string mutation_text(const Schema& schema, const std::vector<Statement>& statements);
/// As an export writes it.
std::string export_text(const Schema& schema, const Graph& graph);

}  // namespace braid::model
