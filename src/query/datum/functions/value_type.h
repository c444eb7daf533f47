// SPDX-License-Identifier: Apache-2.0
// The types of Cypher's type predicates, type constraints and valueType().
// Layer: datum. Threads: values.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/datum/functions/library.h"

namespace braid::functions {

/// A union of types in normal form. The default is NOTHING.
struct ValueType {
  static constexpr TypeSet kNull = type_set(datum::Type::null);

  /// Only ANY has the bit of Type::list. INTEGER also has that of Type::natural.
  TypeSet types = 0;
  /// The element type of each `LIST<>`, in Cypher's order of types. None includes another.
  std::vector<ValueType> lists = {};

  bool is_nullable() const { return (types & kNull) != 0; }
  bool is_any() const { return (types | kNull) == kAnyType; }
  /// Whether each value of `other` has this type.
  bool includes(const ValueType& other) const;
  /// Widens this type to the union of both.
  void add(ValueType other);
};

/// As in "INTEGER | LIST<STRING NOT NULL>".
std::string to_text(const ValueType& type);

/// The function of one argument behind `IS :: type`. Its result is never null.
std::shared_ptr<const datum::Function> type_predicate(ValueType type);

}  // namespace braid::functions
