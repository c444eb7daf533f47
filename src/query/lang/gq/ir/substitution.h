// SPDX-License-Identifier: Apache-2.0
// Puts results in the place of the expressions that they hold: a group's key for what was grouped
// by, a column for what it shows.
// Layer: ir.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <optional>
#include <unordered_map>
#include <vector>

#include "query/lang/gq/ir/expression.h"

namespace braid::ir {

class Substitution {
 public:
  /// `result` is group_key, aggregate or output. What it stands for may not use `free` leaves:
  /// those that still depend on a match, or on a group.
  Substitution(Operator result, std::vector<Operator> free);

  /// The number of an equal expression that was added, if there is one.
  std::optional<std::size_t> find(const Expression& value) const;
  /// Adds one more; numbers count from 0. The first of equal ones is found.
  void add(Expression value);
  const std::vector<Expression>& values() const { return values_; }

  /// Replaces the largest parts that were added and have free leaves; what is constant stays.
  /// Returns the place of a free leaf that remains.
  std::optional<SourceSpan> apply(Expression& expression) const;

 private:
  struct Trait {
    std::size_t hash = 0;
    bool has_free = false;
  };
  using Traits = std::unordered_map<const Expression*, Trait>;

  bool is_free(const Expression& expression) const;
  /// Of the expression, leaving those of its operands in `traits` if that is given.
  Trait trait_of(const Expression& expression, Traits* traits) const;
  std::optional<std::size_t> find(const Expression& value, std::size_t hash) const;
  std::optional<SourceSpan> apply(Expression& expression, const Traits& traits) const;

  Operator result_;
  std::vector<Operator> free_;
  std::vector<Expression> values_;
  std::unordered_multimap<std::size_t, std::size_t> by_hash_;
};

}  // namespace braid::ir
