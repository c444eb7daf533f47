// SPDX-License-Identifier: Apache-2.0
// The names of the columns in an export with a column for each property
// (docs/user/data/exporting.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// `word` is id, src, dst, labels, type or types. Adds as many `@` as set it apart from all
/// properties.
std::string exported_column_name(std::string_view word, std::span<const std::string> properties);

/// The positions of the columns that are not properties.
struct ExportedColumns {
  std::size_t id = 0;
  /// Of edges.
  std::optional<std::size_t> from;
  std::optional<std::size_t> to;
  /// The labels of a node, or the type of an edge.
  std::size_t names = 0;
  std::size_t notes = 0;
  /// The file is for a spreadsheet: see needs_apostrophe().
  bool has_apostrophes = false;

  /// pandas adds its index before or after the exported columns.
  bool encloses(std::size_t column) const { return id < column && column < notes; }
  bool is_property(std::size_t column) const {
    return column != id && column != from && column != to && column != names && column != notes;
  }
};

/// Nothing unless the table is such an export. The columns may have any order, unless a property
/// has a name such as `@id`.
std::optional<ExportedColumns> find_exported_columns(const Columns& columns);

/// The load of a directory skips a file such as `_Draft.csv`, unless it has the columns above or an
/// empty file of this name is beside it.
std::string table_marker_name(std::string_view file);

/// Whether the text is a formula, perhaps after apostrophes. In a file for a spreadsheet, such text
/// has one apostrophe more.
bool needs_apostrophe(std::string_view text);
std::string_view without_apostrophe(std::string_view text);

}  // namespace braid::tabular
