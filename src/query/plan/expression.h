// SPDX-License-Identifier: Apache-2.0
// Scalar expressions over the slots of a row. Unless noted, a null operand gives null.
// Layer: plan. Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "query/datum/compare.h"
#include "query/datum/convert.h"
#include "query/datum/function.h"

namespace braid::algebra {

/// A column of a statement. One operator or expression defines it, and it never changes.
using Slot = std::uint32_t;
using Slots = std::vector<Slot>;

struct ComparisonWatch;
struct Operator;
struct UseProbe;
/// A sequence of operators (relation.h).
using Relation = std::vector<Operator>;

/// How the footprint of a write records that an expression reads a row (use_marking.h).
enum class Use : std::uint8_t {
  none,
  read,
  carried,   ///< the value enters arithmetic or a later clause
  returned,  ///< the value serves only the statement's result
};

struct Expression {
  enum class Kind : std::uint8_t {
    literal,    ///< `value`
    parameter,  ///< number `slot` of Statement::parameters
    slot,
    call,  ///< `function` of the operands

    // These evaluate an operand only for the rows that the earlier operands leave undecided.
    all_of,    ///< three-valued AND of any number of operands
    any_of,    ///< three-valued OR
    coalesce,  ///< the first operand that is not null
    choice,    ///< condition, value, condition, value, ..., otherwise
    let,       ///< the second operand, with the first in `slot`

    negation,
    is_null,
    compare,      ///< `comparison` of two operands
    in_list,      ///< element, list; three-valued
    starts_with,  ///< text, prefix; null unless both are strings
    list,
    map,        ///< one operand for each of `names`
    path,       ///< a node, then edges or lists of edges, each of which continues the path
    property,   ///< `names[0]` of a node, edge, map or temporal value
    subscript,  ///< a list and a position, or whatever has properties and a name

    has_labels,  ///< a node has all of `names`, or an edge has that type
    labels,
    type_name,   ///< of an edge; in a typed graph also of a node
    properties,  ///< of a node, edge or map, as a map
    keys,
    row_id,      ///< the id of a node or edge, which is unique within its table
    element_id,  ///< a text that is unique among all nodes, or among all edges
    integer_id,  ///< columnar::integer_id() of that text
    source,      ///< the node where an edge starts
    target,

    // These have a state that lasts for one run of a statement.
    row_number,  ///< an integer that grows with each row
    /// True. Fails if the first operand is a node or edge with the id of an earlier one from
    /// another table, and the other operands are also the same as they were then.
    one_type_per_id,
    /// True. Fails if another node has the integer id of this node, or another edge that of this
    /// edge. If the second operand is true, only the rows of its own table count.
    one_row_per_id,
    /// The operand, or true for a row in which that has a `type_error`.
    tentative,
    /// True until a tentative condition has had an error; from then on, the operand.
    recheck,
    probe,  ///< true; it records the operands, as `probe` says

    // These search the property `names[0]` of the first operand. Null selects a default option.
    text_match,       ///< element, text, mode, edits; false if either text is null
    text_score,       ///< the same operands; BM25, and 0 without a match
    vector_distance,  ///< element, vector or text, metric

    // The first operand is a list. The others see each of its elements in `slot`.
    comprehension,  ///< list, condition, value
    for_all,        ///< list, condition; three-valued, like the next three
    for_any,
    for_none,
    for_single,
    reduce,  ///< list, initial value, next value; the last sees the value so far in `accumulator`

    // These run `relation`, which does not write, for each row.
    exists,
    count,
    collect,  ///< `slot` of each of its rows as a list, nulls included
    scalar,   ///< `slot` of its first row; null if it has none
  };
  Kind kind = Kind::literal;
  std::vector<Expression> operands = {};
  datum::Datum value = {};
  Slot slot = 0;
  Slot accumulator = 0;
  datum::Comparison comparison = datum::Comparison::equal;
  std::vector<std::string> names = {};
  std::shared_ptr<const datum::Function> function = {};
  std::shared_ptr<const Relation> relation = {};
  /// Added to errors that have no position yet, unless its length is 0.
  SourceSpan span = {};
  /// Of an operand of a comparison: the checks of its values (comparison_watch.h), and its side.
  std::shared_ptr<const ComparisonWatch> watch = {};
  std::uint8_t watched_side = 0;
  Use use = Use::none;
  std::shared_ptr<const UseProbe> probe = {};

  /// Whether a `compare` or `in_list` takes a datetime without a zone as UTC: `value` is then true.
  bool assumes_utc() const { return !value.is_null(); }
};

Expression literal(datum::Datum value);
Expression slot_value(Slot slot);
Expression parameter(std::size_t index);
Expression unary(Expression::Kind kind, Expression operand);
Expression binary(Expression::Kind kind, Expression left, Expression right);
Expression property(Expression owner, std::string name);
Expression has_labels(Slot element, std::vector<std::string> labels);
Expression compare(datum::Comparison comparison, Expression left, Expression right);
Expression call(std::shared_ptr<const datum::Function> function, std::vector<Expression> arguments);

}  // namespace braid::algebra
