// SPDX-License-Identifier: Apache-2.0
#include "base/value/document.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>
#include <vector>

#include <simdjson.h>

#include "base/util/assert.h"
#include "base/value/document_text.h"
#include "base/value/large_value.h"
#include "base/value/value_codec.h"

namespace braid::columnar {
namespace {

/// The first byte of an encoded document. These numbers are stored.
enum class Marker : std::uint8_t {
  kNull = 0,
  kFalse = 1,
  kTrue = 2,
  kInteger = 3,
  kUnsigned = 4,
  kFloat = 5,
  kString = 6,
  kBlob = 7,
  kDate = 8,
  kDateTime = 9,
  kList = 10,
  kObject = 11,
  kSingles = 12,
  kDoubles = 13,
  kReference = 14,
};
/// The marker of a temporal string or a point is this number plus its Value::Tag.
constexpr std::uint8_t kTemporalMarkerBase = 16;
constexpr std::uint64_t kCanonicalNan = 0x7FF8000000000000;

constexpr auto kFloatElementBytes = static_cast<std::size_t>(FloatSpan::Layout::kElements);

/// Whether lists are packed only where the other side has them so, or never, or wherever possible.
enum class Packing : std::uint8_t { kKept, kPlain, kPacked };

Marker marker_of(FloatSpan::Layout packing) {
  return packing == FloatSpan::Layout::kSingles ? Marker::kSingles : Marker::kDoubles;
}

bool is_text_tag(Value::Tag tag) {
  return (tag >= Value::Tag::kDate && tag <= Value::Tag::kDuration) || tag == Value::Tag::kPoint;
}

bool is_valid_text(std::string_view text) {
  constexpr std::size_t kShortBytes = 32;  // below it, the call costs more than a loop
  const auto is_ascii = [](char byte) { return static_cast<unsigned char>(byte) < 0x80; };
  if (text.size() < kShortBytes && std::ranges::all_of(text, is_ascii)) return true;
  return simdjson::validate_utf8(text.data(), text.size());
}

Error not_a_document(const std::string& actual) {
  return Error(ErrorCode::type_error, "a property cannot hold " + actual)
      .with("expected", "Json")
      .with("actual", actual);
}

Error document_too_deep() {
  return Error(ErrorCode::resource_limit, "a stored value may nest lists and objects at most " +
                                              std::to_string(kDocumentDepthMax) + " deep");
}

bool is_plain_float(const Value& value) {
  return value.is<double>() && value.tag() == Value::Tag::kNone;
}

Result<Value> canonical_at(const Value& value, std::size_t depth) {
  if (value.tag() > Value::Tag::kDuration && value.tag() != Value::Tag::kPoint)
    return not_a_document("a node, edge or path");
  if (const auto* text = value.as<std::string>()) {
    return is_text_tag(value.tag()) ? canonical_temporal(value.tag(), *text) : value;
  }
  if (const auto* number = value.as<std::int32_t>()) return Value(std::int64_t{*number});
  if (const auto* number = value.as<std::uint32_t>()) return Value(std::int64_t{*number});
  if (const auto* number = value.as<float>()) return Value(static_cast<double>(*number));
  if (const auto* number = value.as<std::uint64_t>()) {
    return std::in_range<std::int64_t>(*number) ? Value(static_cast<std::int64_t>(*number)) : value;
  }
  if (const auto* vector = value.as<Value::Vector>())
    return float_list(FloatSpan(std::span(*vector)));
  if (floats_of(value) && depth < kDocumentDepthMax) return value;
  Value::List children;
  const auto* object = value.as<Value::Object>();
  const auto* list = object != nullptr ? &object->values : value.as<Value::List>();
  if (list == nullptr) return value;
  if (depth == kDocumentDepthMax) return document_too_deep();
  children.reserve(list->size());
  for (const Value& child : *list) {
    if (is_plain_float(child)) {
      children.emplace_back(*child.as<double>());
    } else {
      BRAID_ASSIGN(children.emplace_back(), canonical_at(child, depth + 1));
    }
  }
  if (object == nullptr) return list_value(std::move(children));
  if (object->names.size() != children.size()) return not_a_document("a malformed object");
  Value::Object sorted{object->names, std::move(children)};
  sort_members(sorted);
  return Value(std::move(sorted));
}

bool has_sorted_keys(const Value::Object& object) {
  return std::ranges::adjacent_find(object.names, std::greater_equal<>()) == object.names.end();
}

class DocumentCheck {
 public:
  Status check(const Value& value, std::size_t depth) {
    BRAID_TRY(count(sizeof(std::uint64_t)));
    if (is_reference(value) && depth == 1) return Unit{};
    const auto* text = value.as<std::string>();
    if (value.tag() != Value::Tag::kNone && (text == nullptr || !is_text_tag(value.tag()))) {
      return not_a_document("a node, edge or path");
    }
    if (is_text_tag(value.tag())) {
      BRAID_ASSIGN(const Value canonical, canonical_temporal(value.tag(), *text));
      if (!same_value(canonical, value))
        return not_a_document("a point or temporal value that is not in canonical form");
    }
    if (text != nullptr) return check_text(*text);
    if (const auto* blob = value.as<Blob>()) return count(blob->bytes.size());
    if (const auto floats = floats_of(value); floats && depth < kDocumentDepthMax)
      return count(floats->size() * sizeof(std::uint64_t));
    if (const auto* list = value.as<Value::List>()) return check_children(*list, depth);
    if (const auto* object = value.as<Value::Object>()) {
      if (object->names.size() != object->values.size() || !has_sorted_keys(*object)) {
        return not_a_document("an object whose keys are not sorted and distinct");
      }
      for (const std::string& name : object->names) BRAID_TRY(check_text(name));
      return check_children(object->values, depth);
    }
    const auto* large = value.as<std::uint64_t>();
    if (value.is<std::int32_t>() || value.is<std::uint32_t>() || value.is<float>() ||
        value.is<Value::Vector>() || (large != nullptr && std::in_range<std::int64_t>(*large))) {
      return not_a_document(describe(value) + " in a Json value");
    }
    return Unit{};
  }

 private:
  Status count(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= kValueBytesMax) return Unit{};
    return Error(ErrorCode::resource_limit, "a value may have at most 64 MiB")
        .with("bytes", bytes_);
  }

  Status check_text(std::string_view text) {
    if (!is_valid_text(text)) return not_a_document("text that is not UTF-8");
    return count(text.size());
  }

  Status check_children(const Value::List& children, std::size_t depth) {
    if (depth == kDocumentDepthMax) return document_too_deep();
    if (std::ranges::all_of(children, is_plain_float))
      return count(children.size() * sizeof(std::uint64_t));
    for (const Value& child : children) BRAID_TRY(check(child, depth + 1));
    return Unit{};
  }

  std::size_t bytes_ = 0;
};

void put_marker(base::ByteWriter& writer, Marker marker) {
  writer.u8(static_cast<std::uint8_t>(marker));
}

void put_signed(base::ByteWriter& writer, Marker marker, std::int64_t number) {
  put_marker(writer, marker);
  writer.varint((static_cast<std::uint64_t>(number) << 1) ^
                static_cast<std::uint64_t>(number >> 63));
}

std::int64_t read_signed(base::ByteReader& reader) {
  const std::uint64_t bits = reader.varint();
  return static_cast<std::int64_t>(bits >> 1) ^ -static_cast<std::int64_t>(bits & 1);
}

void put_document(base::ByteWriter& writer, const Value& value, Packing packing);

std::size_t varint_size(std::uint64_t number) {
  return (static_cast<std::size_t>(std::bit_width(number | 1U)) + 6) / 7;
}

std::size_t signed_size(std::int64_t number) {
  return 1 + varint_size((static_cast<std::uint64_t>(number) << 1) ^
                         static_cast<std::uint64_t>(number >> 63));
}

std::size_t with_length(std::size_t size) { return varint_size(size) + size; }

/// The size of what put_document() writes. Nothing for a value that contains a list that is not
/// packed, or an object within an object, whose elements would be visited again at each level.
std::optional<std::size_t> flat_size(const Value& value, Packing packing, bool is_member = false) {
  if (is_reference(value)) return std::nullopt;
  if (const auto* text = value.as<std::string>()) return 1 + text->size();
  if (const auto* integer = value.as<std::int64_t>()) return signed_size(*integer);
  if (value.is<double>()) return 1 + sizeof(double);
  if (value.is_null() || value.is<bool>()) return 1;
  if (const auto* date = value.as<Date>()) return signed_size(date->days);
  if (const auto* time = value.as<DateTime>()) return signed_size(time->ms);
  if (const auto floats = floats_of(value)) {
    return 1 + (packing == Packing::kPlain ? floats->size() * kFloatElementBytes
                                           : floats->bytes().size());
  }
  const auto* const object = value.as<Value::Object>();
  if (object == nullptr || is_member) return std::nullopt;
  std::size_t size = 1;
  for (std::size_t i = 0; i < object->names.size(); ++i) {
    const std::optional<std::size_t> member = flat_size(object->values[i], packing, true);
    if (!member) return std::nullopt;
    size += with_length(object->names[i].size()) + with_length(*member);
  }
  return size;
}

std::string encoding_of(const Value& value, Packing packing) {
  base::ByteWriter writer;
  if (const std::optional<std::size_t> size = flat_size(value, packing)) writer.reserve(*size);
  put_document(writer, value, packing);
  return std::move(writer).take();
}

/// Writes the length of the encoding, then the encoding.
void put_child(base::ByteWriter& writer, const Value& value, Packing packing) {
  const std::optional<std::size_t> size = flat_size(value, packing);
  if (!size) return writer.bytes(encoding_of(value, packing));
  writer.varint(*size);
  put_document(writer, value, packing);
}

void put_floats(base::ByteWriter& writer, const FloatSpan& floats, Packing packing) {
  put_marker(writer, packing == Packing::kPlain ? Marker::kList : marker_of(floats.layout()));
  if (packing != Packing::kPlain) return writer.raw(floats.bytes());
  std::string bytes = std::move(writer).take();
  const std::size_t begin = bytes.size();
  bytes.resize(begin + (floats.size() * kFloatElementBytes));
  floats.for_each([out = &bytes[begin]](std::size_t at, double number) {
    char* const element = out + (at * kFloatElementBytes);
    std::memcpy(element, kFloatElementHead.data(), kFloatElementHead.size());
    std::memcpy(element + kFloatElementHead.size(), &number, sizeof number);
  });
  writer = base::ByteWriter(std::move(bytes));
}

void put_document(base::ByteWriter& writer, const Value& value, Packing packing) {
  if (is_reference(value)) {
    // The place of a reference in memory means nothing elsewhere.
    const auto* const decoded = value.as<std::string>();
    put_marker(writer, Marker::kReference);
    writer.raw(decoded != nullptr ? *decoded : reference_in(value).identity);
  } else if (const auto* text = value.as<std::string>()) {
    const auto temporal =
        static_cast<std::uint8_t>(kTemporalMarkerBase + static_cast<int>(value.tag()));
    writer.u8(is_text_tag(value.tag()) ? temporal : static_cast<std::uint8_t>(Marker::kString));
    writer.raw(*text);
  } else if (const auto* integer = value.as<std::int64_t>()) {
    put_signed(writer, Marker::kInteger, *integer);
  } else if (const auto* real = value.as<double>()) {
    put_marker(writer, Marker::kFloat);
    writer.u64(std::isnan(*real) ? kCanonicalNan : std::bit_cast<std::uint64_t>(*real));
  } else if (const auto* boolean = value.as<bool>()) {
    put_marker(writer, *boolean ? Marker::kTrue : Marker::kFalse);
  } else if (const auto* object = value.as<Value::Object>()) {
    put_marker(writer, Marker::kObject);
    for (std::size_t i = 0; i < object->names.size(); ++i) {
      writer.bytes(object->names[i]);
      put_child(writer, object->values[i], packing);
    }
  } else if (const auto floats = floats_of(value)) {
    put_floats(writer, *floats, packing);
  } else if (const auto* list = value.as<Value::List>()) {
    put_marker(writer, Marker::kList);
    for (const Value& element : *list) put_child(writer, element, packing);
  } else if (const auto* large = value.as<std::uint64_t>()) {
    put_marker(writer, Marker::kUnsigned);
    writer.u64(*large);
  } else if (const auto* blob = value.as<Blob>()) {
    put_marker(writer, Marker::kBlob);
    writer.raw(blob->bytes);
  } else if (const auto* date = value.as<Date>()) {
    put_signed(writer, Marker::kDate, date->days);
  } else if (const auto* time = value.as<DateTime>()) {
    put_signed(writer, Marker::kDateTime, time->ms);
  } else {
    BRAID_ASSERT(value.is_null());
    put_marker(writer, Marker::kNull);
  }
}

std::optional<Value> decode_at(const DocumentView& view, Packing packing, std::size_t depth);

std::optional<Value> decode_children(const DocumentView& view, Packing packing, std::size_t depth) {
  if (depth == kDocumentDepthMax) return std::nullopt;
  if (const auto floats = floats_in(view); floats && floats->is_finite()) {
    if (view.packing) return packed_list(*floats);
    return packing == Packing::kPacked ? float_list(*floats) : Value(floats->elements());
  }
  if (view.packing) return std::nullopt;
  const bool is_object = view.kind == DocumentView::Kind::kObject;
  Value::Object out;
  if (is_object) {
    std::size_t count = 0;
    for (base::ByteReader in(view.bytes); in.remaining() > 0; in.bytes(), in.bytes()) ++count;
    out.names.reserve(count);
    out.values.reserve(count);
  }
  base::ByteReader reader(view.bytes);
  while (reader.remaining() > 0) {
    if (is_object && !is_valid_text(out.names.emplace_back(reader.bytes()))) return std::nullopt;
    // A failed read gives no bytes, which encode no document.
    std::optional<Value> child = decode_at(view_document(reader.bytes()), packing, depth + 1);
    if (!child) return std::nullopt;
    out.values.push_back(*std::move(child));
  }
  if (!has_sorted_keys(out)) return std::nullopt;
  return is_object ? Value(std::move(out)) : Value(std::move(out.values));
}

std::optional<Value> decode_at(const DocumentView& view, Packing packing, std::size_t depth) {
  using enum DocumentView::Kind;
  switch (view.kind) {
    case kNull: return Value();
    case kBool: return Value(view.integer != 0);
    case kInteger: return Value(view.integer);
    case kUnsigned: return Value(static_cast<std::uint64_t>(view.integer));
    case kFloat: return Value(view.real);
    case kString:
    case kTemporal:
      if (!is_valid_text(view.bytes)) break;
      return Value::tagged(view.tag, std::string(view.bytes));
    case kBlob: return Value(Blob{std::string(view.bytes)});
    case kDate: return Value(Date{static_cast<std::int32_t>(view.integer)});
    case kDateTime: return Value(DateTime{view.integer});
    case kList:
    case kObject: return decode_children(view, packing, depth);
    case kReference:
      if (depth > 1) break;
      return Value::tagged(Value::Tag::kReference, std::string(view.bytes));
    case kCorrupt: break;
  }
  return std::nullopt;
}

Error corrupt_document() { return Error(ErrorCode::corrupt, "a stored Json value is malformed"); }

Result<Value> decoded(const DocumentView& view, Packing packing) {
  std::optional<Value> value = decode_at(view, packing, 0);
  if (!value) return corrupt_document();
  return *std::move(value);
}

bool has_packed_list(std::string_view bytes, std::size_t depth = 0) {
  if (bytes.size() <= kPackedFloatsMin * sizeof(float) || depth > kDocumentDepthMax) return false;
  const DocumentView view = view_document(bytes);
  const bool is_object = view.kind == DocumentView::Kind::kObject;
  if (view.packing || (!is_object && view.kind != DocumentView::Kind::kList))
    return view.packing.has_value();
  for (base::ByteReader in(view.bytes); in.remaining() > 0 && !in.failed();) {
    if (is_object) in.bytes();
    if (has_packed_list(in.bytes(), depth + 1)) return true;
  }
  return false;
}

DocumentView view_packed(std::string_view bytes, FloatSpan::Layout packing) {
  const auto width = static_cast<std::size_t>(packing);
  if (bytes.size() % width != 0 || bytes.size() < kPackedFloatsMin * width) return {};
  return {.kind = DocumentView::Kind::kList, .packing = packing, .bytes = bytes};
}

}  // namespace

Result<Value> canonical_document(const Value& value) { return canonical_at(value, 0); }

void sort_members(Value::Object& object) {
  if (has_sorted_keys(object)) return;
  std::vector<std::size_t> order(object.names.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, [&](std::size_t a, std::size_t b) {
    const int comparison = object.names[a].compare(object.names[b]);
    return comparison != 0 ? comparison < 0 : a > b;
  });
  Value::Object sorted;
  sorted.names.reserve(order.size());
  sorted.values.reserve(order.size());
  for (const std::size_t i : order) {
    if (!sorted.names.empty() && sorted.names.back() == object.names[i]) continue;
    sorted.names.push_back(std::move(object.names[i]));
    sorted.values.push_back(std::move(object.values[i]));
  }
  object = std::move(sorted);
}

Status check_document(const Value& value) { return DocumentCheck().check(value, 0); }

std::string encode_document(const Value& value) { return encoding_of(value, Packing::kPlain); }

std::string encode_stored_document(const Value& value) {
  return encoding_of(value, Packing::kKept);
}

std::string_view encode_document(const Value& value, std::string& buffer) {
  buffer.clear();
  base::ByteWriter writer(std::move(buffer));
  put_document(writer, value, Packing::kPlain);
  buffer = std::move(writer).take();
  return buffer;
}

void append_sized_document(base::ByteWriter& out, const Value& value) {
  put_child(out, value, Packing::kKept);
}

Result<Value> decode_document(std::string_view bytes) { return decode_view(view_document(bytes)); }

Result<Value> decode_stored_document(std::string_view bytes) {
  return decoded(view_document(bytes), Packing::kKept);
}

Result<Value> decode_view(const DocumentView& view) { return decoded(view, Packing::kPacked); }

// Damaged bytes stay as they are, so they equal no intact document.
std::string_view plain_encoding(std::string_view bytes, std::string& scratch) {
  if (!has_packed_list(bytes)) return bytes;
  const Result<Value> value = decode_document(bytes);
  return value ? std::string_view(scratch = encode_document(*value)) : bytes;
}

bool same_document(std::string_view left, std::string_view right) {
  if (left == right) return true;
  const auto has_other_forms = [](std::string_view bytes) {
    return has_packed_list(bytes) || view_document(bytes).kind == DocumentView::Kind::kReference;
  };
  if (!has_other_forms(left) && !has_other_forms(right)) return false;
  const Result<Value> one = decode_document(left);
  const Result<Value> other = decode_document(right);
  return one && other && same_value(*one, *other);
}

std::optional<FloatSpan> floats_in(const DocumentView& view) {
  if (view.packing) return FloatSpan(view.bytes, *view.packing);
  if (view.kind != DocumentView::Kind::kList || view.bytes.empty() ||
      view.bytes.size() % kFloatElementBytes != 0)
    return std::nullopt;
  for (std::size_t at = 0; at < view.bytes.size(); at += kFloatElementBytes) {
    if (std::memcmp(&view.bytes[at], kFloatElementHead.data(), kFloatElementHead.size()) != 0)
      return std::nullopt;
  }
  return FloatSpan(view.bytes, FloatSpan::Layout::kElements);
}

void begin_object(base::ByteWriter& out) { put_marker(out, Marker::kObject); }

void append_member(base::ByteWriter& out, std::string_view name, const DocumentView& value) {
  using enum DocumentView::Kind;
  const auto put_bytes = [&out](Marker marker, std::string_view payload) {
    out.varint(1 + payload.size());
    put_marker(out, marker);
    out.raw(payload);
  };
  const auto put_varint = [&](Marker marker) {
    out.varint(signed_size(value.integer));
    put_signed(out, marker, value.integer);
  };
  const auto put_word = [&out](Marker marker, std::uint64_t bits) {
    out.varint(1 + sizeof bits);
    put_marker(out, marker);
    out.u64(bits);
  };
  out.bytes(name);
  switch (value.kind) {
    case kBool: return put_bytes(value.integer != 0 ? Marker::kTrue : Marker::kFalse, {});
    case kInteger: return put_varint(Marker::kInteger);
    case kDate: return put_varint(Marker::kDate);
    case kDateTime: return put_varint(Marker::kDateTime);
    case kUnsigned: return put_word(Marker::kUnsigned, static_cast<std::uint64_t>(value.integer));
    case kFloat: return put_word(Marker::kFloat, std::bit_cast<std::uint64_t>(value.real));
    case kString: return put_bytes(Marker::kString, value.bytes);
    case kBlob: return put_bytes(Marker::kBlob, value.bytes);
    case kList:
      return put_bytes(value.packing ? marker_of(*value.packing) : Marker::kList, value.bytes);
    case kObject: return put_bytes(Marker::kObject, value.bytes);
    case kReference: return put_bytes(Marker::kReference, value.bytes);
    case kTemporal:
      return put_bytes(static_cast<Marker>(kTemporalMarkerBase + static_cast<int>(value.tag)),
                       value.bytes);
    default: return put_bytes(Marker::kNull, {});
  }
}

Result<DocumentView> view_member(std::string_view object, std::string_view key) {
  BRAID_ASSIGN(const auto member, find_member(object, key));
  const DocumentView view =
      member ? view_document(*member) : DocumentView{DocumentView::Kind::kNull};
  if (view.kind == DocumentView::Kind::kCorrupt) return corrupt_document();
  return view;
}

DocumentView view_document(std::string_view bytes) {
  using enum DocumentView::Kind;
  if (bytes.empty()) return {};
  const auto marker = static_cast<std::uint8_t>(bytes.front());
  bytes.remove_prefix(1);
  if (marker > kTemporalMarkerBase) {
    const auto tag = static_cast<Value::Tag>(marker - kTemporalMarkerBase);
    return {.kind = is_text_tag(tag) ? kTemporal : kCorrupt, .tag = tag, .bytes = bytes};
  }
  base::ByteReader reader(bytes);
  DocumentView view;
  switch (static_cast<Marker>(marker)) {
    case Marker::kString: return {.kind = kString, .bytes = bytes};
    case Marker::kBlob: return {.kind = kBlob, .bytes = bytes};
    case Marker::kList: return {.kind = kList, .bytes = bytes};
    case Marker::kObject: return {.kind = kObject, .bytes = bytes};
    case Marker::kSingles: return view_packed(bytes, FloatSpan::Layout::kSingles);
    case Marker::kDoubles: return view_packed(bytes, FloatSpan::Layout::kDoubles);
    case Marker::kReference:
      return {.kind = parse_reference(bytes) ? kReference : kCorrupt, .bytes = bytes};
    case Marker::kNull: view = {.kind = kNull}; break;
    case Marker::kFalse: view = {.kind = kBool, .integer = 0}; break;
    case Marker::kTrue: view = {.kind = kBool, .integer = 1}; break;
    case Marker::kInteger: view = {.kind = kInteger, .integer = read_signed(reader)}; break;
    case Marker::kDateTime: view = {.kind = kDateTime, .integer = read_signed(reader)}; break;
    case Marker::kDate:
      view = {.kind = kDate, .integer = read_signed(reader)};
      if (!std::in_range<std::int32_t>(view.integer)) reader.fail();
      break;
    case Marker::kUnsigned:
      view = {.kind = kUnsigned, .integer = static_cast<std::int64_t>(reader.u64())};
      if (view.integer >= 0) reader.fail();
      break;
    case Marker::kFloat: {
      const std::uint64_t bits = reader.u64();
      view = {.kind = kFloat, .real = std::bit_cast<double>(bits)};
      if (std::isnan(view.real) && bits != kCanonicalNan) reader.fail();
      break;
    }
  }
  return reader.failed() || reader.remaining() > 0 ? DocumentView() : view;
}

Result<std::optional<std::string_view>> find_member(std::string_view object, std::string_view key) {
  base::ByteReader reader(object);
  const bool is_object = reader.u8() == static_cast<std::uint8_t>(Marker::kObject);
  while (is_object && reader.remaining() > 0) {
    const std::string_view name = reader.bytes();
    const std::string_view value = reader.bytes();
    if (name == key && !reader.failed()) return std::optional(value);
  }
  if (reader.failed()) return corrupt_document();
  return std::optional<std::string_view>();
}

const Value* find_member(const Value::Object& object, std::string_view key) {
  const auto found = std::lower_bound(object.names.begin(), object.names.end(), key);
  if (found == object.names.end() || *found != key) return nullptr;
  return &object.values[static_cast<std::size_t>(found - object.names.begin())];
}

}  // namespace braid::columnar
