// SPDX-License-Identifier: Apache-2.0
#include "base/value/large_value.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::columnar {
namespace {

/// A valid document that begins with the marker, if a large value can have it.
DocumentView view_of_marker(char marker, std::string& bytes) {
  bytes.assign(1 + (kPackedFloatsMin * sizeof(double)), '\0').front() = marker;
  return view_document(bytes);
}

/// An upper bound of the encoded size. It stops counting at kLargeValueBytes.
std::size_t size_bound(const Value& value) {
  constexpr std::size_t kValueOverheadMax = 13;
  if (const auto* const text = value.as<std::string>()) return kValueOverheadMax + text->size();
  if (const auto* const blob = value.as<Blob>()) return kValueOverheadMax + blob->bytes.size();
  if (const auto floats = floats_of(value)) return kValueOverheadMax + floats->bytes().size();
  if (const auto* const vector = value.as<Value::Vector>()) return 10 * vector->size();
  const auto* const object = value.as<Value::Object>();
  const auto* const children = object != nullptr ? &object->values : value.as<Value::List>();
  std::size_t size = kValueOverheadMax;
  for (std::size_t i = 0; children != nullptr && i < children->size(); ++i) {
    size += size_bound((*children)[i]) + (object != nullptr ? 2 + object->names[i].size() : 0);
    if (size >= kLargeValueBytes) break;
  }
  return size;
}

}  // namespace

const std::size_t kLargeValueBytes = 1024;

DocumentView::Kind Reference::kind() const {
  using enum DocumentView::Kind;
  std::string bytes;
  const DocumentView::Kind found = view_of_marker(marker, bytes).kind;
  return found == kString || found == kBlob || found == kList || found == kObject ? found
                                                                                  : kCorrupt;
}

bool Reference::is_floats() const {
  std::string bytes;
  return view_of_marker(marker, bytes).packing.has_value();
}

std::string reference_identity(std::string_view encoding, std::string_view head) {
  base::ByteWriter out;
  out.array(base::sha256(encoding));
  out.raw(encoding.substr(0, 1));
  out.bytes(head);
  return std::move(out).take();
}

std::optional<Reference> parse_reference(std::string_view bytes) {
  base::ByteReader in(bytes);
  Reference found;
  found.digest = in.raw(sizeof(base::Digest));
  found.marker = static_cast<char>(in.u8());
  found.head = in.bytes();
  if (in.failed()) return std::nullopt;
  found.identity = bytes.substr(0, in.offset());
  found.place = bytes.substr(in.offset());
  return found;
}

Reference reference_in(const Value& value) {
  BRAID_ASSERT(is_reference(value));
  const auto* const made = value.as<Blob>();
  return parse_reference(made != nullptr ? made->bytes : *value.as<std::string>())
      .value_or(Reference());
}

bool may_be_large(const Value& value) {
  return is_reference(value) || size_bound(value) >= kLargeValueBytes;
}

std::optional<std::string_view> large_encoding(std::string_view encoded, std::string& scratch) {
  if (encoded.size() < kLargeValueBytes) return std::nullopt;
  const DocumentView view = view_document(encoded);
  if (view.kind == DocumentView::Kind::kString || view.kind == DocumentView::Kind::kBlob ||
      view.packing == FloatSpan::Layout::kSingles)
    return encoded;
  if (view.kind != DocumentView::Kind::kList && view.kind != DocumentView::Kind::kObject)
    return std::nullopt;
  // Decoding packs each list that can be packed.
  const Result<Value> packed = decode_view(view);
  if (!packed) return std::nullopt;
  const auto floats = floats_of(*packed);
  scratch = encode_stored_document(floats ? float_list(*floats) : *packed);
  if (scratch.size() < kLargeValueBytes) return std::nullopt;
  return scratch;
}

std::optional<std::string> large_encoding(const Value& value) {
  if (is_reference(value) || !may_be_large(value)) return std::nullopt;
  const auto* const vector = value.as<Value::Vector>();
  std::string encoded = vector != nullptr
                            ? encode_stored_document(float_list(FloatSpan(std::span(*vector))))
                            : encode_stored_document(value);
  std::string scratch;
  const auto found = large_encoding(encoded, scratch);
  if (!found) return std::nullopt;
  return found->data() == encoded.data() ? std::move(encoded) : std::move(scratch);
}

bool stands_for(const Value& reference, const Value& value) {
  const std::string_view digest = reference_in(reference).digest;
  if (is_reference(value)) return digest == reference_in(value).digest;
  if (!may_be_large(value)) return false;
  const Result<Value> document = canonical_document(value);
  const auto encoding = document ? large_encoding(*document) : std::nullopt;
  return encoding && digest == base::as_view(base::sha256(*encoding));
}

std::string_view encoding_with_digests(std::string_view object, std::string& scratch) {
  base::ByteWriter out;
  begin_object(out);
  std::string own;
  const Status read = for_each_member(object, [&](std::string_view name, std::string_view value) {
    const DocumentView view = view_document(value);
    if (view.kind == DocumentView::Kind::kReference) {
      append_member(out, name,
                    {.kind = view.kind, .bytes = view.bytes.substr(0, sizeof(base::Digest))});
    } else if (const auto large = large_encoding(value, own)) {
      const base::Digest digest = base::sha256(*large);
      append_member(out, name,
                    {.kind = DocumentView::Kind::kReference, .bytes = base::as_view(digest)});
    } else {
      out.bytes(name);
      out.bytes(plain_encoding(value, own));
    }
  });
  if (!read) return object;  // damaged bytes equal no intact document
  scratch = std::move(out).take();
  return scratch;
}

}  // namespace braid::columnar
