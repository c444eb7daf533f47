// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/member_column.h"

#include <algorithm>

#include "base/value/document.h"
#include "query/runtime/graph/stored_row.h"
#include "storage/schema/schemaless.h"

namespace braid::exec {
namespace {

constexpr std::uint32_t kReadsBeforeParsing = MemberChunk::kRows / 4;

class MemberChunkBuilder {
 public:
  Result<std::shared_ptr<const MemberChunk>> build(const table::FragmentRows& rows,
                                                   table::RowNumber first, std::string_view name) {
    const table::RowNumber count = std::min(MemberChunk::kRows, rows.end() - first);
    const table::RowBlock* block = &rows.block_of(first);
    for (table::RowNumber at = 0; at < count; ++at) {
      if (first + at - block->first >= block->rows) block = &rows.block_of(first + at);
      BRAID_ASSIGN(const auto document,
                   block->source->bytes_at({block->batch, first + at - block->first},
                                           schema::kPropertiesProperty));
      if (!document) continue;
      BRAID_ASSIGN(const auto member, columnar::find_member(*document, name));
      if (member) put(at, *member);
    }
    if (std::count(chunk_.types.begin(), chunk_.types.begin() + count, chunk_.types[0]) == count)
      chunk_.common = chunk_.types[0];
    return std::make_shared<const MemberChunk>(std::move(chunk_));
  }

 private:
  void put(std::size_t at, std::string_view member) {
    datum::Datum value;
    if (!runtime::view_scalar_document(member, value)) {
      chunk_.types[at] = MemberChunk::kOther;
      return;
    }
    chunk_.types[at] = value.type();
    if (value.is(datum::Type::string)) {
      chunk_.texts.resize(MemberChunk::kRows);
      chunk_.texts[at] = shared_text(value.text());
    } else {
      chunk_.bits.resize(MemberChunk::kRows);
      chunk_.bits[at] = value.bits();
    }
  }

  // Equal short texts point to one copy, so that a scan does not touch every document.
  std::string_view shared_text(std::string_view text) {
    constexpr std::size_t kBytesMax = 32;
    if (text.empty() || text.size() > kBytesMax) return text;
    std::string_view& known = recent_[std::hash<std::string_view>()(text) % recent_.size()];
    if (known != text) known = text;
    return known;
  }

  MemberChunk chunk_;
  std::array<std::string_view, 256> recent_;
};

/// How many rows at the start of both are in the same open fragments.
table::RowNumber shared_leading_rows(const table::FragmentRows& left,
                                     const table::FragmentRows& right) {
  const auto differs = std::ranges::mismatch(left.blocks(), right.blocks(), {},
                                             &table::RowBlock::source, &table::RowBlock::source);
  return differs.in1 == left.blocks().end() ? left.end() : differs.in1->first;
}

}  // namespace

std::shared_ptr<MemberColumn> MemberCache::open(
    const std::shared_ptr<const table::FragmentRows>& rows, std::string_view name) {
  auto columns = columns_.access();
  for (auto at = columns.begin(); at != columns.end(); ++at) {
    const MemberColumn& known = *at->value;
    if (known.name_ == name && !known.rows_.owner_before(rows) && !rows.owner_before(known.rows_))
      return columns.use(at);
  }
  auto column = std::make_shared<MemberColumn>(rows, name);
  column->bytes_ = name.size() + (sizeof(MemberColumn::Slot) * column->slots_.size());
  columns.erase_if([](const auto& entry) { return entry.value->rows_.expired(); });
  for (const auto& entry : columns) {
    const auto other = entry.value->name_ == name ? entry.value->rows_.lock() : nullptr;
    if (other == nullptr) continue;
    const std::size_t slots = shared_leading_rows(*rows, *other) / MemberChunk::kRows;
    for (const auto& [slot, chunk] : entry.value->chunks_) {
      if (slot < slots) attach(*column, slot, chunk);
    }
  }
  columns.add(column.get(), column, {column->bytes_});
  return column;
}

const MemberChunk* MemberCache::chunk_if_due(MemberColumn& column, table::RowNumber row,
                                             std::uint32_t reads) {
  const table::RowNumber slot = row / MemberChunk::kRows;
  const std::uint32_t before =
      column.slots_[slot].reads.fetch_add(reads, std::memory_order_relaxed);
  // One caller parses a chunk, once. If it meets damage, the rows are read singly and report it.
  if (before >= kReadsBeforeParsing || before + reads < kReadsBeforeParsing || column.is_closed_)
    return nullptr;
  auto chunk =
      MemberChunkBuilder().build(*column.rows_.lock(), slot * MemberChunk::kRows, column.name_);
  auto columns = columns_.access();
  const auto place = columns.find(&column);
  if (place == columns.end() || column.bytes_ > env::CachePool::of_process().bytes_max() / 4)
    column.is_closed_ = true;
  if (!chunk || column.is_closed_) return nullptr;
  attach(*columns.use(place), slot, *std::move(chunk));
  columns.set_cost(place, {column.bytes_});
  return column.chunk_of(row);
}

void MemberCache::attach(MemberColumn& column, std::size_t slot,
                         std::shared_ptr<const MemberChunk> chunk) {
  if (column.slots_[slot].chunk != nullptr) return;
  column.bytes_ += chunk->memory_bytes();
  column.slots_[slot].chunk = column.chunks_.emplace_back(slot, std::move(chunk)).second.get();
}

}  // namespace braid::exec
