// SPDX-License-Identifier: Apache-2.0
// A hash selects one cell in each third of an array, and its number is the XOR of the three, as in
// a Bloomier filter. To fill the array, rows that are alone in some cell are removed one by one.
// In the reverse order, each row can then set that cell without disturbing the rows before it.
#include "txn/load/row_numbers.h"

#include <algorithm>
#include <array>

namespace braid::write {
namespace {

using NumberedRows = std::vector<std::pair<std::uint64_t, std::uint8_t>>;

/// `third` is also the seed, so that another size gives other cells.
std::array<std::size_t, 3> cells_of_hash(std::uint64_t hash, std::size_t third) {
  std::array<std::size_t, 3> cells{};
  for (std::size_t i = 0; i < cells.size(); ++i) {
    hash = (hash ^ (hash >> 32U) ^ third) * 0x9E3779B97F4A7C15U;
    cells[i] = i * third + (hash >> 32U) % third;
  }
  return cells;
}

/// Empty if some rows cannot be removed.
std::string fill_cells(const NumberedRows& rows, std::size_t third) {
  struct Cell {
    std::uint32_t count = 0;
    std::uint32_t xor_of_rows = 0;
  };
  std::vector<Cell> cells(3 * third);
  for (std::uint32_t row = 0; row < rows.size(); ++row) {
    for (const std::size_t cell : cells_of_hash(rows[row].first, third))
      cells[cell] = {cells[cell].count + 1, cells[cell].xor_of_rows ^ row};
  }
  std::vector<std::size_t> lonely;
  for (std::size_t cell = 0; cell < cells.size(); ++cell) {
    if (cells[cell].count == 1) lonely.push_back(cell);
  }
  std::vector<std::pair<std::uint32_t, std::uint32_t>> removed;
  while (!lonely.empty()) {
    const std::size_t own = lonely.back();
    lonely.pop_back();
    if (cells[own].count != 1) continue;
    const std::uint32_t row = cells[own].xor_of_rows;
    removed.emplace_back(row, static_cast<std::uint32_t>(own));
    for (const std::size_t cell : cells_of_hash(rows[row].first, third)) {
      cells[cell].xor_of_rows ^= row;
      if (--cells[cell].count == 1) lonely.push_back(cell);
    }
  }
  if (removed.size() < rows.size()) return {};
  std::string bytes(cells.size(), '\0');
  std::ranges::reverse(removed);
  for (const auto& [row, cell] : removed)
    bytes[cell] = static_cast<char>(rows[row].second ^ row_number_of(bytes, rows[row].first));
  return bytes;
}

}  // namespace

std::string encode_row_numbers(NumberedRows rows) {
  std::ranges::sort(rows);
  std::size_t kept = 0;
  for (const auto& row : rows) {
    if (kept == 0 || rows[kept - 1].first != row.first) {
      rows[kept++] = row;
    } else if (rows[kept - 1].second != row.second) {
      rows[kept - 1].second = 0;
    }
  }
  rows.resize(kept);
  for (std::size_t third = kept * 41 / 100 + 1;; third += third / 64 + 1) {
    std::string bytes = fill_cells(rows, third);
    if (!bytes.empty()) return bytes;
  }
}

std::uint8_t row_number_of(std::string_view bytes, std::uint64_t hash) {
  if (bytes.size() < 3) return 0;
  std::uint8_t number = 0;
  for (const std::size_t cell : cells_of_hash(hash, bytes.size() / 3))
    number ^= static_cast<std::uint8_t>(bytes[cell]);
  return number;
}

}  // namespace braid::write
