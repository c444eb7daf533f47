// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/member_reader.h"

#include <algorithm>

#include "query/runtime/schemaless/derived_views.h"

namespace braid::runtime {

using exec::MemberChunk;

// Each position is set once, in ascending order.
class MemberReader::Output {
 public:
  explicit Output(std::size_t size) : size_(size) {}

  void set_null(std::size_t at) {
    if (!datums_.empty()) return;
    if (nulls_.empty()) nulls_.resize(size_);
    nulls_[at] = 1;
  }
  void set(std::size_t at, Datum value) {
    if (value.is_null()) return set_null(at);
    if (value.is_packed() && packs(value.type())) {
      bits_[at] = value.bits();
    } else {
      unpack(at);
      datums_[at] = std::move(value);
    }
  }
  /// False if the chunk does not have the value.
  bool copy(std::size_t at, const MemberChunk& chunk, std::size_t offset) {
    const Type type = chunk.common != MemberChunk::kOther ? chunk.common : chunk.types[offset];
    if (type == Type::null) {
      set_null(at);
    } else if (type == type_) {
      bits_[at] = chunk.bits[offset];
    } else if (type == Type::string) {
      if (datums_.empty()) unpack(at);
      std::construct_at(&datums_[at],
                        Datum::view(chunk.texts[offset]));  // a null needs no destructor
    } else if (type != MemberChunk::kOther) {
      set(at, Datum::packed(type, chunk.bits[offset]));
    }
    return type != MemberChunk::kOther;
  }
  /// Copies up to `count` consecutive values, and returns how many.
  std::uint32_t copy_run(std::size_t at, const MemberChunk& chunk, std::size_t offset,
                         std::uint32_t count) {
    if (chunk.common != MemberChunk::kOther && !chunk.bits.empty() && packs(chunk.common)) {
      std::copy_n(&chunk.bits[offset], count, &bits_[at]);
      return count;
    }
    std::uint32_t done = 0;
    while (done < count && copy(at + done, chunk, offset + done)) ++done;
    return done;
  }

  Column finish() && {
    if (!datums_.empty()) return Column::of_datums(std::move(datums_));
    bits_.resize(size_);
    return {type_, std::move(bits_), std::move(nulls_)};
  }

 private:
  bool packs(Type type) {
    if (type_ == Type::null && datums_.empty()) {
      type_ = type;
      bits_.resize(size_);
    }
    return type_ == type;
  }
  void unpack(std::size_t end) {
    datums_.resize(size_);
    for (std::size_t at = 0; type_ != Type::null && at < end; ++at) {
      if (nulls_.empty() || nulls_[at] == 0) datums_[at] = Datum::packed(type_, bits_[at]);
    }
    type_ = Type::null;
  }

  const std::size_t size_;
  Type type_ = Type::null;
  std::vector<std::int64_t> bits_;
  std::vector<std::uint8_t> nulls_;
  std::vector<Datum> datums_;
};

MemberReader::MemberReader(GraphView& graph, TableReader& table, std::string_view name)
    : graph_(graph),
      table_(table),
      rows_(*table.shared_rows()),
      name_(name),
      cache_(exec::DerivedViews::members(graph.context().source)),
      column_(cache_.open(rows_.base(), name)) {}

inline const MemberChunk* MemberReader::chunk_of(table::RowNumber row, std::uint32_t reads) {
  if (row >= rows_.base()->end() || rows_.delta(row) != nullptr) return nullptr;
  if (const MemberChunk* const chunk = column_->chunk_of(row)) return chunk;
  const double weight = graph_.context().options.eagerness() * reads;
  return cache_.chunk_if_due(
      *column_, row, static_cast<std::uint32_t>(std::min<double>(weight, MemberChunk::kRows)));
}

Status MemberReader::read_single(Element element, std::size_t at, Output& out) {
  BRAID_ASSIGN(Datum value, graph_.property(element, name_));
  BRAID_TRY(value.charge(graph_.context().budget));
  out.set(at, std::move(value));
  return Unit{};
}

Status MemberReader::read_sequence(const Column& elements, Output& out) {
  const table::RowNumber first = row_number(elements.bits().front());
  const table::RowNumber end = row_number(elements.bits().back()) + 1;
  const table::RowNumber stored_end = std::min(end, rows_.base()->end());
  for (table::RowNumber row = first, run_end = first; row < end;) {
    const table::RowNumber offset = row % MemberChunk::kRows;
    if (row >= run_end && row < stored_end)
      run_end =
          rows_.next_changed(row, row + std::min(stored_end - row, MemberChunk::kRows - offset));
    const MemberChunk* const chunk = row < run_end ? chunk_of(row, run_end - row) : nullptr;
    const std::uint32_t copied =
        chunk == nullptr ? 0 : out.copy_run(row - first, *chunk, offset, run_end - row);
    if (copied == 0) BRAID_TRY(read_single(table_.first() + row, row - first, out));
    row += std::max(copied, 1U);
  }
  return Unit{};
}

Status MemberReader::read_scattered(const Column& elements, Output& out) {
  const std::span<const Element> bits = elements.bits();
  const std::span<const std::uint8_t> nulls = elements.nulls();
  for (std::size_t at = 0; at < bits.size(); ++at) {
    if (!nulls.empty() && nulls[at] != 0) {
      out.set_null(at);
      continue;
    }
    const table::RowNumber row = table_.number_of(bits[at]);
    const MemberChunk* const chunk = chunk_of(row, 1);
    if (chunk == nullptr || !out.copy(at, *chunk, row % MemberChunk::kRows))
      BRAID_TRY(read_single(bits[at], at, out));
  }
  return Unit{};
}

Result<Column> MemberReader::read(const Column& elements) {
  Output out(elements.size());
  BRAID_TRY(elements.is_sequence() ? read_sequence(elements, out) : read_scattered(elements, out));
  return std::move(out).finish();
}

}  // namespace braid::runtime
