// SPDX-License-Identifier: Apache-2.0
// The operators, functions and aggregates of Cypher that do not read the graph.
// Layer: datum. Threads: immutable.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "query/datum/function.h"

namespace braid::functions {

/// A set of types: bit `n` stands for the datum::Type with that number.
using TypeSet = std::uint32_t;
inline constexpr TypeSet kAnyType = ~TypeSet{0};
template <class... Types>
constexpr TypeSet type_set(Types... types) {
  return (TypeSet{0} | ... | (TypeSet{1} << static_cast<unsigned>(types)));
}

struct Definition {
  /// Exactly one of these is set.
  std::shared_ptr<const datum::Function> scalar;
  std::shared_ptr<const datum::AggregateFunction> aggregate;
  /// What each argument may be, besides null. Those after the first `required` are optional.
  std::vector<TypeSet> arguments;
  std::size_t required = 0;
  TypeSet result = kAnyType;
};

/// By lower-case name, such as "tointeger" or "duration.between"; nullptr if there is none.
/// Operators have the names + - * / % ^ =~ "unary -" "unary +" "xor" "ends with" "contains", and
/// "[..]" (list, from, to), "[from..]" and "[..to]". `count` and `coalesce` belong to the algebra.
const Definition* find(std::string_view name);
/// The names of the functions, for suggestions.
std::vector<std::string_view> names();

}  // namespace braid::functions
