// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/job/stream_cursor.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/base64.h"

namespace braid::domain {
namespace {

/// More than the cursor of the longest row id.
constexpr std::size_t kStreamCursorBytesMax = 32'768;

Result<base::Digest> cursor_mac(std::string_view key, const StreamIdentity& stream,
                                std::string_view position) {
  base::ByteWriter message;
  message.raw("braid stream cursor 1\n");
  message.array(stream.graph.ulid.bytes);
  message.u64(stream.job.value);
  message.array(stream.commit.ulid.bytes);
  message.bytes(stream.type);
  message.bytes(stream.edge);
  message.raw(position);
  base::Digest mac{};
  if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(message.view().data()), message.size(),
           mac.data(), nullptr) == nullptr)
    return Error(ErrorCode::internal, "OpenSSL could not compute HMAC-SHA-256");
  return mac;
}

Error invalid_stream_cursor() {
  return Error(ErrorCode::denied,
               "the cursor was altered, or belongs to another graph, job or type")
      .with("field", "cursor")
      .with("remedy", "pass a cursor of this stream unchanged, or start again without one");
}

}  // namespace

Result<std::string> sign_cursor(std::string_view key, const StreamIdentity& stream,
                                const StreamCursor& cursor) {
  base::ByteWriter bytes;
  bytes.varint(cursor.table);
  bytes.bytes(cursor.id);
  BRAID_ASSIGN(const base::Digest mac, cursor_mac(key, stream, bytes.view()));
  bytes.array(mac);
  std::string text;
  columnar::append_base64(text, bytes.view());
  return text;
}

Result<StreamCursor> verify_cursor(std::string_view key, const StreamIdentity& stream,
                                   std::string_view text) {
  if (text.size() > kStreamCursorBytesMax) return invalid_stream_cursor();
  const auto bytes = columnar::parse_base64(text);
  if (!bytes || bytes->size() < sizeof(base::Digest)) return invalid_stream_cursor();
  const std::string_view position(bytes->data(), bytes->size() - sizeof(base::Digest));
  BRAID_ASSIGN(const base::Digest mac, cursor_mac(key, stream, position));
  if (CRYPTO_memcmp(mac.data(), bytes->data() + position.size(), mac.size()) != 0)
    return invalid_stream_cursor();
  base::ByteReader reader(position);
  StreamCursor cursor{reader.varint(), std::string(reader.bytes())};
  if (!reader.finish("cursor")) return invalid_stream_cursor();
  return cursor;
}

}  // namespace braid::domain
