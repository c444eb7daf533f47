// SPDX-License-Identifier: Apache-2.0
// Documents: the values of Json properties, and the properties of schemaless nodes and edges.
//
// A *canonical* document is a tree of null, bool, I64, U64 (only above the range of I64), F64,
// String, Blob, Date, DateTime, temporal strings (Value::Tag 1 to 6), points, lists, and objects
// whose keys are sorted by bytes and distinct. It has exactly one encoding
// (docs/formats/documents.md). The bytes of a member or element are themselves an encoded document.
// Layer: value.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/util/coding.h"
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

/// Requires: `value` is canonical.
std::string encode_document(const Value& value);
/// Appends the size of the encoding as a varint, and the encoding.
void append_sized_document(base::ByteWriter& out, const Value& value);
/// `corrupt` unless `bytes` is exactly the encoding of a document.
Result<Value> decode_document(std::string_view bytes);

/// The top level of an encoded document. It points into the encoded bytes.
struct DocumentView {
  enum class Kind : std::uint8_t {
    kNull,
    kBool,      ///< `integer` is 0 or 1
    kInteger,   ///< `integer`
    kUnsigned,  ///< `integer` holds the bits of a U64 above the range of I64
    kFloat,     ///< `real`
    kString,    ///< `bytes`
    kBlob,      ///< `bytes`
    kDate,      ///< `integer` days
    kDateTime,  ///< `integer` milliseconds
    kTemporal,  ///< also a point: `tag`, and the canonical text in `bytes`
    kList,      ///< use for_each_element() or decode_document()
    kObject,    ///< use find_member(), for_each_member() or decode_document()
    kCorrupt,
  };
  Kind kind = Kind::kCorrupt;
  Value::Tag tag = Value::Tag::kNone;
  std::int64_t integer = 0;
  double real = 0;
  std::string_view bytes = {};
};
using NamedView = std::pair<std::string_view, DocumentView>;
/// Takes constant time and does not allocate. Text and nested values are not validated.
DocumentView view_document(std::string_view bytes);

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

/// Calls `visit(encoded_value)` in order. `corrupt` unless `list` encodes a list.
template <class Visit>
Status for_each_element(std::string_view list, const Visit& visit) {
  const DocumentView view = view_document(list);
  base::ByteReader reader(view.bytes);
  if (view.kind != DocumentView::Kind::kList) reader.fail();
  while (reader.remaining() > 0) {
    const std::string_view value = reader.bytes();
    if (!reader.failed()) visit(value);
  }
  return reader.finish("document");
}

}  // namespace braid::columnar
