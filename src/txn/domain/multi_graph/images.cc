// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/multi_graph/images.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include <openssl/evp.h>

#include "base/util/coding.h"

namespace braid::multi_graph {
namespace {

constexpr int kTagBytes = 16;
constexpr std::array kCounts = {
    &table::RowCounts::nodes_inserted, &table::RowCounts::nodes_updated,
    &table::RowCounts::nodes_deleted,  &table::RowCounts::edges_inserted,
    &table::RowCounts::edges_updated,  &table::RowCounts::edges_deleted};

/// Works in place. The last bytes of `text` are the tag.
bool run_cipher(bool encrypts, std::string& text, std::string_view key, const Entry& parent) {
  if (key.size() != kImageKeyBytes || text.size() < kTagBytes) return false;
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> owner(EVP_CIPHER_CTX_new(),
                                                                              EVP_CIPHER_CTX_free);
  EVP_CIPHER_CTX* const cipher = owner.get();
  const std::array<unsigned char, 12> nonce{};  // each key encrypts one message
  const base::Digest bound = base::sha256({parent.id, base::as_view(parent.request_digest)});
  auto* const data = reinterpret_cast<unsigned char*>(text.data());
  const int size = static_cast<int>(text.size()) - kTagBytes;
  unsigned char* const tag = data + size;
  int written = 0;
  return cipher != nullptr &&
         EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nullptr,
                           reinterpret_cast<const unsigned char*>(key.data()), nonce.data(),
                           encrypts ? 1 : 0) == 1 &&
         EVP_CipherUpdate(cipher, nullptr, &written, bound.data(),
                          static_cast<int>(bound.size())) == 1 &&
         EVP_CipherUpdate(cipher, data, &written, data, size) == 1 &&
         (encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, kTagBytes, tag) == 1) &&
         EVP_CipherFinal_ex(cipher, tag, &written) == 1 &&
         (!encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, kTagBytes, tag) == 1);
}

}  // namespace

Result<std::string> encrypt_images(const std::vector<Images>& images, std::string_view key,
                                   const Entry& parent) {
  base::ByteWriter writer;
  for (const Images& one : images) {
    writer.bytes(one.after);
    writer.bytes(one.before);
    for (const auto count : kCounts) writer.varint(one.counts.*count);
  }
  if (std::ranges::any_of(images, [](const Images& one) { return !one.marks.empty(); })) {
    for (const Images& one : images)
      writer.bytes(one.marks.empty() ? "" : table::encode(one.marks));
  }
  std::string text = std::move(writer).take();
  text.resize(text.size() + kTagBytes);
  if (run_cipher(true, text, key, parent)) return text;
  return Error(ErrorCode::internal, "OpenSSL could not encrypt with AES-256-GCM");
}

std::optional<std::vector<Images>> decrypt_images(std::string bytes, std::string_view key,
                                                  const Entry& parent) {
  if (!run_cipher(false, bytes, key, parent)) return std::nullopt;
  bytes.resize(bytes.size() - kTagBytes);
  base::ByteReader reader(bytes);
  std::vector<Images> images(parent.members.size());
  for (Images& one : images) {
    one.after = reader.bytes();
    one.before = reader.bytes();
    for (const auto count : kCounts) one.counts.*count = reader.varint();
  }
  const bool has_marks = reader.remaining() > 0;
  for (Images& one : images) {
    const std::string_view encoded = has_marks ? reader.bytes() : std::string_view();
    if (encoded.empty()) continue;
    auto marks = table::decode_marks(encoded);
    if (!marks) return std::nullopt;
    one.marks = *std::move(marks);
  }
  if (!reader.finish("images")) return std::nullopt;
  return images;
}

}  // namespace braid::multi_graph
