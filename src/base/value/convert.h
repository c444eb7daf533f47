// SPDX-License-Identifier: Apache-2.0
// Converts values when the type of a property changes.
// Threads: pure functions.
#pragma once

#include "base/value/type.h"
#include "braid/value.h"

namespace braid::columnar {

/// Whether values that were stored as `from` can be read as `to` without being rewritten: the types
/// store alike, or `to` is a wider number (I32 to I64, U32 to U64 or I64, F32 to F64). Nullability
/// and the members of an enumeration are constraints and are ignored.
bool is_readable_as(const PropertyType& from, const PropertyType& to);

/// The number, or list of numbers, in the representation of `kind` if that holds it exactly. Any
/// other value is returned unchanged, so the caller must still check it against its type.
Value convert_exactly(Value value, ScalarKind kind);

}  // namespace braid::columnar
