// SPDX-License-Identifier: Apache-2.0
// Gives a value the type that it has lost in JSON or in a data frame, from a stored value: the text
// "2026-02-05" over a date is a date, and 3 over 3.0 is a float (docs/user/data/round-trips.md).
// Layer: value. Threads: pure functions.
#pragma once

#include <cstdint>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

/// How a value has arrived.
enum class Notation : std::uint8_t {
  kJson,   ///< plain JSON, in which a client may also have rounded the integers
  kFrame,  ///< a data frame, which has JSON text for what its columns cannot hold
  kLoad,   ///< a row of a load
};

struct Restoring {
  Notation notation = Notation::kJson;
  /// Whether the model is the value that is replaced. If not, only its type counts.
  bool is_replaced = true;
  /// Whether an object of extended JSON stands for its value, unless the model is an object.
  bool reads_markers = false;
};

/// `given` in the type of `model` if it spells a value of that type, and otherwise as it is. Lists
/// and objects are taken member by member. `type_error` if `given` is almost such a value: a date
/// that does not exist, or the rounded digits of the integer that it replaces.
Result<Value> restore_type(const Value& given, const Value& model, Restoring how);

/// Whether two values have the same type, where all lists have one, as do all objects.
bool is_same_type(const Value& left, const Value& right);

}  // namespace braid::columnar
