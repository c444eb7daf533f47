// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_rows.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/env/random.h"
#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::write {
namespace {

// Of a place in the private file: line and byte.
constexpr std::size_t kPlaceBytes = 8;

std::string_view bytes_of_places(const std::vector<load::RowBlock::Offset>& places) {
  static_assert(sizeof(load::RowBlock::Offset) == kPlaceBytes);
  return {reinterpret_cast<const char*>(places.data()), places.size() * kPlaceBytes};
}

// While a row is built it is there as bytes, as a whole row with the memory of each of its texts,
// and, of an edge, in the index; with an id that the client chose, in sets of ids and keys, too.
constexpr std::uint64_t kBuiltRowBytes = 320;
constexpr std::uint64_t kBuiltIdBytes = 320;
constexpr std::uint64_t kBuiltTimesPacked = 3;

// Of a block.
struct Counts {
  /// Ids that the blocks before it need.
  std::uint64_t drawn_before = 0;
  bool has_unknown_endpoints = false;
  std::vector<LoadRows::TypeRows> types;
};

Counts count(const table::PackedBlock& block) {
  Counts counts;
  for (const schema::RecordType* type : block.types()) counts.types.push_back({type});
  if (block.columns() != nullptr) {
    const auto rows = static_cast<std::uint32_t>(block.size());
    counts.types.front() = {&block.type(0), rows, block.is_drawn(0) ? 0 : rows,
                            static_cast<std::uint32_t>(block.size_bytes()), block.is_edge(0)};
    return counts;
  }
  for (std::size_t i = 0; i < block.size(); ++i) {
    LoadRows::TypeRows& part = counts.types[block.type_number(i)];
    if (part.rows++ == 0) part.is_edge = block.is_edge(i);
    part.named += block.is_drawn(i) ? 0U : 1U;
    part.bytes += static_cast<std::uint32_t>(block.row_bytes(i).size());
    if (block.unknown_endpoints(i).any()) counts.has_unknown_endpoints = true;
  }
  return counts;
}

}  // namespace

Status LoadRows::add(std::vector<load::RowBlock> blocks, const env::Crew& crew) {
  BRAID_TRY(take(std::move(blocks), crew));
  return spill_taken();
}

Status LoadRows::spill_taken() {
  for (const std::size_t index : std::exchange(unspilled_, {})) BRAID_TRY(spill(blocks_[index]));
  return Unit{};
}

Status LoadRows::take(std::vector<load::RowBlock> blocks, const env::Crew& crew) {
  // Ids ascend with the rows, whoever writes them down.
  std::vector<Counts> counts(blocks.size());
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const std::size_t undrawn = blocks[i].rows.undrawn();
    if (undrawn > 0 && !first_id_) first_id_ = env::make_ulid(env_.clock, env_.random);
    counts[i].drawn_before = std::exchange(drawn_, drawn_ + undrawn);
  }
  crew.run(blocks.size(), [&](std::size_t i) {
    if (first_id_) blocks[i].rows.draw_ids(*first_id_, counts[i].drawn_before);
    counts[i] = count(blocks[i].rows);
  });
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    load::RowBlock& from = blocks[i];
    if (from.rows.size() == 0) continue;
    BRAID_TRY(texts_.add(size_, std::move(from.texts)));
    stamps_.add(from.stamps);
    Block block;
    block.file = file_;
    block.first_row = size_;
    block.first = from.first;
    block.rows = from.rows.size();
    element_bytes_ += from.elements * sizeof(Value);
    block.has_unknown_endpoints = counts[i].has_unknown_endpoints;
    block.types = std::move(counts[i].types);
    for (const TypeRows& part : block.types) {
      if (part.is_edge) block.edges += part.rows;
      named_[part.is_edge ? 1 : 0] += part.named;
      built_bytes_ += (kBuiltRowBytes + part.type->properties.size() * sizeof(Value)) * part.rows +
                      kBuiltIdBytes * part.named + kBuiltTimesPacked * part.bytes;
    }
    types_.insert(from.rows.types().begin(), from.rows.types().end());
    size_ += block.rows;
    const std::uint64_t bytes = from.rows.memory_bytes() + from.places.capacity() * kPlaceBytes;
    bytes_ += bytes;
    block.places = std::move(from.places);
    block.packed = std::make_shared<const table::PackedBlock>(std::move(from.rows));
    if (bytes_in_memory_ + bytes <= memory_bytes_max_) {
      bytes_in_memory_ += bytes;
    } else {
      unspilled_.push_back(blocks_.size());  // G9
    }
    blocks_.push_back(std::move(block));
  }
  return check_limit_ ? check_limit_() : Unit{};
}

std::size_t LoadRows::size(bool of_edges) const {
  std::size_t edges = 0;
  for (const Block& block : blocks_) edges += block.edges;
  return of_edges ? edges : size_ - edges;
}

Result<load::RowPlace> LoadRows::place_of(std::size_t row) const {
  const Block& block = block_of(row);
  BRAID_ASSIGN(const load::RowBlock::Offset offset, place(block, row - block.first_row));
  return load::RowPlace{block.first.line + offset.line, block.first.byte + offset.byte};
}

bool LoadRows::has_unknown_endpoints() const {
  return std::ranges::any_of(blocks_, &Block::has_unknown_endpoints);
}

Status LoadRows::assign_edge_tables(const ChooseTable& choose, const env::Crew& crew) {
  std::vector<Block*> pending;
  for (Block& block : blocks_) {
    if (block.has_unknown_endpoints) pending.push_back(&block);
  }
  const std::size_t step = pending.size() > 1 ? crew.threads() : 1;  // G9
  for (std::size_t begin = 0; begin < pending.size(); begin += step) {
    std::vector<Result<table::PackedBlock>> results(std::min(step, pending.size() - begin),
                                                    table::PackedBlock());
    crew.run(results.size(),
             [&](std::size_t i) { results[i] = with_edge_tables(*pending[begin + i], choose); });
    for (std::size_t i = 0; i < results.size(); ++i) {
      BRAID_ASSIGN(table::PackedBlock rows, std::move(results[i]));
      BRAID_TRY(replace_rows(*pending[begin + i], std::move(rows)));
    }
  }
  return Unit{};
}

Result<table::PackedBlock> LoadRows::with_edge_tables(const Block& block,
                                                      const ChooseTable& choose) const {
  BRAID_ASSIGN(const auto rows, packed(block));
  table::PackedBlock out;
  table::RowWrite edge;
  for (std::size_t i = 0; i < rows->size(); ++i) {
    const schema::RecordType* type = &rows->type(i);
    if (const table::UnknownEndpoints unknown = rows->unknown_endpoints(i); unknown.any()) {
      rows->read(i, edge);
      edge.ordinal = block.first_row + i;
      BRAID_ASSIGN(type, choose(edge, unknown));
    }
    out.add_as(*type, *rows, i);
  }
  out.shrink();
  return out;
}

Status LoadRows::replace_rows(Block& block, table::PackedBlock rows) {
  types_.insert(rows.types().begin(), rows.types().end());
  block.types = count(rows).types;
  if (block.packed != nullptr) {
    block.packed = std::make_shared<const table::PackedBlock>(std::move(rows));
  } else {
    BRAID_ASSIGN(const std::string places,
                 run_->read(block.at + block.packed_bytes, block.rows * kPlaceBytes));
    const std::string bytes = rows.packed();
    BRAID_ASSIGN(block.at, run_->append(bytes + places));
    block.packed_bytes = bytes.size();
  }
  block.has_unknown_endpoints = false;
  return Unit{};
}

Status LoadRows::spill(Block& block) {
  if (!run_) run_.emplace(store_, env::make_ulid(env_.clock, env_.random));
  std::string bytes = block.packed->packed(block.places.size() * kPlaceBytes);
  block.packed_bytes = bytes.size();
  bytes += bytes_of_places(block.places);
  BRAID_ASSIGN(block.at, run_->append(bytes));
  block.packed.reset();
  std::vector<load::RowBlock::Offset>().swap(block.places);
  return Unit{};
}

Result<std::shared_ptr<const table::PackedBlock>> LoadRows::packed(const Block& block) const {
  if (block.packed != nullptr) return block.packed;
  BRAID_ASSIGN(std::string bytes, run_->read(block.at, block.packed_bytes));
  std::vector<const schema::RecordType*> types;
  for (const TypeRows& part : block.types) types.push_back(part.type);
  return std::make_shared<const table::PackedBlock>(
      table::PackedBlock::unpacked(std::move(types), block.rows, std::move(bytes)));
}

Result<load::RowBlock::Offset> LoadRows::place(const Block& block, std::size_t row) const {
  if (block.packed != nullptr) return block.places[row];
  const std::uint64_t at = block.at + block.packed_bytes + row * kPlaceBytes;
  BRAID_ASSIGN(const std::string bytes, run_->read(at, kPlaceBytes));
  base::ByteReader reader(bytes);
  load::RowBlock::Offset place;
  place.line = reader.u32();
  place.byte = reader.u32();
  return place;
}

Result<table::PackedRows> LoadRows::all() const {
  table::PackedRows rows;
  for (const Block& block : blocks_) {
    BRAID_ASSIGN(auto packed, this->packed(block));
    rows.add(std::move(packed), block.first_row);
  }
  return rows;
}

Result<LoadRows::BlockRows> LoadRows::block(std::size_t index) const {
  BRAID_ASSIGN(auto rows, packed(blocks_[index]));
  return BlockRows{std::move(rows), blocks_[index].first_row};
}

Result<LoadRows::BlockRows> LoadRows::block_with(std::size_t ordinal) const {
  return block(static_cast<std::size_t>(&block_of(ordinal) - blocks_.data()));
}

const LoadRows::Block& LoadRows::block_of(std::size_t row) const {
  const auto after =
      std::upper_bound(blocks_.begin(), blocks_.end(), row,
                       [](std::size_t left, const Block& right) { return left < right.first_row; });
  return *std::prev(after);
}

Result<std::vector<load::RowBlock::Offset>> LoadRows::places(const Block& block) const {
  if (block.packed != nullptr) return block.places;
  BRAID_ASSIGN(const std::string bytes,
               run_->read(block.at + block.packed_bytes, block.rows * kPlaceBytes));
  base::ByteReader reader(bytes);
  std::vector<load::RowBlock::Offset> offsets(block.rows);
  for (load::RowBlock::Offset& offset : offsets) offset = {reader.u32(), reader.u32()};
  return offsets;
}

Status LoadRows::for_each(bool of_edges, const RowVisitor& visit) const {
  table::RowWrite row;
  for (std::size_t index = 0, count = blocks_.size(); index < count; ++index) {
    const Block& block = blocks_[index];  // `visit` may invalidate it
    const std::size_t first_row = block.first_row;
    if ((of_edges ? block.edges : block.rows - block.edges) == 0) continue;
    BRAID_ASSIGN(const auto rows, packed(block));
    for (std::size_t i = 0; i < rows->size(); ++i) {
      if (rows->is_edge(i) != of_edges) continue;
      rows->read(i, row);
      row.ordinal = first_row + i;
      BRAID_TRY(visit(row, rows->unknown_endpoints(i)));
    }
  }
  return Unit{};
}

std::vector<LoadRows::Block> LoadRows::take_blocks() {
  types_.clear();
  unspilled_.clear();
  size_ = named_[0] = named_[1] = 0;
  bytes_ = built_bytes_ = bytes_in_memory_ = 0;
  return std::exchange(blocks_, {});
}

Status LoadRows::rewrite(std::size_t group_rows, const GroupEditor& edit) {
  std::vector<table::RowWrite> group;
  for (Block& old : take_blocks()) {
    const Block block = std::move(old);  // G9: frees each block after it is copied
    BRAID_ASSIGN(const auto rows, packed(block));
    BRAID_ASSIGN(const auto offsets, places(block));
    file_ = block.file;
    for (std::size_t begin = 0; begin < block.rows; begin += group.size()) {
      group.resize(std::min(group_rows, block.rows - begin));
      for (std::size_t i = 0; i < group.size(); ++i) {
        rows->read(begin + i, group[i]);
        group[i].ordinal = block.first_row + begin + i;
      }
      BRAID_TRY(edit(group));
      std::vector<load::RowBlock> blocks(1);
      load::RowBlock& edited = blocks.front();
      edited.first = block.first;
      for (std::size_t i = 0; i < group.size(); ++i) {
        const table::RowWrite& row = group[i];
        edited.rows.add(*row.type, row.is_edge, row.id, row.src, row.dst, row.assigned,
                        rows->unknown_endpoints(begin + i));
        edited.places.push_back(offsets[begin + i]);
      }
      edited.rows.shrink();
      BRAID_TRY(add(std::move(blocks), env::Crew()));
    }
  }
  return Unit{};
}

Status LoadRows::remove(const std::vector<bool>& is_removed) {
  table::RowWrite row;
  for (Block& old : take_blocks()) {
    const Block block = std::move(old);  // G9: frees each block after it is copied
    BRAID_ASSIGN(const auto rows, packed(block));
    BRAID_ASSIGN(const auto offsets, places(block));
    std::vector<load::RowBlock> blocks(1);
    load::RowBlock& kept = blocks.front();
    kept.first = block.first;
    kept.places.reserve(block.rows);
    for (std::size_t i = 0; i < block.rows; ++i) {
      if (is_removed[block.first_row + i]) continue;
      rows->read(i, row);
      kept.rows.add(*row.type, row.is_edge, row.id, row.src, row.dst, row.assigned,
                    rows->unknown_endpoints(i));
      kept.places.push_back(offsets[i]);
    }
    kept.rows.shrink();
    file_ = block.file;
    BRAID_TRY(add(std::move(blocks), env::Crew()));
  }
  return Unit{};
}

Result<BadRow> LoadRows::bad_row(std::size_t row, const Error& error) {
  BRAID_ASSIGN(std::string text, texts_.text_of(row));
  return BadRow{locate(error.detail("row") != nullptr ? error : error.with("row", row)),
                block_of(row).file, std::move(text)};
}

Error LoadRows::locate(const Error& error) const {
  const std::string* ordinal = error.detail("row");
  if (ordinal == nullptr) return error;
  const std::size_t row = std::stoull(*ordinal);
  if (row >= size_) return error;
  const Block& block = block_of(row);
  const auto place = this->place(block, row - block.first_row);
  if (!place) return error;
  const std::uint64_t line = block.first.line + place->line;
  return error.prefixed(fmt::format("{}:{}", files_[block.file], line))
      .with("file", files_[block.file])
      .with("line", line)
      .with("byte", block.first.byte + place->byte);
}

}  // namespace braid::write
