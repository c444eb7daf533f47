// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_source.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <iterator>
#include <limits>

#include "base/util/assert.h"
#include "base/value/value_codec.h"

namespace braid::table {
namespace {

// The first byte of a packed row. What follows: 16 bytes of a ULID if it is drawn, the number of
// the type, the id if it is given, the ends of an edge, the number of values, each as its index
// times two (plus one: null) and its encoding.
constexpr std::uint8_t kIsEdge = 1;
constexpr std::uint8_t kIdGiven = 2;
constexpr std::uint8_t kIdDrawn = 4;
constexpr std::uint8_t kSourceUnknown = 8;
constexpr std::uint8_t kTargetUnknown = 16;

using UlidBytes = decltype(Ulid::bytes);

// The last byte of PackedBlock::packed().
constexpr std::uint8_t kHasRows = 0;
constexpr std::uint8_t kHasColumns = 1;

Ulid ulid_after(const Ulid& first, std::uint64_t offset) {
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), first.bytes.data(), sizeof halves);
  const std::uint64_t low = __builtin_bswap64(halves[1]) + offset;
  halves = {__builtin_bswap64(__builtin_bswap64(halves[0]) + (low < offset ? 1 : 0)),
            __builtin_bswap64(low)};
  Ulid id;
  std::memcpy(id.bytes.data(), halves.data(), sizeof halves);
  return id;
}

void append_packed_row(const PackedRow& row, base::ByteWriter& out) {
  out.u8(static_cast<std::uint8_t>((row.is_edge ? kIsEdge : 0) | (row.id ? kIdGiven : 0) |
                                   (row.generated_id ? kIdDrawn : 0)));
  if (row.generated_id) out.array(row.generated_id->bytes);
  out.varint(row.type_number);
  if (row.id) out.bytes(*row.id);
  if (row.is_edge) {
    out.bytes(row.src);
    out.bytes(row.dst);
  }
  row.columns->append_packed_values(row.slot, out);
}

}  // namespace

PackedBlock::PackedBlock(ColumnBlock columns)
    : types_{&columns.type()},
      undrawn_(columns.has_generated_ids() ? columns.size() : 0),
      columns_(std::move(columns)) {}

PackedBlock PackedBlock::of_rows(const ColumnBlock& columns) {
  PackedBlock block;
  if (columns.size() > 0) block.types_ = {&columns.type()};
  base::ByteWriter writer;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    block.begins_.push_back(static_cast<std::uint32_t>(writer.size()));
    append_packed_row(PackedRow(columns, i), writer);
  }
  block.bytes_ = std::move(writer).take();
  block.undrawn_ = columns.has_generated_ids() ? columns.size() : 0;
  return block;
}

std::string_view PackedBlock::row_bytes(std::size_t index, std::string& scratch) const {
  if (!columns_) return row_bytes(index);
  scratch.clear();
  base::ByteWriter writer(std::move(scratch));
  append_packed_row(row(index), writer);
  return scratch = std::move(writer).take();
}

void PackedBlock::prefetch(std::size_t index, int step) const {
  if (columns_) return columns_->prefetch(columns_->slot_of(index), step == 1);
  if (step == 0) return __builtin_prefetch(&begins_[index]);
  const std::string_view bytes = row_bytes(index);
  __builtin_prefetch(&bytes.front());
  __builtin_prefetch(&bytes.back());
}

std::uint64_t PackedBlock::number_of(const schema::RecordType& type) {
  const auto found = std::find(types_.begin(), types_.end(), &type);
  if (found == types_.end()) {
    types_.push_back(&type);
    return types_.size() - 1;
  }
  return static_cast<std::uint64_t>(found - types_.begin());
}

[[gnu::flatten]] void PackedBlock::add(const schema::RecordType& type, bool is_edge,
                                       const std::optional<std::string>& id, std::string_view src,
                                       std::string_view dst, const Assigned& assigned,
                                       UnknownEndpoints unknown) {
  BRAID_ASSERT(!columns_ && bytes_.size() <= std::numeric_limits<std::uint32_t>::max());
  begins_.push_back(static_cast<std::uint32_t>(bytes_.size()));
  const bool is_drawn = !id && !type.is_keyed();
  undrawn_ += is_drawn ? 1 : 0;
  base::ByteWriter writer(std::move(bytes_));
  writer.u8(static_cast<std::uint8_t>(
      (is_edge ? kIsEdge : 0) | (id ? kIdGiven : 0) | (is_drawn ? kIdDrawn : 0) |
      (unknown.source ? kSourceUnknown : 0) | (unknown.target ? kTargetUnknown : 0)));
  if (is_drawn) writer.array(UlidBytes{});
  writer.varint(number_of(type));
  if (id) writer.bytes(*id);
  if (is_edge) {
    writer.bytes(src);
    writer.bytes(dst);
  }
  writer.varint(assigned.size());
  for (const auto& [index, value] : assigned) {
    writer.varint(index * 2 + (value.is_null() ? 1 : 0));
    if (!value.is_null()) columnar::encode_value(writer, type.properties[index].type, value);
  }
  bytes_ = std::move(writer).take();
}

UnknownEndpoints PackedBlock::unknown_endpoints(std::size_t index) const {
  if (columns_) return {};
  const auto flags = static_cast<std::uint8_t>(bytes_[begins_[index]]);
  return {(flags & kSourceUnknown) != 0, (flags & kTargetUnknown) != 0};
}

void PackedBlock::add_as(const schema::RecordType& type, const PackedBlock& from,
                         std::size_t index) {
  base::ByteReader reader(from.row_bytes(index));
  begins_.push_back(static_cast<std::uint32_t>(bytes_.size()));
  base::ByteWriter writer(std::move(bytes_));
  const std::uint8_t flags = reader.u8();
  writer.u8(static_cast<std::uint8_t>(flags & (kIsEdge | kIdGiven | kIdDrawn)));
  if ((flags & kIdDrawn) != 0) writer.raw(reader.raw(sizeof(UlidBytes)));
  reader.varint();  // the earlier type
  writer.varint(number_of(type));
  writer.raw(reader.raw(reader.remaining()));
  bytes_ = std::move(writer).take();
}

void PackedBlock::draw_ids(const Ulid& first, std::uint64_t offset) {
  if (columns_) columns_->set_first_id(ulid_after(first, offset));
  for (const std::uint32_t begin : begins_) {
    if ((static_cast<std::uint8_t>(bytes_[begin]) & kIdDrawn) == 0) continue;
    const Ulid id = ulid_after(first, offset++);
    std::memcpy(bytes_.data() + begin + 1, id.bytes.data(), id.bytes.size());
  }
}

void PackedBlock::shrink() {
  begins_.shrink_to_fit();
  bytes_.shrink_to_fit();
}

void PackedBlock::read(std::size_t index, RowWrite& out) const {
  const PackedRow parts = row(index);
  parts.read(*types_[parts.type_number], out);
}

PackedRow::PackedRow(const ColumnBlock& block, std::size_t row)
    : is_edge(block.is_edge()), columns(&block), slot(block.slot_of(row)) {
  if (block.has_ids()) id = block.id(slot);
  if (block.has_generated_ids()) generated_id = ulid_after(block.first_id(), row);
  if (!is_edge) return;
  src = block.source(slot);
  dst = block.target(slot);
}

[[gnu::flatten]] PackedRow::PackedRow(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const std::uint8_t flags = reader.u8();
  is_edge = (flags & kIsEdge) != 0;
  if ((flags & kIdDrawn) != 0) generated_id = Ulid{reader.array<UlidBytes>()};
  type_number = reader.varint();
  if ((flags & kIdGiven) != 0) id = reader.bytes();
  if (is_edge) {
    src = reader.bytes();
    dst = reader.bytes();
  }
  values = reader.raw(reader.remaining());
}

void PackedRow::read(const schema::RecordType& type, RowWrite& out) const {
  out.type = &type;
  out.is_edge = is_edge;
  out.fresh_id.clear();
  if (generated_id) out.fresh_id = generated_id->to_string();
  out.id = id;
  out.src = src;
  out.dst = dst;
  if (columns != nullptr) return columns->read_values(slot, out.assigned);
  base::ByteReader reader(values);
  out.assigned.clear();
  const std::uint64_t count = reader.varint();
  out.assigned.reserve(std::min<std::uint64_t>(count, out.type->properties.size()));
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint64_t head = reader.varint();
    if (head % 2 == 1) {
      out.assigned.emplace_back(head / 2, Value());
      continue;
    }
    auto decoded = columnar::decode_value(reader, out.type->properties[head / 2].type);
    BRAID_ASSERT(decoded.ok());  // T13: add() encoded it
    out.assigned.emplace_back(head / 2, *std::move(decoded));
  }
  BRAID_ASSERT(!reader.failed());
}

bool PackedBlock::is_edge(std::size_t index) const {
  if (columns_) return columns_->is_edge();
  return (static_cast<std::uint8_t>(bytes_[begins_[index]]) & kIsEdge) != 0;
}

bool PackedBlock::is_drawn(std::size_t index) const {
  if (columns_) return columns_->has_generated_ids();
  return (static_cast<std::uint8_t>(bytes_[begins_[index]]) & kIdDrawn) != 0;
}

const schema::RecordType& PackedBlock::type(std::size_t index) const {
  return *types_[type_number(index)];
}

std::size_t PackedBlock::type_number(std::size_t index) const {
  if (types_.size() == 1) return 0;
  base::ByteReader reader(std::string_view(bytes_).substr(begins_[index]));
  if ((reader.u8() & kIdDrawn) != 0) reader.raw(sizeof(UlidBytes));
  return reader.varint();
}

std::string PackedBlock::packed(std::size_t spare) const {
  const std::string& rows = columns_ ? columns_->bytes() : bytes_;
  base::ByteWriter writer;
  writer.reserve(rows.size() + 4 * begins_.size() + 1 + spare);
  writer.raw(rows);
  writer.raw({reinterpret_cast<const char*>(begins_.data()), 4 * begins_.size()});
  writer.u8(columns_ ? kHasColumns : kHasRows);
  return std::move(writer).take();
}

PackedBlock PackedBlock::unpacked(std::vector<const schema::RecordType*> types, std::size_t rows,
                                  std::string bytes) {
  BRAID_ASSERT(!bytes.empty());
  const bool has_columns = static_cast<std::uint8_t>(bytes.back()) == kHasColumns;
  bytes.pop_back();
  if (has_columns) return PackedBlock(ColumnBlock(*types.front(), std::move(bytes)));
  BRAID_ASSERT(bytes.size() >= 4 * rows);
  PackedBlock block;
  block.types_ = std::move(types);
  block.begins_.resize(rows);
  bytes.copy(reinterpret_cast<char*>(block.begins_.data()), 4 * rows, bytes.size() - 4 * rows);
  bytes.resize(bytes.size() - 4 * rows);
  block.bytes_ = std::move(bytes);
  return block;
}

void PackedRows::add(PackedBlock block) {
  add(std::make_shared<const PackedBlock>(std::move(block)), size_);
}

void PackedRows::add(std::shared_ptr<const PackedBlock> block, std::size_t first) {
  if (block->size() == 0) return;
  const std::size_t rows = block->size();
  parts_.push_back({std::move(block), first, size_});
  size_ += rows;
}

PackedRows::Place PackedRows::place_of(std::size_t index) const {
  BRAID_ASSERT(index < size_);
  const auto after =
      std::upper_bound(parts_.begin(), parts_.end(), index,
                       [](std::size_t left, const Part& right) { return left < right.begin; });
  const Part& part = *std::prev(after);
  return {part, index - part.begin};
}

void PackedRows::read(std::size_t index, RowWrite& out) const {
  const Place place = place_of(index);
  place.part.block->read(place.at, out);
  out.ordinal = place.part.first_ordinal + place.at;
}

const schema::RecordType& PackedRows::type(std::size_t index) const {
  const Place place = place_of(index);
  return place.part.block->type(place.at);
}

}  // namespace braid::table
