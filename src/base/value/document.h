// SPDX-License-Identifier: Apache-2.0
// Documents: the values of Json properties, and the properties of schemaless nodes and edges.
//
// A *canonical* document is a tree of null, bool, I64, U64 (only above the range of I64), F64,
// String, Blob, Date, DateTime, temporal strings (Value::Tag 1 to 6), points, lists, and objects
// whose keys are sorted by bytes and distinct. It has exactly one *plain* encoding
// (docs/formats/documents.md). Its *stored* encoding differs only in the packed lists of floats
// (float_list.h). The bytes of a member or element are themselves an encoded document.
// Layer: value.
// Threads: pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/util/coding.h"
#include "base/value/float_list.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

/// The maximum nesting of lists and objects.
inline constexpr std::size_t kDocumentDepthMax = 128;

/// Widens numbers, turns vectors into lists and sorts keys; the last of equal keys wins.
/// Errors: `type_error` for a node, edge or path; `resource_limit` above kDocumentDepthMax.
Result<Value> canonical_document(const Value& value);
/// Sorts the keys of this object only; the last of equal keys wins.
void sort_members(Value::Object& object);
/// `type_error` unless `value` is canonical and its text is valid; `resource_limit` if it is too
/// deep or larger than kValueBytesMax, counting 8 bytes for each value besides its text.
Status check_document(const Value& value);

/// The plain encoding, which hashes and keys use. Requires: `value` is canonical.
std::string encode_document(const Value& value);
/// The same in a buffer that the caller uses again.
std::string_view encode_document(const Value& value, std::string& buffer);
/// The encoding in which each packed list stays packed.
std::string encode_stored_document(const Value& value);
/// Appends the size of that encoding as a varint, and the encoding.
void append_sized_document(base::ByteWriter& out, const Value& value);
/// `corrupt` unless `bytes` is exactly an encoding of a document. It packs the lists that it can.
Result<Value> decode_document(std::string_view bytes);
/// The same, but it packs no plain list, so that encode_stored_document() returns these bytes.
Result<Value> decode_stored_document(std::string_view bytes);
/// The plain encoding of an encoded document. It is `bytes`, or points into `scratch`.
std::string_view plain_encoding(std::string_view bytes, std::string& scratch);
/// Whether two encodings stand for the same document.
bool same_document(std::string_view left, std::string_view right);

/// The top level of an encoded document. It points into the encoded bytes.
struct DocumentView {
  enum class Kind : std::uint8_t {
    kNull,
    kBool,       ///< `integer` is 0 or 1
    kInteger,    ///< `integer`
    kUnsigned,   ///< `integer` holds the bits of a U64 above the range of I64
    kFloat,      ///< `real`
    kString,     ///< `bytes`
    kBlob,       ///< `bytes`
    kDate,       ///< `integer` days
    kDateTime,   ///< `integer` milliseconds
    kTemporal,   ///< also a point: `tag`, and the canonical text in `bytes`
    kList,       ///< use floats_in(), for_each_element() or decode_document()
    kObject,     ///< use find_member(), for_each_member() or decode_document()
    kReference,  ///< only in a fragment: `bytes`, for parse_reference() of large_value.h
    kCorrupt,
  };
  Kind kind = Kind::kCorrupt;
  Value::Tag tag = Value::Tag::kNone;
  /// It is set if `bytes` are the numbers of a packed list.
  std::optional<FloatSpan::Layout> packing = {};
  std::int64_t integer = 0;
  double real = 0;
  std::string_view bytes = {};
};
using NamedView = std::pair<std::string_view, DocumentView>;
/// Takes constant time and does not allocate. Text and nested values are not validated.
DocumentView view_document(std::string_view bytes);

/// The size and the marker that precede each float of a plain list.
inline constexpr std::string_view kFloatElementHead = "\x09\x05";
/// The numbers of a list that has only floats, and at least one. Nothing for any other value. It
/// takes constant time for a packed list, whose numbers it does not validate.
std::optional<FloatSpan> floats_in(const DocumentView& view);

/// The encoding that the view was made of. Requires: view_document() of a list or an object.
inline std::string_view container_bytes(const DocumentView& view) {
  return {view.bytes.data() - 1, view.bytes.size() + 1};
}
Result<Value> decode_view(const DocumentView& view);

// These two encode an object. Requires: names ascend, and no value is kCorrupt.
void begin_object(base::ByteWriter& out);
void append_member(base::ByteWriter& out, std::string_view name, const DocumentView& value);

/// As find_member(). Its kind is kNull if there is no such member.
Result<DocumentView> view_member(std::string_view object, std::string_view key);
/// The encoded value of one member, or nothing if there is no such member or the document is not
/// an object. Other members are skipped by their length. Errors: `corrupt`.
Result<std::optional<std::string_view>> find_member(std::string_view object, std::string_view key);
/// The same in a canonical object that is not encoded; nullptr if there is no such member.
const Value* find_member(const Value::Object& object, std::string_view key);

/// Calls `visit(key, encoded_value)` in key order. `corrupt` unless `object` encodes an object.
template <class Visit>
Status for_each_member(std::string_view object, const Visit& visit) {
  const DocumentView view = view_document(object);
  base::ByteReader reader(view.bytes);
  if (view.kind != DocumentView::Kind::kObject) reader.fail();
  while (reader.remaining() > 0) {
    const std::string_view key = reader.bytes();
    const std::string_view value = reader.bytes();
    if (!reader.failed()) visit(key, value);
  }
  return reader.finish("document");
}

/// Calls `visit(encoded_value)` in order. The encoding of a float may last only for that call.
/// `corrupt` unless `list` encodes a list.
template <class Visit>
Status for_each_element(std::string_view list, const Visit& visit) {
  const DocumentView view = view_document(list);
  if (view.packing) {
    FloatSpan(view.bytes, *view.packing).for_each([&](std::size_t /*position*/, double number) {
      std::array<char, 1 + sizeof number> encoded{kFloatElementHead.back()};
      std::memcpy(&encoded[1], &number, sizeof number);
      visit(std::string_view(encoded.data(), encoded.size()));
    });
    return Unit{};
  }
  base::ByteReader reader(view.bytes);
  if (view.kind != DocumentView::Kind::kList) reader.fail();
  while (reader.remaining() > 0) {
    const std::string_view value = reader.bytes();
    if (!reader.failed()) visit(value);
  }
  return reader.finish("document");
}

}  // namespace braid::columnar
