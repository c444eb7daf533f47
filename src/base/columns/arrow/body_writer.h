// SPDX-License-Identifier: Apache-2.0
// Arrays as the nodes and buffers of a message's body. Internal to columnar/arrow.
// Layer: columnar.
// Threads: values.
#pragma once

#include <cstdint>
#include <vector>

#include "base/columns/arrow/array.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

/// The part of the bytes or elements that the offsets refer to.
Result<ListRange> extent_of(std::span<const std::int32_t> offsets, std::size_t available);

/// What a message says of its arrays, parents before children, and the buffers that it refers to.
struct FlatArrays {
  struct Node {
    std::uint64_t length = 0;
    std::uint64_t null_count = 0;
  };
  std::vector<Node> nodes;
  std::vector<Buffer> buffers;
};

/// Adds an array and what is below it. Slices become arrays of their own that begin at 0: of the
/// buffers only the part that is needed, without copying where it can be cut out. `corrupt` if
/// offsets do not rise. Requires: no dictionary.
Status flatten(const Array& array, FlatArrays& out);

}  // namespace braid::columnar::arrow
