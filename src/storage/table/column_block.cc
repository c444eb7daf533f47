// SPDX-License-Identifier: Apache-2.0
#include "storage/table/column_block.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <numeric>

#include "base/util/assert.h"
#include "base/util/text_order.h"
#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"

namespace braid::table {
namespace {

// A row of such texts and names is far below the size limit of a document.
constexpr std::size_t kCellTextBytesMax = std::size_t{64} << 10U;

/// The properties of a schemaless row, if it assigns its labels and them. Otherwise null.
const Value::Object* assigned_document(const AssignedValues& assigned) {
  const bool has_both = assigned.size() == 2 && assigned[0].first == schema::kLabelsProperty &&
                        assigned[1].first == schema::kPropertiesProperty &&
                        !assigned[0].second.is_null();
  return has_both ? assigned[1].second.as<Value::Object>() : nullptr;
}

template <class T>
std::string_view memory_of_items(const std::vector<T>& items) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the bytes stay in this process
  return {reinterpret_cast<const char*>(items.data()), items.size() * sizeof(T)};
}

/// It has as many bits as the number has with its sign.
std::uint64_t zigzag_of_cell(std::uint64_t item) { return (item << 1U) ^ (0 - (item >> 63U)); }

/// The rows in the order of their ids, as far as one column shows it.
std::vector<std::size_t> order_of_ids(const ColumnRows& rows) {
  const std::vector<schema::Member>& key = rows.type->key;
  const bool has_one_key = key.size() == 1 && key[0].kind == schema::Member::Kind::property;
  std::optional<CellColumn> keys;
  for (const ColumnRows::Field& field : rows.fields) {
    if (has_one_key && field.property == key[0].property) keys = field.cells.as_ids("");
  }
  if (const CellColumn& ids = keys ? *keys : rows.ids; ids.kind() == CellKind::kText)
    return base::order_of_texts(rows.count, [&ids](std::size_t row) { return ids.text(row); });
  std::vector<std::size_t> order(rows.count);
  std::iota(order.begin(), order.end(), 0);
  return order;
}

}  // namespace

std::optional<CellKind> cell_kind_of(const columnar::PropertyType& type) {
  if (type.shape != columnar::Shape::scalar) return std::nullopt;
  switch (type.kind) {
    case columnar::ScalarKind::boolean: return CellKind::kBool;
    case columnar::ScalarKind::i32: return CellKind::kInt32;
    case columnar::ScalarKind::i64: return CellKind::kInt64;
    case columnar::ScalarKind::f64: return CellKind::kFloat;
    case columnar::ScalarKind::date: return CellKind::kDate;
    case columnar::ScalarKind::date_time: return CellKind::kDateTime;
    case columnar::ScalarKind::string: return CellKind::kText;
    default: return std::nullopt;
  }
}

void CellColumn::add_float(double number) {
  const double canonical = std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number;
  add_integer(CellKind::kFloat, std::bit_cast<std::int64_t>(canonical));
}

bool CellColumn::add(const Value& value) {
  const auto takes = [this](CellKind kind) { return kind_ == kind || kind_ == CellKind::kNull; };
  const auto add_if_taken = [&](CellKind kind, std::int64_t number) {
    if (takes(kind)) add_integer(kind, number);
    return kind_ == kind;
  };
  if (value.tag() != Value::Tag::kNone) return false;
  if (const auto* const number = value.as<std::int64_t>())
    return add_if_taken(CellKind::kInt64, *number);
  if (const auto* const string = value.as<std::string>()) {
    if (!takes(CellKind::kText) || string->size() > kCellTextBytesMax) return false;
    add_text(*string);
    return true;
  }
  if (const auto* const real = value.as<double>()) {
    if (takes(CellKind::kFloat)) add_float(*real);
    return kind_ == CellKind::kFloat;
  }
  if (const auto* const time = value.as<DateTime>())
    return add_if_taken(CellKind::kDateTime, time->ms);
  if (const auto* const date = value.as<Date>()) return add_if_taken(CellKind::kDate, date->days);
  if (const auto* const flag = value.as<bool>())
    return add_if_taken(CellKind::kBool, *flag ? 1 : 0);
  if (const auto* const number = value.as<std::int32_t>())
    return add_if_taken(CellKind::kInt32, *number);
  if (value.is_null()) add_null();
  return value.is_null();
}

std::optional<CellColumn> CellColumn::as_ids(std::string_view prefix) const {
  const bool is_text = kind_ == CellKind::kText;
  if (has_nulls() || (!is_text && kind_ != CellKind::kInt64 && kind_ != CellKind::kInt32))
    return std::nullopt;
  constexpr std::size_t kDigitsMax = 20;
  CellColumn ids;
  ids.kind_ = CellKind::kText;
  ids.items_.resize(size());
  ids.texts_.resize(texts_.size() + (size() * (prefix.size() + (is_text ? 0 : kDigitsMax))));
  char* at = ids.texts_.data();
  for (std::size_t row = 0; row < size(); ++row) {
    at = std::ranges::copy(prefix, at).out;
    if (is_text && text(row).empty()) return std::nullopt;
    at = is_text ? std::ranges::copy(text(row), at).out
                 : std::to_chars(at, at + kDigitsMax, static_cast<std::int64_t>(items_[row])).ptr;
    ids.items_[row] = static_cast<std::uint64_t>(at - ids.texts_.data());
  }
  ids.texts_.resize(ids.items_.back());
  return ids;
}

std::optional<ColumnRows> ColumnRows::like(const schema::RecordType& type, bool is_edge,
                                           bool has_id, const AssignedValues& assigned) {
  ColumnRows rows{.type = &type, .is_edge = is_edge, .has_ids = has_id};
  if (!type.is_schemaless) {
    if (assigned.size() > kFieldsMax) return std::nullopt;
    for (const auto& [property, value] : assigned) {
      if (!cell_kind_of(type.properties[property].type)) return std::nullopt;
      rows.fields.push_back({.property = property});
    }
    return rows;
  }
  const Value::Object* const document = assigned_document(assigned);
  if (document == nullptr || document->names.size() > kFieldsMax) return std::nullopt;
  rows.labels = assigned[0].second;
  for (const std::string& name : document->names) {
    if (name.size() > kCellTextBytesMax) return std::nullopt;
    rows.fields.push_back({.name = name});
  }
  return rows;
}

bool ColumnRows::add(const std::optional<std::string>& id, std::string_view src,
                     std::string_view dst, const AssignedValues& assigned) {
  if (id.has_value() != has_ids) return false;
  if (type->is_schemaless) {
    const Value::Object* const document = assigned_document(assigned);
    if (document == nullptr || document->names.size() != fields.size() ||
        assigned[0].second != labels)
      return false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (document->names[i] != fields[i].name || !fields[i].cells.add(document->values[i]))
        return false;
    }
  } else {
    if (assigned.size() != fields.size()) return false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (assigned[i].first != fields[i].property || !fields[i].cells.add(assigned[i].second))
        return false;
    }
  }
  if (id) ids.add_text(*id);
  if (is_edge) {
    sources.add_text(src);
    targets.add_text(dst);
  }
  ++count;
  return true;
}

std::size_t ColumnRows::size_bytes() const {
  std::size_t size = ids.text_bytes() + sources.text_bytes() + targets.text_bytes();
  for (const Field& field : fields) size += field.cells.text_bytes();
  return size + (count * (fields.size() + 1) * sizeof(std::uint64_t));
}

std::uint32_t ColumnBlock::append(std::string_view bytes) {
  BRAID_ASSERT(bytes_.size() + bytes.size() <= UINT32_MAX);
  return static_cast<std::uint32_t>(bytes_.append(bytes).size() - bytes.size());
}

ColumnBlock::Column ColumnBlock::append(const CellColumn& cells,
                                        std::span<const std::size_t> order) {
  Column column{.kind = cells.kind_};
  if (cells.has_nulls()) {
    std::string nulls(order.size(), 0);
    for (std::size_t slot = 0; slot < order.size(); ++slot)
      nulls[slot] = order[slot] < cells.nulls_.size() ? cells.nulls_[order[slot]] : '\0';
    column.nulls = append(nulls);
  }
  if (cells.kind_ == CellKind::kText) {
    std::vector<std::uint32_t> begins(order.size() + 1, append(cells.texts_));
    for (std::size_t slot = 0; slot < order.size(); ++slot) {
      const std::string_view text = cells.text(order[slot]);
      text.copy(&bytes_[begins[slot]], text.size());
      begins[slot + 1] = begins[slot] + static_cast<std::uint32_t>(text.size());
    }
    column.width = sizeof(std::uint32_t);
    column.items = append(memory_of_items(begins));
  } else if (cells.kind_ != CellKind::kNull) {
    std::uint64_t bits = 1;
    for (const std::uint64_t item : cells.items_) bits |= zigzag_of_cell(item);
    column.width = static_cast<std::uint8_t>((std::bit_width(bits) + 7) / 8);
    // Each number is written and read as eight bytes, so spare ones follow the last.
    std::string items((order.size() * column.width) + sizeof(std::uint64_t), 0);
    for (std::size_t slot = 0; slot < order.size(); ++slot)
      std::memcpy(&items[slot * column.width], &cells.items_[order[slot]], sizeof(std::uint64_t));
    column.items = append(items);
  }
  return column;
}

std::size_t ColumnBlock::packed_bytes(const ColumnRows& rows, const ColumnRows::Field& field) {
  const CellColumn& cells = field.cells;
  const bool is_member = rows.type->is_schemaless;
  const std::size_t heads = rows.count * (is_member ? 3 + field.name.size() : 1);
  const std::size_t values =
      cells.size() - static_cast<std::size_t>(std::ranges::count(cells.nulls_, 1));
  if (cells.kind_ == CellKind::kFloat) return heads + (values * sizeof(double));
  if (cells.kind_ == CellKind::kText || cells.kind_ <= CellKind::kBool)
    return heads + (is_member ? 0 : values);
  std::size_t sum = heads + values;
  for (const std::uint64_t item : cells.items_)
    sum += static_cast<std::size_t>(std::bit_width(zigzag_of_cell(item) | 1U) - 1) / 7;
  return sum;
}

ColumnBlock::ColumnBlock(const ColumnRows& rows)
    : type_(rows.type),
      head_{.first_id = {},
            .rows = static_cast<std::uint32_t>(rows.count),
            .columns = static_cast<std::uint32_t>(kIdColumns + rows.fields.size()),
            .is_edge = rows.is_edge,
            .has_ids = rows.has_ids} {
  const std::size_t head_bytes = sizeof(Head) + (head_.columns * sizeof(Column));
  bytes_.reserve(head_bytes + rows.size_bytes() + (rows.count * head_.columns));
  bytes_.resize(head_bytes);
  if (type_->is_schemaless) {
    base::ByteWriter labels;
    labels.varint(schema::kLabelsProperty * 2);
    columnar::encode_value(labels, type_->properties[schema::kLabelsProperty].type, rows.labels);
    head_.labels = append(labels.view());
    head_.labels_size = static_cast<std::uint32_t>(labels.size());
    head_.value_bytes = head_.rows * (head_.labels_size + 3);
  }
  const std::vector<std::size_t> order = order_of_ids(rows);
  if (!std::ranges::is_sorted(order)) {
    std::vector<std::uint32_t> slots(order.size());
    for (std::uint32_t slot = 0; slot < order.size(); ++slot) slots[order[slot]] = slot;
    head_.slots = append(memory_of_items(slots));
  }
  columns_ = {append(rows.ids, order), append(rows.sources, order), append(rows.targets, order)};
  for (const ColumnRows::Field& field : rows.fields) {
    Column& column = columns_.emplace_back(append(field.cells, order));
    column.property = static_cast<std::uint32_t>(field.property);
    column.name = append(field.name);
    column.name_size = static_cast<std::uint32_t>(field.name.size());
    head_.value_bytes += static_cast<std::uint32_t>(packed_bytes(rows, field));
  }
  std::memcpy(bytes_.data(), &head_, sizeof(Head));
  std::memcpy(&bytes_[sizeof(Head)], columns_.data(), columns_.size() * sizeof(Column));
  if (bytes_.capacity() > bytes_.size() + (bytes_.size() / 8)) bytes_.shrink_to_fit();
}

ColumnBlock::ColumnBlock(const schema::RecordType& type, std::string bytes)
    : type_(&type), bytes_(std::move(bytes)) {
  BRAID_ASSERT(bytes_.size() >= sizeof(Head));
  std::memcpy(&head_, bytes_.data(), sizeof(Head));
  BRAID_ASSERT((bytes_.size() - sizeof(Head)) / sizeof(Column) >= head_.columns);
  columns_.resize(head_.columns);
  std::memcpy(columns_.data(), &bytes_[sizeof(Head)], columns_.size() * sizeof(Column));
}

void ColumnBlock::set_first_id(const Ulid& id) {
  head_.first_id = id;
  std::memcpy(bytes_.data(), &head_, sizeof(Head));
}

Value ColumnBlock::value(const Column& column, std::size_t slot) const {
  if (is_null(column, slot)) return {};
  switch (column.kind) {
    case CellKind::kBool: return integer(column, slot) != 0;
    case CellKind::kInt32: return static_cast<std::int32_t>(integer(column, slot));
    case CellKind::kInt64: return integer(column, slot);
    case CellKind::kFloat: return std::bit_cast<double>(integer(column, slot));
    case CellKind::kDate: return Date{static_cast<std::int32_t>(integer(column, slot))};
    case CellKind::kDateTime: return DateTime{integer(column, slot)};
    case CellKind::kText: return std::string(text(column, slot));
    case CellKind::kNull: break;
  }
  return {};
}

void ColumnBlock::read_values(std::size_t slot, AssignedValues& out) const {
  out.clear();
  if (!type_->is_schemaless) {
    out.reserve(fields().size());
    for (const Column& column : fields()) out.emplace_back(column.property, value(column, slot));
    return;
  }
  base::ByteReader in(packed_labels().substr(1));
  Result<Value> labels =
      columnar::decode_value(in, type_->properties[schema::kLabelsProperty].type);
  BRAID_ASSERT(labels.ok());  // T13
  Value::Object document;
  document.names.reserve(fields().size());
  document.values.reserve(fields().size());
  for (const Column& column : fields()) {
    document.names.emplace_back(name_of(column));
    document.values.push_back(value(column, slot));
  }
  out.emplace_back(schema::kLabelsProperty, *std::move(labels));
  out.emplace_back(schema::kPropertiesProperty, std::move(document));
}

void ColumnBlock::append_document(std::size_t slot, bool with_nulls, base::ByteWriter& out) const {
  using Kind = columnar::DocumentView::Kind;
  constexpr std::array kKinds = {Kind::kNull,  Kind::kBool, Kind::kInteger,  Kind::kInteger,
                                 Kind::kFloat, Kind::kDate, Kind::kDateTime, Kind::kString};
  columnar::begin_object(out);
  for (const Column& column : fields()) {
    columnar::DocumentView view{.kind = kKinds.at(static_cast<std::size_t>(column.kind))};
    if (is_null(column, slot)) {
      if (!with_nulls) continue;
      view.kind = Kind::kNull;
    } else if (column.kind == CellKind::kText) {
      view.bytes = text(column, slot);
    } else {
      view.integer = integer(column, slot);
      view.real = std::bit_cast<double>(view.integer);
    }
    columnar::append_member(out, name_of(column), view);
  }
}

void ColumnBlock::append_packed_values(std::size_t slot, base::ByteWriter& out) const {
  if (type_->is_schemaless) {
    base::ByteWriter document;
    document.reserve(packed_bytes(slot) + (fields().size() * sizeof(std::uint64_t)));
    append_document(slot, /*with_nulls=*/true, document);
    out.varint(2);
    out.raw(packed_labels());
    out.varint(schema::kPropertiesProperty * 2);
    out.bytes(document.view());
    return;
  }
  out.varint(fields().size());
  for (const Column& column : fields()) {
    const bool has_value = !is_null(column, slot);
    out.varint((column.property * 2) + (has_value ? 0 : 1));
    if (has_value && column.kind == CellKind::kText) {
      out.bytes(text(column, slot));
    } else if (has_value) {
      columnar::encode_value(out, type_->properties[column.property].type, value(column, slot));
    }
  }
}

std::size_t ColumnBlock::packed_bytes(std::size_t slot) const {
  std::size_t size = head_.value_bytes / head_.rows;
  for (const Column& column : fields())
    size += column.kind == CellKind::kText ? text(column, slot).size() : 0;
  return size;
}

std::size_t ColumnBlock::packed_bytes() const {
  const std::size_t id_bytes = has_generated_ids() ? sizeof(Ulid) : 0;
  std::size_t sum = head_.value_bytes + (size() * (3 + id_bytes));
  for (const Column& column : columns_) {
    if (column.kind == CellKind::kText)
      sum += offset_at(column.items, size()) - offset_at(column.items, 0);
  }
  return sum;
}

void ColumnBlock::prefetch(std::size_t slot, bool of_texts) const {
  for (const Column& column : columns_) {
    if (!of_texts) {
      __builtin_prefetch(&bytes_[column.items + (slot * column.width)]);
      if (column.nulls != 0) __builtin_prefetch(&bytes_[column.nulls + slot]);
    } else if (column.kind == CellKind::kText) {
      __builtin_prefetch(text(column, slot).data());
    }
  }
}

}  // namespace braid::table
