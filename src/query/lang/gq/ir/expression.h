// SPDX-License-Identifier: Apache-2.0
// A typed expression: a tree of operators over the variables, parameters and literals of a query.
//
// Invariants
//   N1  Only typing.h makes expressions with operands: each operator has operands that fit it and
//       the type that follows from them.
//   N2  A tree is at most kDepthMax deep, so whoever walks it may call itself.
// Null logic: an operator with a null operand gives null, but for `and`, `or` (three-valued logic),
// `is_null`, `coalesce`, `list` and `exists`.
// Layer: ir.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/value/type.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::ir {

struct Aggregate;
struct Pattern;

inline constexpr std::size_t kDepthMax = 512;
/// `resource_limit` for what is deeper (N2).
Status check_depth(std::size_t depth);

// X(name, spelling): leaves, then what has operands. The spelling is that of the printed form.
#define BRAID_IR_LEAVES(X)                                                       \
  X(literal, "literal")     /* a value */                                        \
  X(parameter, "parameter") /* ReadQuery::parameters[index] */                   \
  X(variable, "variable")   /* the node or edge itself: variables[index] */      \
  X(property, "property")   /* variables[index], properties[property] */         \
  X(row_id, "id")           /* of variables[index] */                            \
  X(source_id, "source")    /* id of an edge's source */                         \
  X(target_id, "target")    /* id of an edge's destination */                    \
  X(type_name, "type")      /* of variables[index] */                            \
  X(now, "now")             /* the time of the request, the same in all of it */ \
  X(group_key, "key")       /* ReadQuery::keys[index] */                         \
  X(aggregate, "aggregate") /* ReadQuery::aggregates[index] */                   \
  X(output, "column")       /* ReadQuery::columns[index], only in `order` */     \
  X(block, "block")         /* `aggregate` of the matches of `pattern` */        \
  X(exists, "exists")       /* whether `pattern` matches */

#define BRAID_IR_OPERATORS(X)                                                      \
  X(all_of, "and") /* one or more */                                               \
  X(any_of, "or")  /* one or more */                                               \
  X(negation, "not")                                                               \
  X(is_null, "is-null")                                                            \
  X(equal, "=")                                                                    \
  X(not_equal, "!=")                                                               \
  X(less, "<")                                                                     \
  X(less_equal, "<=")                                                              \
  X(greater, ">")                                                                  \
  X(greater_equal, ">=")                                                           \
  X(contains_text, "contains-text") /* text, part of it */                         \
  X(starts_with, "starts-with")                                                    \
  X(contains_element, "contains-element") /* list, element */                      \
  X(add, "+")                                                                      \
  X(subtract, "-")                                                                 \
  X(multiply, "*")                                                                 \
  X(divide, "/") /* of integers toward zero; by 0 an error */                      \
  X(modulo, "%") /* has the sign of the dividend; by 0 an error */                 \
  X(minus, "minus")                                                                \
  X(to_f32, "to-f32") /* the nearest F32, if any; of a list, of each element */    \
  X(lower, "lower")                                                                \
  X(upper, "upper")                                                                \
  X(length, "length")       /* of text in code points, of a list in elements */    \
  X(substring, "substring") /* text, start from 0, perhaps a count: code points */ \
  X(year, "year")                                                                  \
  X(month, "month")                                                                \
  X(day, "day")                                                                    \
  X(absolute, "abs")                                                               \
  X(round, "round") /* halves away from zero */                                    \
  X(floor, "floor")                                                                \
  X(ceil, "ceil")                                                                  \
  X(coalesce, "coalesce")     /* the first that is not null */                     \
  X(to_date, "date")          /* of text or a DateTime */                          \
  X(to_date_time, "datetime") /* of text or a Date */                              \
  X(add_months, "add-months") /* a Date or DateTime, an integer */                 \
  X(add_days, "add-days")                                                          \
  X(add_ms, "add-ms")         /* of a DateTime only */                             \
  X(difference, "difference") /* of Dates in days, of DateTimes in milliseconds */ \
  X(text_match, "search")     /* a property, text, perhaps a mode and edits */     \
  X(text_score, "bm25")       /* the same */                                       \
  X(nearest, "nearest")       /* a property, a vector or text, perhaps a metric */ \
  X(rrf, "rrf")               /* two rankings, perhaps k */                        \
  X(list, "list")

enum class Operator : std::uint8_t {
#define BRAID_IR_ENUM(name, spelling) name,
  BRAID_IR_LEAVES(BRAID_IR_ENUM) BRAID_IR_OPERATORS(BRAID_IR_ENUM)
#undef BRAID_IR_ENUM
};
/// As the printed form spells it.
std::string_view spelling_of(Operator op);

/// What an expression gives. Any expression may also give null.
struct ExpressionType {
  enum class Kind : std::uint8_t {
    null,   ///< the literal null, or a list without elements to tell its kind
    value,  ///< a value of `value`
    node,
    edge,
    path,
  };
  Kind kind = Kind::null;
  /// Never nullable. Of a list literal its elements' kind.
  columnar::PropertyType value;
  friend bool operator==(const ExpressionType&, const ExpressionType&) = default;
};

struct Expression {
  Operator op = Operator::literal;
  ExpressionType type;
  std::vector<Expression> operands;
  /// Of a literal.
  Value literal;
  /// Of a parameter, variable, group key, aggregate or output: which one.
  std::size_t index = 0;
  /// Of a property: its number (variables.h).
  std::size_t property = 0;
  /// Of `exists` and `block`; never changed once made.
  std::shared_ptr<const Pattern> pattern;
  std::shared_ptr<const Aggregate> aggregate;
  /// 1 for a leaf, more for `exists` around expressions.
  std::size_t depth = 1;
  /// Where it stands in the text that it came from, for errors while it runs. Means nothing else.
  SourceSpan span;

  /// Same meaning: spans do not count, NaN equals NaN.
  friend bool operator==(const Expression& a, const Expression& b);
};

}  // namespace braid::ir
