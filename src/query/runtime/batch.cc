// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/batch.h"

#include <algorithm>
#include <numeric>

namespace braid::runtime {
namespace {

auto place_of(auto& columns, Slot slot) {
  return std::partition_point(columns.begin(), columns.end(),
                              [slot](const auto& entry) { return entry.first < slot; });
}

}  // namespace

Selection positions(std::size_t begin, std::size_t end) {
  Selection out(end - begin);
  std::iota(out.begin(), out.end(), static_cast<std::uint32_t>(begin));
  return out;
}

bool Batch::has(Slot slot) const {
  const auto at = place_of(columns, slot);
  return at != columns.end() && at->first == slot;
}

const ColumnPointer& Batch::column(Slot slot) const {
  const auto at = place_of(columns, slot);
  if (at != columns.end() && at->first == slot) return at->second;
  static const ColumnPointer kNulls = datum::share(Column::constant({}));
  return kNulls;
}

void Batch::set(Slot slot, ColumnPointer values) {
  const auto at = place_of(columns, slot);
  if (at != columns.end() && at->first == slot) {
    at->second = std::move(values);
  } else {
    columns.emplace(at, slot, std::move(values));
  }
}

void Batch::add_columns(const Batch& other) {
  for (const auto& [slot, values] : other.columns) {
    if (!has(slot)) set(slot, values);
  }
}

void Batch::drop(std::span<const Slot> slots) {
  if (slots.empty()) return;
  std::erase_if(columns, [&](const auto& entry) {
    return std::binary_search(slots.begin(), slots.end(), entry.first);
  });
}

Batch Batch::gather(std::span<const std::uint32_t> rows, std::span<const Slot> without) const {
  Batch out{.size = rows.size(), .settled = settled};
  out.columns.reserve(columns.size() + 2);  // most operators add one or two
  const bool is_same = size == 1 && rows.size() == 1;
  for (const auto& [slot, values] : columns) {
    if (std::binary_search(without.begin(), without.end(), slot)) continue;
    out.columns.emplace_back(
        slot, is_same || values->is_constant() ? values : datum::share(values->gather(rows)));
  }
  if (origins.empty()) return out;
  out.origins.resize(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) out.origins[i] = origins[rows[i]];
  return out;
}

Batch Batch::row(std::size_t position) const {
  const auto only = static_cast<std::uint32_t>(position);
  return gather({&only, 1});
}

std::uint64_t Batch::bytes() const {
  std::uint64_t total = 0;
  for (const auto& entry : columns) total += sizeof(Column) + entry.second->bytes();
  return total;
}

Status RowBuffer::append(const Batch& batch) {
  BRAID_TRY(check_row_count(size_ + batch.size));
  for (const auto& entry : batch.columns) {
    const auto [at, is_new] = columns_.try_emplace(entry.first);
    if (is_new && size_ > 0) at->second.append(Column::constant({}), size_);
  }
  std::uint64_t bytes = 0;
  for (auto& [slot, values] : columns_) {
    values.append(*batch.column(slot), batch.size);
    bytes += values.bytes();
  }
  size_ += batch.size;
  // With the positions that its user keeps for sorting or chaining.
  return memory_.resize(bytes + 2 * size_ * sizeof(std::uint32_t));
}

Batch RowBuffer::gather(std::span<const std::uint32_t> rows) const {
  Batch out{rows.size()};
  for (const auto& [slot, values] : columns_) out.set(slot, values.gather(rows));
  return out;
}

void RowBuffer::clear() {
  size_ = 0;
  columns_.clear();
  memory_.clear();
}

Status check_row_count(std::size_t rows) {
  constexpr std::uint64_t kRowsMax = std::uint64_t{1} << 31U;
  if (rows < kRowsMax) return Unit{};
  return Error(ErrorCode::resource_limit, "a sort, join or grouping has too many rows; filter them")
      .with("resource", "query_operator_rows")
      .with("limit", kRowsMax);
}

}  // namespace braid::runtime
