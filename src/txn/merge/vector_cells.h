// SPDX-License-Identifier: Apache-2.0
// Merges a text together with the vectors that are computed from it. No result pairs a text with
// the vector of another, and filling in a vector conflicts with nothing.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "txn/merge/merged_table.h"

namespace braid::merge {

/// Which changes of a vector yield when the other side changes its text or deletes its node.
enum class Yielding : std::uint8_t {
  kFirstVectors,  ///< only the filling of a null vector, since a replaced one may be of a new model
  kAllVectors,
};

/// The cells of a typed table. That of a text has its vectors after it.
std::vector<Cell> typed_cells(schema::TypeRef type);

inline bool has_vectors(const Cell& cell) { return cell.size() > 1 && !cell.front().is_endpoint(); }

/// Sets a cell with vectors that both sides have changed. Returns false for a conflict, and then
/// leaves `merged` as it was. `merged` may be one of the sides.
bool merge_text_cell(const Cell& cell, const std::optional<table::RowImage>& base,
                     const table::RowImage& ours, const table::RowImage& theirs, Yielding yielding,
                     table::RowImage& merged);

/// Whether the row differs from `base` at most in vectors that yield. Both are in stored form.
bool has_only_new_vectors(schema::TypeRef type, const std::optional<table::RowImage>& base,
                          const table::RowImage& row, Yielding yielding);

}  // namespace braid::merge
