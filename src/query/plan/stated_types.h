// SPDX-License-Identifier: Apache-2.0
// Finds the values whose types a statement states with a conversion such as toString(). A loaded
// column does not convert those (loaded_columns.h).
// Layer: plan. Threads: one for a finder.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

/// The flags apply to the value and to all its parts, except for those that are listed.
struct StatedType {
  using Pointer = std::shared_ptr<const StatedType>;

  bool is_text = false;
  bool is_number = false;
  /// Of a map literal, and of a list literal. An entry may be null.
  std::map<std::string, Pointer, std::less<>> members = {};
  std::vector<Pointer> elements = {};

  /// Whether the value, or an element of it, has a type that the flags name.
  bool covers(const datum::Datum& value) const;
};

/// These two describe a part of a value.
ValueOrigin member_of(const ValueOrigin& map, std::string_view name);
ValueOrigin element_of(const ValueOrigin& list, std::size_t position);

class StatedTypeFinder {
 public:
  /// Sets ValueOrigin::stated in each operator that writes.
  void visit(Relation& relation);
  /// Null if no part of the value is stated. Requires: visit() has seen the slots that it uses.
  StatedType::Pointer of(const Expression& value);

 private:
  void define_slots(const Operator& op);
  StatedType::Pointer of_any(const std::vector<Expression>& operands, std::size_t first,
                             std::size_t step);
  StatedType::Pointer of_call(const Expression& call);
  StatedType::Pointer of_literal(const Expression& collection);

  std::map<Slot, StatedType::Pointer> slots_;
};

}  // namespace braid::algebra
