// SPDX-License-Identifier: Apache-2.0
// Numbers of one kind as numbers of another.
// Layer: columnar.
// Threads: pure functions.
#pragma once

#include <optional>

#include "base/value/type.h"
#include "braid/value.h"

namespace braid::columnar {

/// `value` as `kind`, if that kind holds that very number; F32 holds the nearest one to a double,
/// and integers hold no float beyond 2^53, where it may stand for any of several. Nothing for what
/// is no number. Requires: a numeric kind.
std::optional<Value> number_as(const Value& value, ScalarKind kind);

/// The F32 nearest to a number of any kind. Returns nothing for a value that is not a number, and
/// for a finite number that would round to infinity.
std::optional<float> nearest_f32(const Value& value);

/// What a property of this type takes from a value that a query computed: integers as they are or
/// not at all, for floats the nearest; of lists each element, a Vector also from a list of numbers.
/// For Json, the canonical document.
/// Other values as they are; whether they fit is check_value()'s business.
std::optional<Value> stored_as(const Value& value, const PropertyType& type);

}  // namespace braid::columnar
