// SPDX-License-Identifier: Apache-2.0
// A result, stored by columns. It refers to no graph.
// Layer: capi. Threads: immutable once it is returned.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/columns/arrow/array.h"
#include "base/value/type.h"
#include "braid/graph_types.h"
#include "braid/warning.h"
#include "engine/statements/result_types.h"

namespace braid::capi {

struct Table {
  /// The cells of one column in one chunk: an array if they are scalars of one kind. A part without
  /// an array, values or members is null in all rows.
  struct Part {
    columnar::PropertyType type = {};
    columnar::arrow::ArrayPointer array = {};
    Value::List values = {};
    /// For the nodes or edges of one typed table: a tagged object with the name of each member, and
    /// with the labels or the type, which all have in common.
    Value element = {};
    /// One for each member of `element`. The first holds the ids, and is null for a null cell.
    std::vector<Part> members = {};
    static constexpr std::size_t kLabelsMember = 1;

    bool is_null(std::size_t row) const;
    Value operator[](std::size_t row) const;
  };
  struct Chunk {
    std::size_t first_row = 0;
    std::size_t rows = 0;
    std::vector<Part> parts = {};
  };
  /// A chunk ends once it has reached one of these sizes.
  static constexpr std::size_t kChunkRows = 65'536;
  static constexpr std::size_t kChunkBytes = std::size_t{64} << 20U;

  static Table of(engine::TypedResult rows);

  std::size_t size() const {
    return chunks.empty() ? 0 : chunks.back().first_row + chunks.back().rows;
  }
  /// Requires: the cell exists.
  Value cell(std::size_t row, std::size_t column) const;

  std::vector<std::string> columns = {};
  engine::StaticTypes declared = {};
  std::vector<Warning> warnings = {};
  std::vector<Chunk> chunks = {};
};

}  // namespace braid::capi
