// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_sorted_rows.h"

#include <utility>
#include <vector>

#include "base/env/cap.h"

namespace braid::write {
namespace {

// Of a larger spilled row, only the id is sorted. The row is then read from its block.
constexpr env::Cap kSortedRowBytesMax{std::size_t{128} << 10U, 200, env::Beyond::kSpills};
// It precedes the number of a block. No packed row begins with this byte.
constexpr std::uint8_t kResidentMarker = 0xFF;

/// Passes rows on in groups, so that the cache misses of a group overlap.
class SortedRowGroup {
 public:
  SortedRowGroup(const LoadPlan& plan, PieceBuilder& builder) : plan_(plan), builder_(builder) {}

  Status add(const env::RecordSorter::Record& record) {
    constexpr std::size_t kRowsMax = 32;
    constexpr std::size_t kBytesMax = std::size_t{32} << 10U;
    const std::string_view id = record.key.substr(TablePlan::kPrefixBytes);
    if (record.payload.empty()) return add_alone(id, record.order);
    Waiting& row = rows_.emplace_back(Waiting{.ordinal = record.order, .id_size = id.size()});
    bytes_.append(id);
    if (base::ByteReader in(record.payload); in.u8() == kResidentMarker) {
      const std::size_t block = in.varint();
      row.block = plan_.rows.resident(block);
      row.index = record.order - plan_.rows.first_ordinal(block);
      row.block->prefetch(row.index, 0);
    } else {
      row.packed_size = record.payload.size();
      bytes_.append(record.payload);
    }
    return rows_.size() < kRowsMax && bytes_.size() < kBytesMax ? Unit{} : flush();
  }

  Status flush() {
    for (const Waiting& row : rows_) {
      if (row.block != nullptr) row.block->prefetch(row.index, 1);
    }
    base::ByteReader in(bytes_);
    for (const Waiting& row : rows_) {
      const std::string_view id = in.raw(row.id_size);
      BRAID_TRY(builder_.add(id,
                             row.block != nullptr ? row.block->row(row.index)
                                                  : table::PackedRow(in.raw(row.packed_size)),
                             row.ordinal));
    }
    rows_.clear();
    bytes_.clear();
    return Unit{};
  }

 private:
  struct Waiting {
    std::size_t ordinal = 0;
    std::size_t id_size = 0;
    /// Null if the packed row follows the id in `bytes_`.
    const table::PackedBlock* block = nullptr;
    std::size_t index = 0;
    std::size_t packed_size = 0;
  };

  /// A departure, or a large row.
  Status add_alone(std::string_view id, std::uint64_t order) {
    BRAID_TRY(flush());
    if (order == kDepartureOrder) return builder_.add_departure(id);
    BRAID_TRY(plan_.options.go_on());
    BRAID_ASSIGN(const LoadRows::BlockRows rows, plan_.rows.block_with(order));
    return builder_.add(id, rows.packed->row(order - rows.first_ordinal), order);
  }

  const LoadPlan& plan_;
  PieceBuilder& builder_;
  std::vector<Waiting> rows_;
  std::string bytes_;
};

}  // namespace

SortPayloads::SortPayloads(const LoadRows& rows, std::size_t index, const table::PackedBlock& block)
    : spilled_(rows.resident(index) == nullptr ? &block : nullptr) {
  base::ByteWriter reference;
  reference.u8(kResidentMarker);
  reference.varint(index);
  payload_ = std::move(reference).take();
}

std::string_view SortPayloads::of(std::size_t row) {
  if (spilled_ == nullptr) return payload_;
  const std::string_view bytes = spilled_->row_bytes(row, payload_);
  return bytes.size() > kSortedRowBytesMax() ? std::string_view() : bytes;
}

Status add_sorted_rows(const LoadPlan& plan, const env::RecordSorter& sorted,
                       const env::RecordSorter::Range& range, PieceBuilder& builder) {
  SortedRowGroup group(plan, builder);
  BRAID_TRY(sorted.scan(range, [&group](const auto& record) { return group.add(record); }));
  return group.flush();
}

}  // namespace braid::write
