// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/cell_decoder.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include <simdjson.h>

#include "base/value/document.h"
#include "base/value/float_list.h"
#include "base/value/value_text.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/arrow/scalars.h"

namespace braid::tabular::arrow {
namespace {

constexpr std::uint32_t kInlineBytesMax = 12;
// A row may take a quarter of the memory of a load.
constexpr std::uint64_t kElementBytes = load::kElementPeakBytes / 4;

/// Zero if the bytes are too few.
template <class T>
T read_as(std::string_view bytes, std::size_t offset = 0) {
  T value = {};
  if (bytes.size() >= offset + sizeof(T))
    std::memcpy(static_cast<void*>(&value), &bytes[offset], sizeof(T));
  return value;
}

std::int64_t signed_of(std::string_view bytes) {
  switch (bytes.size()) {
    case 1: return read_as<std::int8_t>(bytes);
    case 2: return read_as<std::int16_t>(bytes);
    case 4: return read_as<std::int32_t>(bytes);
    default: return read_as<std::int64_t>(bytes);
  }
}

std::uint64_t unsigned_of(std::string_view bytes) {
  switch (bytes.size()) {
    case 1: return read_as<std::uint8_t>(bytes);
    case 2: return read_as<std::uint16_t>(bytes);
    case 4: return read_as<std::uint32_t>(bytes);
    default: return read_as<std::uint64_t>(bytes);
  }
}

Value interval_value(std::string_view bytes, std::int64_t unit_ns) {
  const auto first = read_as<std::int32_t>(bytes);
  const auto second = read_as<std::int32_t>(bytes, 4);
  if (bytes.size() == 8) return duration_value(0, first, second, kMillisecondNs);
  return duration_value(first, second, read_as<std::int64_t>(bytes, 8), unit_ns);
}

/// Null if it is out of range.
Value temporal_value(const Field& field, std::string_view bytes) {
  const std::int64_t count = signed_of(bytes);
  switch (field.kind) {
    case Kind::kDate:
      if (count == INT32_MAX || count == -INT32_MAX) {
        if (field.layout == Layout::kDuckDb) return {};  // infinity
      }
      return date_value(count, field.unit_ns);
    case Kind::kTime: return time_value(count, field.unit_ns, false);
    case Kind::kUtcTime: return time_value(count >> 24, field.unit_ns, true);
    case Kind::kTimestamp:
      if (count == INT64_MAX || count == -INT64_MAX) {
        if (field.layout == Layout::kDuckDb) return {};  // infinity
      }
      return timestamp_value(count, field.unit_ns);
    case Kind::kDuration: return duration_value(0, 0, count, field.unit_ns);
    default: return interval_value(bytes, field.unit_ns);
  }
}

/// False also if the bitmap is too short.
bool has_no_nulls(std::string_view validity, std::uint64_t begin, std::uint64_t end) {
  if (validity.empty()) return true;
  if (end > validity.size() * 8) return false;
  while (begin < end) {
    const auto bits = static_cast<std::uint8_t>(validity[begin / 8]);
    const bool is_whole = begin % 8 == 0 && end - begin >= 8;
    if (is_whole ? bits != UINT8_MAX : (bits & (1U << (begin % 8))) == 0) return false;
    begin += is_whole ? 8 : 1;
  }
  return true;
}

bool is_decimal_field(const Field& field) {
  const bool is_encoded = field.kind == Kind::kDictionary || field.kind == Kind::kRunEnds;
  return is_encoded ? is_decimal_field(field.children[1]) : field.kind == Kind::kDecimal;
}

std::string member_name(const Value& key) {
  if (const auto* text = key.as<std::string>()) return *text;
  std::string json;
  columnar::append_json(json, key);
  return json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

}  // namespace

Fault CellDecoder::decode(const Field& field, const ArrayView& array, std::uint64_t index,
                          Cell& cell, std::string& scratch) {
  fault_ = Fault::kNone;
  cell.kind = Cell::Kind::kNull;
  cell.text = {};
  Slot slot = {.field = &field, .array = &array, .index = index};
  if (!resolve(slot)) return fault_;
  const Kind kind = slot.field->kind;
  if (kind == Kind::kString || kind == Kind::kJson) {
    cell.kind = kind == Kind::kJson ? Cell::Kind::kJson : Cell::Kind::kString;
    cell.text = text_of(slot);
  } else if (kind == Kind::kDecimal || kind == Kind::kUuid || kind == Kind::kIntegerUuid) {
    cell.kind = kind == Kind::kDecimal ? Cell::Kind::kJson : Cell::Kind::kString;
    const Value value = fixed_width(slot);
    if (const auto* text = value.as<std::string>()) cell.text = scratch = *text;
  } else if (kind == Kind::kList && is_decimal_field(slot.field->children[0])) {
    cell.kind = Cell::Kind::kJson;
    cell.text = scratch = decimals_of(slot);
  } else {
    cell.kind = Cell::Kind::kValue;
    cell.value = kind == Kind::kList ? list_of(slot, /*may_pack=*/true) : value_of(slot);
  }
  if (fault_ != Fault::kNone) cell.kind = Cell::Kind::kNull;
  return fault_;
}

void CellDecoder::measure(const Field& field, const ArrayView& array, std::uint64_t index) {
  Slot slot = {.field = &field, .array = &array, .index = index};
  if (!spend(1) || !resolve(slot)) return;
  const Kind kind = slot.field->kind;
  if (kind == Kind::kString || kind == Kind::kJson || kind == Kind::kBinary)
    spend(bytes_of(slot).size());
  const Range range =
      kind == Kind::kList || kind == Kind::kMap ? range_of(slot) : Range{slot.index, 1};
  for (std::size_t i = 0; i < slot.field->children.size(); ++i) {
    if (kind == Kind::kStruct) spend(slot.field->children[i].name.size());
    for (std::uint64_t at = 0; at < range.size && fault_ == Fault::kNone; ++at)
      measure(slot.field->children[i], slot.array->children[i], range.begin + at);
  }
}

CellDecoder::Slot CellDecoder::child(const Slot& slot, std::size_t number, std::uint64_t index) {
  return {.field = &slot.field->children[number],
          .array = &slot.array->children[number],
          .index = index};
}

bool CellDecoder::fail(Fault fault) {
  if (fault_ == Fault::kNone) fault_ = fault;
  return false;
}

bool CellDecoder::spend(std::uint64_t bytes) {
  if (bytes > remaining_bytes_) return fail(Fault::kTooLarge);
  remaining_bytes_ -= bytes;
  return true;
}

std::string_view CellDecoder::slice(std::string_view buffer, Range range) {
  if (range.begin <= buffer.size() && range.size <= buffer.size() - range.begin)
    return {buffer.data() + range.begin, range.size};
  fail(Fault::kDamaged);
  return {};
}

bool CellDecoder::bit(std::string_view buffer, std::uint64_t index) {
  if (index / 8 >= buffer.size()) return fail(Fault::kDamaged);
  return (static_cast<std::uint8_t>(buffer[index / 8]) & (1U << (index % 8))) != 0;
}

std::string_view CellDecoder::item(const Slot& slot) {
  return slice(slot.array->items, {slot.index * slot.field->width, slot.field->width});
}

bool CellDecoder::resolve(Slot& slot) {
  while (fault_ == Fault::kNone && slot.field->kind != Kind::kNull) {
    if (slot.index >= slot.array->length) return fail(Fault::kDamaged);
    if (!slot.array->validity.empty() && !bit(slot.array->validity, slot.index)) return false;
    if (slot.field->kind == Kind::kDictionary) {
      if (!follow_dictionary(slot)) return fail(Fault::kDamaged);
    } else if (slot.field->kind == Kind::kRunEnds) {
      follow_run(slot);
    } else {
      return true;
    }
  }
  return false;
}

bool CellDecoder::follow_dictionary(Slot& slot) {
  const std::string_view bytes = item(slot);
  if (!slot.array->dictionary) return false;
  if (slot.field->children[0].kind == Kind::kSigned && signed_of(bytes) < 0) return false;
  const std::uint64_t index = unsigned_of(bytes);
  const DictionaryPart& part =
      *(std::ranges::upper_bound(*slot.array->dictionary, index, {}, &DictionaryPart::first_index) -
        1);
  slot = {.field = &slot.field->children[1],
          .array = &part.values->arrays.front(),
          .index = index - part.first_index};
  return true;
}

void CellDecoder::follow_run(Slot& slot) {
  std::uint64_t low = 0;
  std::uint64_t high = slot.array->children[0].length;
  while (low < high) {
    const std::uint64_t middle = low + ((high - low) / 2);
    if (unsigned_of(item(child(slot, 0, middle))) <= slot.index) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  slot = child(slot, 1, low);
}

CellDecoder::Range CellDecoder::range_of(const Slot& slot) {
  const Field& field = *slot.field;
  if (field.layout == Layout::kFixed) return {slot.index * field.list_size, field.list_size};
  const std::string_view entry = item(slot);
  const std::uint64_t begin = unsigned_of(entry);
  if (field.layout == Layout::kDuckDb) return {begin, read_as<std::uint64_t>(entry, 8)};
  if (field.layout == Layout::kViews)
    return {begin,
            unsigned_of(slice(slot.array->data[0], {slot.index * field.width, field.width}))};
  const std::uint64_t end = unsigned_of(item({slot.field, slot.array, slot.index + 1}));
  if (end < begin) fail(Fault::kDamaged);
  return {begin, end - begin};
}

std::string_view CellDecoder::bytes_of(const Slot& slot) {
  const Layout layout = slot.field->layout;
  if (layout == Layout::kOffsets) return slice(slot.array->data[0], range_of(slot));
  const std::string_view entry = item(slot);
  if (layout == Layout::kFixed) return entry;
  const auto size = read_as<std::uint32_t>(entry);
  if (size <= kInlineBytesMax) return slice(entry, {4, size});
  if (layout == Layout::kDuckDb) return {read_as<const char*>(entry, 8), size};
  const auto buffer = read_as<std::uint32_t>(entry, 8);
  return slice(buffer < slot.array->data.size() ? slot.array->data[buffer] : std::string_view(),
               {read_as<std::uint32_t>(entry, 12), size});
}

std::string_view CellDecoder::text_of(const Slot& slot) {
  const std::string_view text = bytes_of(slot);
  if (text.empty() || !spend(text.size())) return "";
  // DuckDB validates plain strings itself.
  if (slot.field->layout == Layout::kDuckDb && slot.field->kind == Kind::kString) return text;
  if (simdjson::validate_utf8(text)) return text;
  fail(Fault::kNotUtf8);
  return "";
}

Value CellDecoder::exact(Slot slot) { return resolve(slot) ? value_of(slot) : Value(); }

Value CellDecoder::nested(Slot slot) {
  Value value = exact(slot);
  if (value.is_null() || !is_decimal_field(*slot.field)) return value;
  return decimal_value(*value.as<std::string>());
}

std::string CellDecoder::decimals_of(const Slot& slot) {
  const Range range = range_of(slot);
  if (range.size > slot.array->children[0].length) fail(Fault::kDamaged);
  if (fault_ != Fault::kNone || !spend(range.size * kElementBytes)) return {};
  std::string json = "[";
  for (std::uint64_t i = 0; i < range.size && fault_ == Fault::kNone; ++i) {
    const Value element = exact(child(slot, 0, range.begin + i));
    if (i > 0) json += ',';
    json += element.is_null() ? "null" : *element.as<std::string>();
  }
  return json + ']';
}

Value CellDecoder::value_of(const Slot& slot) {
  switch (slot.field->kind) {
    case Kind::kString:
    case Kind::kJson: return std::string(text_of(slot));
    case Kind::kBinary: {
      const std::string_view bytes = bytes_of(slot);
      return spend(bytes.size()) ? Value(Blob{std::string(bytes)}) : Value();
    }
    case Kind::kList: return list_of(slot);
    case Kind::kMap: return map_of(slot);
    case Kind::kStruct: return struct_of(slot);
    default: return fixed_width(slot);
  }
}

Value CellDecoder::fixed_width(const Slot& slot) {
  const Field& field = *slot.field;
  const std::string_view bytes = item(slot);
  if (fault_ != Fault::kNone) return {};
  switch (field.kind) {
    case Kind::kBool: return field.width == 0 ? bit(slot.array->items, slot.index) : bytes[0] != 0;
    case Kind::kSigned:
      if (field.width == 8) return signed_of(bytes);
      return static_cast<std::int32_t>(signed_of(bytes));
    case Kind::kUnsigned:
      if (field.width == 8) return unsigned_of(bytes);
      return static_cast<std::uint32_t>(unsigned_of(bytes));
    case Kind::kFloat:
      if (field.width == 8) return read_as<double>(bytes);
      return field.width == 4 ? read_as<float>(bytes)
                              : from_half_float(read_as<std::uint16_t>(bytes));
    case Kind::kDecimal: return decimal_text(bytes, field.scale);
    case Kind::kUuid: return uuid_text(bytes);
    case Kind::kIntegerUuid: {
      std::string ordered(bytes.rbegin(), bytes.rend());
      ordered[0] = static_cast<char>(static_cast<std::uint8_t>(ordered[0]) ^ 0x80U);
      return uuid_text(ordered);
    }
    default: break;
  }
  Value value = temporal_value(field, bytes);
  if (value.is_null()) fail(Fault::kOutOfRange);
  return value;
}

std::string_view CellDecoder::floats_of(const Slot& list, Range range) {
  const Field& field = list.field->children[0];
  const ArrayView& array = list.array->children[0];
  if (field.kind != Kind::kFloat || field.width < sizeof(float)) return {};
  const std::uint64_t length =
      std::min<std::uint64_t>(array.length, array.items.size() / field.width);
  if (range.size > length || range.begin > length - range.size ||
      !has_no_nulls(array.validity, range.begin, range.begin + range.size))
    return {};
  return array.items.substr(range.begin * field.width, range.size * field.width);
}

Value CellDecoder::list_of(const Slot& slot, bool may_pack) {
  const Range range = range_of(slot);
  if (range.size > slot.array->children[0].length) fail(Fault::kDamaged);
  if (fault_ != Fault::kNone || !spend(range.size * kElementBytes)) return {};
  const std::string_view floats = floats_of(slot, range);
  if (may_pack && !floats.empty() && floats.size() == range.size * sizeof(float)) {
    Value::Vector vector(range.size);
    std::memcpy(vector.data(), floats.data(), floats.size());
    return vector;
  }
  if (floats.size() == range.size * sizeof(double))
    return columnar::float_list({floats, columnar::FloatSpan::Layout::kDoubles});
  Value::List elements;
  elements.reserve(range.size);
  for (std::uint64_t i = 0; i < range.size && fault_ == Fault::kNone; ++i)
    elements.push_back(nested(child(slot, 0, range.begin + i)));
  return elements;
}

Value CellDecoder::map_of(const Slot& slot) {
  const Range range = range_of(slot);
  if (range.size > slot.array->children[0].length) fail(Fault::kDamaged);
  if (fault_ != Fault::kNone || !spend(range.size * 2 * kElementBytes)) return {};
  const Slot entries = child(slot, 0, 0);
  Value::Object object;
  for (std::uint64_t i = 0; i < range.size && fault_ == Fault::kNone; ++i) {
    object.names.push_back(member_name(exact(child(entries, 0, range.begin + i))));
    spend(object.names.back().size());
    object.values.push_back(nested(child(entries, 1, range.begin + i)));
  }
  return with_distinct_keys(std::move(object));
}

Value CellDecoder::struct_of(const Slot& slot) {
  Value::Object object;
  for (std::size_t i = 0; i < slot.field->children.size(); ++i) {
    const std::string& name = slot.field->children[i].name;
    if (!spend(kElementBytes + name.size())) return {};
    object.names.push_back(name);
    object.values.push_back(nested(child(slot, i, slot.index)));
  }
  return with_distinct_keys(std::move(object));
}

Value CellDecoder::with_distinct_keys(Value::Object object) {
  const std::size_t count = object.names.size();
  columnar::sort_members(object);
  if (object.names.size() != count) fail(Fault::kDuplicateKey);
  return object;
}

}  // namespace braid::tabular::arrow
