// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_view.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "base/util/assert.h"
#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"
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

Value value_of_cell(const CellView& cell) {
  if (cell.is_null) return {};
  switch (cell.kind) {
    case CellView::Kind::kText: return std::string(cell.bytes);
    case CellView::Kind::kInt32: return static_cast<std::int32_t>(cell.integer);
    case CellView::Kind::kInt64: return cell.integer;
    case CellView::Kind::kDocument: return *columnar::decode_document(cell.bytes);  // T13
    default: return cell.value;
  }
}

bool is_unique_label(const schema::RecordType& type, std::string_view label) {
  const schema::LabelConstraints* const found = type.by_label.find(label);
  return found != nullptr && !found->uniques.empty();
}

}  // namespace

bool has_unique_label(const schema::RecordType& type, const Value& labels) {
  if (const auto* const name = labels.as<std::string>()) return is_unique_label(type, *name);
  const auto* const list = labels.as<Value::List>();
  return list != nullptr && std::ranges::any_of(*list, [&](const Value& label) {
           return has_unique_label(type, label);
         });
}

bool copy_unique_values(const schema::RecordType& type, const RowView& row, RowImage& out) {
  if (type.uniques.empty()) return false;
  out.values.resize(type.properties.size());
  if (type.is_schemaless) {
    const CellView& labels = row.cells[schema::kLabelsProperty];
    const bool is_edge = labels.kind == CellView::Kind::kText;
    if (is_edge ? !is_unique_label(type, labels.bytes) : !has_unique_label(type, labels.value))
      return false;
    std::ranges::transform(row.cells, out.values.begin(), value_of_cell);
  }
  out.id = row.id;
  out.src = row.src;
  out.dst = row.dst;
  if (type.is_schemaless) return true;
  for (const auto& members : type.uniques) {
    for (const schema::Member& member : members) {
      if (member.kind == schema::Member::Kind::property)
        out.values[member.property] = value_of_cell(row.cells[member.property]);
    }
  }
  return true;
}

RowViewReader::RowViewReader(const schema::RecordType& type) : type_(type) {
  for (const schema::Property& property : type.properties)
    view_.cells.emplace_back().kind = view_kind_of(property.type);
  if (type.key.size() == 1 && type.key[0].kind == schema::Member::Kind::property &&
      view_.cells[type.key[0].property].kind < CellView::Kind::kDocument)
    key_ = type.key[0].property;
}

// Consecutive ids mostly differ only in their last ten bits, which are two digits.
std::string_view RowViewReader::generated_id(const Ulid& id) {
  constexpr std::string_view kUlidDigits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
  const unsigned tail = (id.bytes[14] * 256U) + id.bytes[15];
  if (std::memcmp(id.bytes.data(), ulid_.bytes.data(), 14) != 0 ||
      tail / 1024 != ulid_.bytes[14] / 4U) {
    ulid_ = id;
    id_ = ulid_.to_string();
  }
  id_[24] = kUlidDigits[tail / 32 % 32];
  id_[25] = kUlidDigits[tail % 32];
  return id_;
}

std::optional<std::string_view> RowViewReader::text_of_key() {
  const CellView& key = view_.cells[*key_];
  if (key.is_null) return std::nullopt;
  if (key.kind == CellView::Kind::kText) return key.bytes;
  return std::string_view(id_.data(),
                          std::to_chars(id_.data(), id_.data() + id_.size(), key.integer).ptr);
}

std::optional<std::string_view> RowViewReader::id_of(const PackedRow& row) {
  if (row.generated_id) return generated_id(*row.generated_id);
  if (!type_.is_keyed()) return row.id;
  if (!key_ || row.id) return std::nullopt;
  if (row.columns != nullptr) {
    for (const ColumnBlock::Column& column : row.columns->fields()) {
      if (column.property != *key_) continue;
      read_column(row, column);
      return text_of_key();
    }
    return std::nullopt;
  }
  base::ByteReader in(row.values);
  for (std::uint64_t left = in.varint(); left > 0; --left) {
    if (read_cell(row.values, in) == *key_) return text_of_key();
  }
  return std::nullopt;
}

void RowViewReader::read_column(const PackedRow& row, const ColumnBlock::Column& column) {
  const ColumnBlock& block = *row.columns;
  CellView& cell = view_.cells[column.property];
  cell.is_null = block.is_null(column, row.slot);
  if (cell.is_null) return;
  if (cell.kind == CellView::Kind::kText) {
    cell.bytes = block.text(column, row.slot);
  } else if (cell.kind == CellView::Kind::kValue) {
    cell.value = block.value(column, row.slot);
  } else {
    cell.integer = block.integer(column, row.slot);
  }
}

// A column has the type of its property, and a document of columns is always valid.
bool RowViewReader::read_columns(const PackedRow& row) {
  if (!type_.is_schemaless) {
    for (const ColumnBlock::Column& column : row.columns->fields()) read_column(row, column);
    for (std::size_t i = 0; i < view_.cells.size(); ++i) {
      if (view_.cells[i].is_null && !is_valid(i)) return false;
    }
    return true;
  }
  base::ByteReader labels(row.columns->packed_labels());
  read_cell(row.columns->packed_labels(), labels);
  document_.clear();
  base::ByteWriter document(std::move(document_));
  row.columns->append_document(row.slot, /*with_nulls=*/false, document);
  document_ = std::move(document).take();
  CellView& properties = view_.cells[schema::kPropertiesProperty];
  properties.is_null = false;
  properties.bytes = document_;
  return is_valid(schema::kLabelsProperty);
}

std::size_t RowViewReader::read_cell(std::string_view values, base::ByteReader& in) {
  const std::uint64_t head = in.varint();
  const std::size_t property = head / 2;
  CellView& cell = view_.cells[property];
  cell.is_null = head % 2 == 1;
  if (cell.is_null) return property;
  if (cell.kind == CellView::Kind::kText || cell.kind == CellView::Kind::kDocument) {
    cell.bytes = in.bytes();
  } else if (cell.kind < CellView::Kind::kDocument) {
    const std::uint64_t zigzag = in.varint();
    cell.integer = static_cast<std::int64_t>((zigzag >> 1U) ^ (0 - (zigzag & 1U)));
  } else if (!labels_.empty() && values.substr(in.offset()).starts_with(labels_)) {
    in.raw(labels_.size());
  } else {
    const std::size_t begin = in.offset();
    Result<Value> decoded = columnar::decode_value(in, type_.properties[property].type);
    BRAID_ASSERT(decoded.ok());  // T13
    cell.value = *std::move(decoded);
    if (type_.is_schemaless)
      labels_ =
          is_valid_value(property, cell.value) ? values.substr(begin, in.offset() - begin) : "";
  }
  return property;
}

bool RowViewReader::take_plain_document(CellView& cell) {
  constexpr std::size_t kBytesMax = std::size_t{1} << 20U;
  using enum columnar::DocumentView::Kind;
  bool is_plain = cell.bytes.size() <= kBytesMax;
  // The members from `kept` up to `next` are still to be copied, if any is null.
  std::size_t kept = 0;
  std::size_t next = 1;
  document_.clear();
  const auto check = [&](std::string_view, std::string_view value) {
    const columnar::DocumentView view = columnar::view_document(value);
    const auto end = static_cast<std::size_t>(value.data() + value.size() - cell.bytes.data());
    if (view.kind == kNull) {
      document_.append(cell.bytes.substr(kept, next - kept));
      kept = end;
    } else if (view.kind == kList) {
      const auto floats = columnar::floats_in(view);
      is_plain = is_plain && (view.bytes.empty() || (floats && floats->is_finite()));
    } else {
      is_plain =
          is_plain && (view.kind == kString || view.kind == kInteger || view.kind == kFloat ||
                       view.kind == kBool || view.kind == kDate || view.kind == kDateTime);
    }
    next = end;
  };
  if (!columnar::for_each_member(cell.bytes, check) || !is_plain) return false;
  if (kept > 0) cell.bytes = document_.append(cell.bytes.substr(kept));
  return true;
}

bool RowViewReader::is_valid(std::size_t property) {
  CellView& cell = view_.cells[property];
  if (cell.is_null) return type_.properties[property].type.nullable && !type_.is_schemaless;
  if (cell.kind < CellView::Kind::kDocument) return !type_.is_schemaless || !cell.bytes.empty();
  if (cell.kind == CellView::Kind::kValue)
    return !labels_.empty() || is_valid_value(property, cell.value);
  return (type_.is_schemaless && take_plain_document(cell)) ||
         is_valid_value(property, value_of_cell(cell));
}

bool RowViewReader::is_valid_value(std::size_t property, const Value& value) const {
  return check_assigned(type_, property, value) &&
         (!type_.is_schemaless || check_schemaless_column(property, value));
}

const RowView* RowViewReader::read(const PackedRow& row, std::string_view id) {
  if (!type_.ranges.empty() || !type_.checks.empty() || type_.has_named_value_constraints ||
      id.empty() || std::max({id.size(), row.src.size(), row.dst.size()}) > kRowIdBytesMax)
    return nullptr;
  view_.id = id;
  view_.src = row.src;
  view_.dst = row.dst;
  for (CellView& cell : view_.cells) cell.is_null = true;
  if (row.columns != nullptr) return read_columns(row) ? &view_ : nullptr;
  base::ByteReader in(row.values);
  for (std::uint64_t left = in.varint(); left > 0; --left) read_cell(row.values, in);
  for (std::size_t i = 0; i < view_.cells.size(); ++i) {
    if (!is_valid(i)) return nullptr;
  }
  return &view_;
}

}  // namespace braid::table
