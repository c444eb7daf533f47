// SPDX-License-Identifier: Apache-2.0
// Large values, and the references that stand for them (docs/formats/large-values.md).
//
// A property is *large* if its canonical encoding as a document has at least kLargeValueBytes. A
// *reference* identifies such a value by the SHA-256 of that encoding. So two rows can be compared
// and hashed without the bytes of their embeddings. The layer `table` finds those bytes.
// Layer: value. Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/hash.h"
#include "base/value/document.h"
#include "braid/value.h"

namespace braid::columnar {

/// This number is part of the format.
extern const std::size_t kLargeValueBytes;

/// The parts of a reference. They point into its bytes.
struct Reference {
  /// The SHA-256 of the value's encoding.
  std::string_view digest;
  /// The first byte of that encoding.
  char marker = 0;
  /// The start of the value's sort key, for the index of a schemaless table.
  std::string_view head;
  /// The bytes of the three fields above.
  std::string_view identity;
  /// The remaining bytes, which say where the value is.
  std::string_view place;

  /// The kind of the value; kCorrupt if no large value has its marker.
  DocumentView::Kind kind() const;
  /// Whether the value is a packed list of floats.
  bool is_floats() const;
};

/// Returns Reference::identity of the value with this canonical encoding.
std::string reference_identity(std::string_view encoding, std::string_view head);
/// Returns nothing if the bytes are no reference.
std::optional<Reference> parse_reference(std::string_view bytes);

// A Value with the tag kReference holds a Blob if this process has made it, and a string if it was
// decoded from a document. Only the place of the first kind can be followed.
inline bool is_reference(const Value& value) { return value.tag() == Value::Tag::kReference; }
/// Requires: is_reference().
Reference reference_in(const Value& value);

/// False if the value is certainly small. It is cheap.
bool may_be_large(const Value& value);
/// Returns the canonical encoding of an encoded document if that is large. The result is `encoded`,
/// or points into `scratch`.
std::optional<std::string_view> large_encoding(std::string_view encoded, std::string& scratch);
/// The same for a canonical document or a Vector.
std::optional<std::string> large_encoding(const Value& value);
/// Whether `value` is the one that `reference` stands for, or another reference to it.
bool stands_for(const Value& reference, const Value& value);

/// Returns the plain encoding of an encoded object, with a digest in place of each large member and
/// of each reference. The result is `object`, or points into `scratch`.
std::string_view encoding_with_digests(std::string_view object, std::string& scratch);

}  // namespace braid::columnar
