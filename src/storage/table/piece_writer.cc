// SPDX-License-Identifier: Apache-2.0
#include "storage/table/piece_writer.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace braid::table {

std::uint64_t piece_bytes(std::uint64_t table_bytes, TableKind kind) {
  // A schemaless piece has an index of all its properties, which is replaced with it.
  const std::uint64_t bytes_min = kind.is_schemaless ? 1'700'000 : 2'500'000;
  // A lookup by id asks one piece, but a lookup of a node's edges asks every piece.
  return std::max(bytes_min, table_bytes / (kind.is_edge ? 16 : 64));
}

std::size_t piece_count(std::uint64_t table_bytes, TableKind kind) {
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; bytes < table_bytes; bytes += piece_bytes(bytes, kind)) ++count;
  return count;
}

bool is_oversized(std::uint64_t fragment_bytes, std::uint64_t table_bytes, TableKind kind) {
  return fragment_bytes > piece_bytes(table_bytes, kind) / 2 * 3;
}

std::uint64_t bytes_of(std::span<const PinnedFragment> fragments) {
  std::uint64_t bytes = 0;
  for (const PinnedFragment& fragment : fragments) bytes += fragment.pin->size_bytes;
  return bytes;
}

std::uint64_t table_bytes(const Image& image, TableId table) {
  const auto fragments = image.fragments(table);
  return fragments ? bytes_of(*fragments) : 0;
}

std::uint64_t live_bytes(const PinnedFragment& fragment) {
  const Pin& pin = *fragment.pin;
  if (fragment.deletes == nullptr) return pin.size_bytes;
  return pin.size_bytes - pin.size_bytes / pin.summary.rows * fragment.deletes->rows;
}

bool PieceWriter::is_piece_full() const {
  constexpr std::uint64_t kRowsPerExtraRow = 8;
  if (piece_rows_ >= limits_.rows_max) return true;
  const bool is_near_end = rows_ < limits_.rows_expected &&
                           limits_.rows_expected - rows_ <= piece_rows_ / kRowsPerExtraRow;
  return !is_near_end && unfinished_.back()->is_full();
}

Result<FragmentTarget*> PieceWriter::next_row(const FragmentOptions& format, std::uint64_t weight) {
  constexpr std::size_t kUnfinishedMax = 4;
  if (weight_ >= limits_.weight_max) BRAID_TRY(flush());
  if (unfinished_.empty() || is_piece_full()) {
    if (unfinished_.size() >= std::min(kUnfinishedMax, limits_.crew.threads())) BRAID_TRY(flush());
    FragmentOptions sized = format;
    if (limits_.table != nullptr)
      sized.file_bytes = piece_bytes(limits_.table->bytes, limits_.table->kind);
    BRAID_ASSIGN(auto piece, begin_(sized));
    unfinished_.push_back(std::move(piece));
    piece_rows_ = 0;
  }
  ++rows_;
  ++piece_rows_;
  weight_ += weight;
  return unfinished_.back().get();
}

Status PieceWriter::flush() {
  std::vector<Result<Pin>> pins(unfinished_.size(), Pin{});
  limits_.crew.run(pins.size(), [&](std::size_t i) { pins[i] = unfinished_[i]->finish(); });
  abandon();
  for (Result<Pin>& pin : pins) {
    if (!pin) return pin.error();
    if (limits_.table != nullptr) limits_.table->bytes += pin->size_bytes;
    pins_.push_back(*std::move(pin));
  }
  return Unit{};
}

void PieceWriter::abandon() {
  unfinished_.clear();
  weight_ = 0;
}

Status PieceWriter::finish(std::vector<Pin>& pins) {
  BRAID_TRY(flush());
  std::ranges::move(pins_, std::back_inserter(pins));
  pins_.clear();
  return Unit{};
}

}  // namespace braid::table
