// SPDX-License-Identifier: Apache-2.0
// Bounds the memory of one row before it is parsed. An element of a list or JSON value can take two
// bytes of text, but takes a whole Value in memory.
// Layer: input. Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::load {

/// The memory that one element takes at most while its list grows.
inline constexpr std::uint64_t kElementPeakBytes = 128;

/// Whether the JSON text, which may be incomplete, has more elements and members than `limit`.
bool has_more_elements(std::string_view json, std::uint64_t limit);
/// `resource_limit`, without the place.
Error too_many_elements(std::uint64_t limit);
/// The elements and members in the value, at any depth.
std::size_t count_elements(const Value& value);

}  // namespace braid::load
