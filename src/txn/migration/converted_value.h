// SPDX-License-Identifier: Apache-2.0
// What a typed property holds for a value of a schemaless graph.
// Threads: pure functions.
#pragma once

#include <optional>

#include "base/value/type.h"
#include "braid/value.h"

namespace braid::merge {

struct ConvertedValue {
  Value value;
  /// Whether Cypher reads it as the same value of the same type.
  bool is_exact = true;
};

/// Nothing if the type cannot hold the value, which is a canonical document other than null.
std::optional<ConvertedValue> convert_value(const Value& value, const columnar::PropertyType& type);

}  // namespace braid::merge
