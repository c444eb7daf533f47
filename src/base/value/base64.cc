// SPDX-License-Identifier: Apache-2.0
#include "base/value/base64.h"

#include <climits>

#include <openssl/evp.h>

namespace braid::columnar {

void append_base64(std::string& out, std::string_view bytes) {
  constexpr std::size_t kPieceBytes = std::size_t{3} << 20U;
  for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes) {
    const std::string_view piece = bytes.substr(at, kPieceBytes);
    const std::size_t begin = out.size();
    out.resize(begin + ((piece.size() + 2) / 3 * 4));  // OpenSSL also writes the terminator
    EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data() + begin),
                    reinterpret_cast<const unsigned char*>(piece.data()),
                    static_cast<int>(piece.size()));
  }
}

std::optional<std::string> parse_base64(std::string_view text) {
  if (text.size() % 4 != 0 || text.size() > INT_MAX) return std::nullopt;
  std::string out(text.size() / 4 * 3, '\0');
  EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                  reinterpret_cast<const unsigned char*>(text.data()),
                  static_cast<int>(text.size()));
  out.resize(out.size() - (text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0));
  // OpenSSL accepts several texts for the same bytes.
  std::string again;
  append_base64(again, out);
  return again == text ? std::optional(std::move(out)) : std::nullopt;
}

}  // namespace braid::columnar
