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

/// Whether `to` is readable or wider: an integer as I64, U64 or F64, a Date as DateTime, any of
/// these or a float or Bool as String, lists of them alike, and what JSON can express as Json. A
/// single value may still not fit, as -1 in U64.
bool is_widening(const PropertyType& from, const PropertyType& to);

/// The value, or each member of the list, in the representation of `kind` if that is a number of
/// another width or a widening, and holds it exactly. Any other value is returned unchanged, so the
/// caller must still check it against its type.
Value convert_exactly(Value value, ScalarKind kind);

/// convert_exactly(), which also undoes a widening: "7" becomes the I64 7, but "007" is unchanged.
Value convert_between(Value value, const PropertyType& from, const PropertyType& to);

}  // namespace braid::columnar
