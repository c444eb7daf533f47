// SPDX-License-Identifier: Apache-2.0
// Writes the rows of a table as *pieces*: fragments of limited size whose id ranges are disjoint.
// Cleanup and erasure then replace only the pieces that have dead rows (docs/decisions/0057).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "base/env/crew.h"
#include "storage/table/fold_builder.h"

namespace braid::table {

struct TableKind {
  bool is_edge = false;
  bool is_schemaless = false;
};

/// The stored size at which the next piece of a table ends. It grows with the table, so the number
/// of pieces grows logarithmically.
std::uint64_t piece_bytes(std::uint64_t table_bytes, TableKind kind);
/// The number of pieces that this rule gives a table.
std::size_t piece_count(std::uint64_t table_bytes, TableKind kind);
/// Whether a fragment is so much larger than a piece of its table that a rewrite splits it.
bool is_oversized(std::uint64_t fragment_bytes, std::uint64_t table_bytes, TableKind kind);

std::uint64_t bytes_of(std::span<const PinnedFragment> fragments);
/// Of the table's fragments; 0 if the image cannot list them.
std::uint64_t table_bytes(const Image& image, TableId table);
/// An estimate of the fragment's size without its deleted rows.
std::uint64_t live_bytes(const PinnedFragment& fragment);

/// The size of a table while its pieces are written. Threads: any.
struct TableSize {
  TableKind kind;
  std::atomic<std::uint64_t> bytes = 0;
};

/// Threads: one.
class PieceWriter {
 public:
  using Begin = std::function<Result<std::unique_ptr<FragmentTarget>>(const FragmentOptions&)>;

  struct Limits {
    /// Outlives the writer. If it is null, no piece ends because of its stored size.
    TableSize* table = nullptr;
    std::uint64_t rows_max = UINT64_MAX;
    /// Of all unfinished pieces together.
    std::uint64_t weight_max = UINT64_MAX;
    /// An upper bound of the rows to come. With it, the last few rows get no piece of their own.
    std::uint64_t rows_expected = UINT64_MAX;
    /// Finishes several pieces at a time, so that their syncs and uploads overlap.
    env::Crew crew = {};
  };

  PieceWriter(Begin begin, const Limits& limits) : begin_(std::move(begin)), limits_(limits) {}

  /// The piece to which the caller must append its next row. `format` applies if the piece is new.
  /// `weight` is the memory that the row needs until its piece is finished.
  Result<FragmentTarget*> next_row(const FragmentOptions& format, std::uint64_t weight = 0);
  /// Finishes all pieces. The next row begins a new one.
  Status flush();
  /// Deletes the unfinished pieces.
  void abandon();
  /// Flushes, and appends the pins of the pieces in the order of their ids.
  Status finish(std::vector<Pin>& pins);

  /// Of the unfinished pieces.
  std::uint64_t weight() const { return weight_; }

 private:
  bool is_piece_full() const;

  const Begin begin_;
  const Limits limits_;
  /// All but the last one are full.
  std::vector<std::unique_ptr<FragmentTarget>> unfinished_;
  std::vector<Pin> pins_;
  std::uint64_t rows_ = 0;
  std::uint64_t piece_rows_ = 0;
  std::uint64_t weight_ = 0;
};

}  // namespace braid::table
