// SPDX-License-Identifier: Apache-2.0
// Encodes values as bytes that sort as ORDER BY sorts the values (docs/formats/indexes.md).
//
// Equal numbers have the same key whatever their types, so widening a property changes no key. No
// key is a prefix of another, so keys can be concatenated. The first byte identifies the type.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "braid/value.h"

namespace braid::table {

/// The first bytes of the keys of datetimes with and without a zone. In both, the instant follows.
inline constexpr char kDateTimeKeyTypes[] = {0x30, 0x31};

/// Only the first `size_max` bytes of `out` are valid afterwards; the rest may be incomplete.
void append_sort_key(std::string& out, const Value& value,
                     std::size_t size_max = std::string::npos);
void append_integer_key(std::string& out, std::int64_t number);
/// The key of a string.
void append_text_key(std::string& out, std::string_view text);
/// What the keys of all strings that start with `prefix` have in common.
void append_prefix_key(std::string& out, std::string_view prefix);

}  // namespace braid::table
