// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/member_reader.h"

#include <algorithm>
#include <bit>

namespace braid::runtime {

namespace {

constexpr unsigned kRowsPerRecentBlockLog2 = 10;
constexpr std::size_t kRecentBlocksMax = 4096;

}  // namespace

// Each position is set once, in ascending order.
class MemberReader::Output {
 public:
  Output(std::size_t size, Wanted wanted) : size_(size), wanted_(wanted) {}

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
  /// False if the value must be read from its row.
  bool copy(std::size_t at, const MemberBlock::Found& found) {
    if (found.part == nullptr) {
      set_null(at);
    } else if (found.part->type == type_) {
      bits_[at] = found.part->bits[found.position];
    } else if (found.part->type == Type::string) {
      if (datums_.empty()) unpack(at);
      // A null needs no destructor.
      std::construct_at(&datums_[at], Datum::view(found.part->texts[found.position]));
    } else if (found.part->type != MemberBlock::kUnread) {
      set(at, found.value());
    } else if (wanted_ == Wanted::kPresence && found.part->has_property) {
      set(at, Datum::boolean(true));
    } else {
      return false;
    }
    return true;
  }
  /// Copies the values of up to `count` rows of the block from `row` on, and returns how many.
  std::uint32_t copy_run(std::size_t at, const MemberBlock& block, table::RowNumber row,
                         std::uint32_t count) {
    const auto [part, position] = block.find(row);
    if (part != nullptr && part->type != MemberBlock::kUnread && part->rows->is_range()) {
      count = std::min(count, static_cast<std::uint32_t>(part->rows->count() - position));
      if (part->bits != nullptr && packs(part->type)) {
        std::copy_n(part->bits + position, count, &bits_[at]);
        return count;
      }
      if (part->type == Type::string) {
        if (datums_.empty()) unpack(at);
        const TextReader texts = part->texts;
        for (std::uint32_t i = 0; i < count; ++i)
          std::construct_at(&datums_[at + i], Datum::view(texts[position + i]));
        return count;
      }
    }
    std::uint32_t done = 0;
    while (done < count && copy(at + done, block.find(row + done))) ++done;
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
  const Wanted wanted_;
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
      recent_(std::min(kRecentBlocksMax,
                       std::bit_ceil(std::size_t{1} + (rows_.end() >> kRowsPerRecentBlockLog2)))) {}

inline const MemberBlock*& MemberReader::recent_block(table::RowNumber row) {
  return recent_[(row >> kRowsPerRecentBlockLog2) & (recent_.size() - 1)];
}

Result<const MemberBlock*> MemberReader::block_of(table::RowNumber row, std::size_t reads) {
  const MemberBlock*& recent = recent_block(row);
  if (recent != nullptr && recent->contains(row)) return recent;
  const table::RowBlock& stored = rows_.base()->block_of(row);
  auto found = blocks_.find(stored.first);
  if (found == blocks_.end()) {
    const double weight = graph_.context().options.eagerness() * static_cast<double>(reads);
    const auto counted = static_cast<std::size_t>(std::min<double>(weight, stored.rows));
    BRAID_ASSIGN(auto made, MemberBlock::if_due(stored, name_, counted));
    if (!made) return static_cast<const MemberBlock*>(nullptr);
    found = blocks_.emplace(stored.first, *std::move(made)).first;
  }
  return recent = &found->second;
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
  for (table::RowNumber row = first; row < end;) {
    std::uint32_t copied = 0;
    if (row < stored_end) {
      BRAID_ASSIGN(const MemberBlock* const block, block_of(row, stored_end - row));
      if (block != nullptr) {
        const auto run_end = rows_.next_changed(row, std::min(stored_end, block->end()));
        if (row < run_end) copied = out.copy_run(row - first, *block, row, run_end - row);
      }
    }
    if (copied == 0) BRAID_TRY(read_single(table_.first() + row, row - first, out));
    row += std::max(copied, 1U);
  }
  return Unit{};
}

Status MemberReader::read_scattered(const Column& elements, Output& out) {
  const std::span<const Element> bits = elements.bits();
  const std::span<const std::uint8_t> nulls = elements.nulls();
  const table::RowNumber stored_end = rows_.base()->end();
  const bool has_changes = rows_.next_changed(0, stored_end) < stored_end;
  for (std::size_t at = 0; at < bits.size(); ++at) {
    if (!nulls.empty() && nulls[at] != 0) {
      out.set_null(at);
      continue;
    }
    const table::RowNumber row = table_.number_of(bits[at]);
    const MemberBlock* block = recent_block(row);
    if (row >= stored_end || (has_changes && rows_.delta(row) != nullptr)) {
      block = nullptr;
    } else if (block == nullptr || !block->contains(row)) [[unlikely]] {
      BRAID_ASSIGN(block, block_of(row, 1));
    }
    if (block == nullptr || !out.copy(at, block->find(row)))
      BRAID_TRY(read_single(bits[at], at, out));
  }
  return Unit{};
}

Result<Column> MemberReader::read(const Column& elements, Wanted wanted) {
  Output out(elements.size(), wanted);
  BRAID_TRY(elements.is_sequence() ? read_sequence(elements, out) : read_scattered(elements, out));
  return std::move(out).finish();
}

}  // namespace braid::runtime
