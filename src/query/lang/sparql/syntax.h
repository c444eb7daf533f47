// SPDX-License-Identifier: Apache-2.0
// A parsed request, with variables numbered and abbreviations expanded.
// Layer: sparql. Threads: immutable after parsing.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "query/lang/sparql/rdf/term.h"

namespace braid::sparql {

/// A position in Operation::variables, and in a row.
using Variable = std::uint32_t;
using Variables = std::set<Variable>;
inline void add_all(Variables& to, const Variables& from) { to.insert(from.begin(), from.end()); }

struct Node {
  /// kNone is UNDEF in VALUES, and the default graph elsewhere.
  enum class Kind : std::uint8_t { kNone, kVariable, kConstant };
  Kind kind = Kind::kNone;
  std::uint32_t index = 0;

  static Node variable(Variable number) { return {Kind::kVariable, number}; }
  bool is_none() const { return kind == Kind::kNone; }
  bool is_variable() const { return kind == Kind::kVariable; }
  bool is_constant() const { return kind == Kind::kConstant; }
};
/// Subject, predicate, object and graph.
using Quad = std::array<Node, 4>;

struct Path {
  enum class Kind : std::uint8_t {
    kLink,
    kInverse,
    kSequence,
    kAlternative,
    kNegated,
    kZeroOrOne,
    kZeroOrMore,
    kOneOrMore
  };
  Kind kind = Kind::kLink;
  Node link = {};
  /// Those of kNegated are links.
  std::vector<Path> parts = {};
};

struct Function;
struct Pattern;
struct Query;

struct Expression {
  enum class Kind : std::uint8_t { kNode, kCall, kOr, kAnd, kIn, kIf, kCoalesce, kBound, kExists };
  Kind kind = Kind::kNode;
  Node node = {};
  /// Null for an unknown extension function.
  const Function* function = nullptr;
  std::vector<Expression> arguments = {};
  std::shared_ptr<const Pattern> pattern = {};
  std::uint32_t height = 0;
};

struct Pattern {
  enum class Kind : std::uint8_t {
    kGroup,
    kTriple,
    kPath,
    kUnion,
    kOptional,
    kMinus,
    kGraph,
    kService,
    kBind,
    kValues,
    kSelect
  };
  Kind kind = Kind::kGroup;
  /// A triple or the ends of a path. BIND: the target. SERVICE: the endpoint. GRAPH: the name,
  /// then a hidden variable for the active graph.
  Quad nodes = {};
  Path path = {};
  std::vector<Pattern> children = {};
  /// The filters of a group, or the expression of BIND.
  std::vector<Expression> expressions = {};
  std::vector<Variable> columns = {};
  std::vector<std::vector<Node>> rows = {};
  std::shared_ptr<const Query> query = {};
  std::string service_query = {};
  bool is_silent = false;

  /// Bound in every solution, bound in some, and used anywhere. analyse() sets them.
  Variables certain = {};
  Variables possible = {};
  Variables mentioned = {};
};

struct Aggregate {
  enum class Kind : std::uint8_t { kCount, kSum, kAvg, kMin, kMax, kSample, kGroupConcat };
  Kind kind = Kind::kCount;
  bool is_distinct = false;
  /// Absent for `*`.
  std::optional<Expression> argument;
  std::string separator = " ";
  Variable target = 0;
};

struct Assignment {
  Expression expression;
  Variable target = 0;
};

struct OrderKey {
  Expression expression;
  bool is_descending = false;
};

struct Query {
  Pattern where;
  std::vector<Assignment> keys;
  std::vector<Aggregate> aggregates;
  std::vector<Expression> having;
  std::optional<Pattern> values;
  std::vector<Assignment> assignments;
  std::vector<OrderKey> order;
  std::vector<Variable> projection;
  bool is_distinct = false;
  std::uint64_t offset = 0;
  std::uint64_t limit = UINT64_MAX;

  bool is_grouped() const { return !keys.empty() || !aggregates.empty(); }
};

/// A query, or one operation of an update.
struct Operation {
  enum class Kind : std::uint8_t {
    kQuery,
    kModify,
    kLoad,
    kCreate,
    kClear,
    kDrop,
    kAdd,
    kCopy,
    kMove
  };
  enum class Scope : std::uint8_t { kOne, kNamed, kAll };
  Kind kind = Kind::kQuery;
  /// A hidden variable has no name.
  std::vector<std::string> variables;
  std::vector<rdf::Term> constants;
  std::string base;
  Query query;
  std::vector<std::string> default_graphs;
  std::vector<std::string> named_graphs;
  std::vector<Quad> deleted;
  /// Also the template of CONSTRUCT.
  std::vector<Quad> inserted;
  std::vector<Node> described;
  Node with;
  Node source;
  Node target;
  Scope scope = Scope::kOne;
  bool is_silent = false;
};

struct Syntax {
  std::vector<Operation> operations;
};

/// Includes the variables inside EXISTS.
Variables variables_of(const Expression& expression);
/// Sets the variable sets. Requires: the children have theirs.
void analyse(Pattern& pattern);

}  // namespace braid::sparql
