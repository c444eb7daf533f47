// SPDX-License-Identifier: Apache-2.0
// Takes a chunk of a data frame column by column.
//
// A mapper converts the chunk's first row as usual, which gives the type, the labels and the names.
// If it would store every other cell as it is, it takes whole columns instead of further rows.
// Layer: input. Threads: one.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular {

struct FrameColumns {
  /// Nothing unless all rows have the type of `first`, and the chunk can copy all its columns.
  static std::optional<FrameColumns> of(Chunk& chunk, const TableHeader& header,
                                        const load::LoadRow& first, const MappedRows& out) {
    if (!out.columns || header.has_row_types() || header.is_mixed || header.is_foreign_key ||
        header.is_apoc || first.unknown_endpoints.any())
      return std::nullopt;
    auto rows =
        table::ColumnRows::like(first.type(), first.is_edge, first.id.has_value(), first.assigned);
    if (!rows) return std::nullopt;
    FrameColumns frame{*std::move(rows), {}};
    // A fault in any column makes a row bad, so the unused ones are copied too.
    for (std::size_t i = 0; i < chunk.columns().size(); ++i) {
      std::optional<table::CellColumn> copied = chunk.copy_column(i);
      if (!copied) return std::nullopt;
      frame.rows.count = copied->size();
      frame.cells.push_back(*std::move(copied));
    }
    return frame.rows.count > 0 ? std::optional(std::move(frame)) : std::nullopt;
  }

  /// The mapper fills in its columns.
  table::ColumnRows rows;
  /// One for each column of the chunk.
  std::vector<table::CellColumn> cells;
};

}  // namespace braid::tabular
