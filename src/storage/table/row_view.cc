// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_view.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "base/util/assert.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

CellView::Kind view_kind_of(const columnar::PropertyType& type) {
  if (type.shape != columnar::Shape::scalar) return CellView::Kind::kValue;
  switch (type.kind) {
    case columnar::ScalarKind::string: return CellView::Kind::kText;
    case columnar::ScalarKind::i32: return CellView::Kind::kInt32;
    case columnar::ScalarKind::i64: return CellView::Kind::kInt64;
    case columnar::ScalarKind::json: return CellView::Kind::kDocument;
    default: return CellView::Kind::kValue;
  }
}

}  // namespace

RowViewReader::RowViewReader(const schema::RecordType& type) : type_(type) {
  for (const schema::Property& property : type.properties)
    view_.cells.emplace_back().kind = view_kind_of(property.type);
  if (type.key.size() == 1 && type.key[0].kind == schema::Member::Kind::property &&
      view_.cells[type.key[0].property].kind < CellView::Kind::kDocument)
    key_ = type.key[0].property;
}

// Consecutive ids mostly differ only in their last ten bits, which are two digits.
std::string_view RowViewReader::generated_id(std::string_view bytes) {
  constexpr std::string_view kUlidDigits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
  const unsigned tail =
      static_cast<std::uint8_t>(bytes[14]) * 256U + static_cast<std::uint8_t>(bytes[15]);
  if (std::memcmp(bytes.data(), ulid_.bytes.data(), 14) != 0 ||
      tail / 1024 != ulid_.bytes[14] / 4U) {
    std::memcpy(ulid_.bytes.data(), bytes.data(), ulid_.bytes.size());
    id_ = ulid_.to_string();
  }
  id_[24] = kUlidDigits[tail / 32 % 32];
  id_[25] = kUlidDigits[tail % 32];
  return id_;
}

std::optional<std::string_view> RowViewReader::id_of(const PackedRow& row) {
  if (!row.generated_id.empty()) return generated_id(row.generated_id);
  if (!type_.is_keyed()) return row.id;
  if (!key_ || row.id) return std::nullopt;
  base::ByteReader in(row.values);
  for (std::uint64_t left = in.varint(); left > 0; --left) {
    if (read_cell(in) != *key_) continue;
    const CellView& key = view_.cells[*key_];
    if (key.is_null) break;
    if (key.kind == CellView::Kind::kText) return key.bytes;
    return std::string_view(id_.data(),
                            std::to_chars(id_.data(), id_.data() + id_.size(), key.integer).ptr);
  }
  return std::nullopt;
}

std::size_t RowViewReader::read_cell(base::ByteReader& in) {
  const std::uint64_t head = in.varint();
  const std::size_t property = head / 2;
  CellView& cell = view_.cells[property];
  cell.is_null = head % 2 == 1;
  if (cell.is_null) return property;
  if (cell.kind == CellView::Kind::kText) {
    cell.bytes = in.bytes();
  } else if (cell.kind < CellView::Kind::kDocument) {
    const std::uint64_t zigzag = in.varint();
    cell.integer = static_cast<std::int64_t>((zigzag >> 1U) ^ (0 - (zigzag & 1U)));
  } else {
    if (cell.kind == CellView::Kind::kDocument) cell.bytes = base::ByteReader(in).bytes();
    Result<Value> decoded = columnar::decode_value(in, type_.properties[property].type);
    BRAID_ASSERT(decoded.ok());  // T13
    cell.value = *std::move(decoded);
  }
  return property;
}

bool RowViewReader::is_valid(std::size_t property) const {
  const CellView& cell = view_.cells[property];
  if (cell.is_null) return type_.properties[property].type.nullable && !type_.is_schemaless;
  if (cell.kind < CellView::Kind::kDocument) return !type_.is_schemaless || !cell.bytes.empty();
  return check_assigned(type_, property, cell.value) &&
         (!type_.is_schemaless || check_schemaless_column(property, cell.value));
}

const RowView* RowViewReader::read(const PackedRow& row, std::string_view id) {
  if (!type_.ranges.empty() || !type_.checks.empty() || id.empty() ||
      std::max({id.size(), row.src.size(), row.dst.size()}) > kRowIdBytesMax)
    return nullptr;
  view_.id = id;
  view_.src = row.src;
  view_.dst = row.dst;
  for (CellView& cell : view_.cells) cell.is_null = true;
  base::ByteReader in(row.values);
  for (std::uint64_t left = in.varint(); left > 0; --left) read_cell(in);
  for (std::size_t i = 0; i < view_.cells.size(); ++i) {
    if (!is_valid(i)) return nullptr;
  }
  return &view_;
}

}  // namespace braid::table
