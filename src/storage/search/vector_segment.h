// SPDX-License-Identifier: Apache-2.0
// The vectors of one fragment that are not null, as F32 (docs/formats/search.md).
// Layer: search. Threads: any.
#pragma once

#include <cstdint>

#include "base/env/cache_memory.h"
#include "storage/search/field.h"
#include "storage/search/segment_bytes.h"

namespace braid::search {

struct VectorSegment {
  using Pointer = std::shared_ptr<const VectorSegment>;

  /// Copies only the vectors that the fragment does not hold as F32.
  static Result<VectorSegment> of(Blocks blocks, const Field& field, const MayGoOn& may_go_on);
  /// Reads what write() wrote, in place. Errors: `corrupt`.
  static Result<VectorSegment> open(SegmentBytes body);
  /// Appends the body of its file.
  void write(env::LargeVector<char>& out) const;

  /// Null if the row of the fragment has no vector.
  const float* find(std::uint32_t row) const;

  std::size_t dimensions = 0;
  env::LargeVector<const float*> values = {};
  /// Their rows in the fragment, ascending.
  env::LargeVector<std::uint32_t> rows = {};
  std::vector<std::shared_ptr<const void>> owners = {};
};

}  // namespace braid::search
