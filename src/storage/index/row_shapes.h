// SPDX-License-Identifier: Apache-2.0
// Reads the shape of each row of a schemaless table (shape_file.h).
// Layer: index. Threads: values.
#pragma once

#include "storage/index/index_store.h"
#include "storage/table/row_numbers.h"

namespace braid::index {

struct RowShapes {
  /// `rows` are of a schemaless table of `image`.
  static Result<RowShapes> of(const table::Image& image, const table::FragmentRows& rows,
                              IndexStore& store, const table::MayGoOn& may_go_on);

  /// The shape of each row, live or not. No two fragments share a shape.
  env::LargeVector<std::uint32_t> of_rows;
  std::uint32_t count = 0;
};

}  // namespace braid::index
