// SPDX-License-Identifier: Apache-2.0
#include "server/http/websocket.h"

#include <algorithm>

#include <openssl/sha.h>

#include "base/util/ascii.h"
#include "base/value/base64.h"

namespace braid::net {
namespace {

enum Opcode : std::uint8_t { kContinuation = 0, kBinary = 2, kClose = 8, kPing = 9, kPong = 10 };
constexpr std::uint8_t kFinalBit = 0x80;
constexpr std::uint8_t kMaskBit = 0x80;
/// The next two values announce a length of 2 and of 8 bytes.
constexpr std::uint8_t kShortLengthMax = 125;

void append_frame(std::string& out, Opcode opcode, std::string_view bytes) {
  out += static_cast<char>(kFinalBit | opcode);
  std::size_t length_bytes = 1;
  if (bytes.size() > kShortLengthMax) {
    length_bytes = bytes.size() > UINT16_MAX ? 8 : 2;
    out += static_cast<char>(kShortLengthMax + (length_bytes == 2 ? 1 : 2));
  }
  while (length_bytes-- > 0) out += static_cast<char>(bytes.size() >> (8 * length_bytes));
  out += bytes;
}

}  // namespace

Result<std::string> websocket_acceptance(const RequestHead& request) {
  const std::string* const upgrade = find_header(request.headers, "upgrade");
  const std::string* const version = find_header(request.headers, "sec-websocket-version");
  const std::string* const key = find_header(request.headers, "sec-websocket-key");
  if (request.method != "GET" || upgrade == nullptr || base::lower_case(*upgrade) != "websocket" ||
      version == nullptr || *version != "13" || key == nullptr) {
    return Error(ErrorCode::bad_request, "the request does not ask for a WebSocket of version 13");
  }
  const std::string keyed = *key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest = {};
  SHA1(reinterpret_cast<const unsigned char*>(keyed.data()), keyed.size(), digest.data());
  std::string response =
      "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
      "Sec-WebSocket-Accept: ";
  columnar::append_base64(response, {reinterpret_cast<const char*>(digest.data()), digest.size()});
  return response + "\r\n\r\n";
}

void append_websocket_data(std::string& out, std::string_view bytes) {
  append_frame(out, kBinary, bytes);
}

WebSocketReader::Header WebSocketReader::read_header(std::string_view& input) {
  if (input.size() < 2) return Header::kIncomplete;
  const auto byte = [&input](std::size_t i) { return static_cast<std::uint8_t>(input[i]); };
  const bool is_final = (byte(0) & kFinalBit) != 0;
  opcode_ = byte(0) & 0x7FU;  // with the reserved bits, which must be 0
  size_bytes_ = byte(1) & 0x7FU;
  const bool is_data = opcode_ == (is_in_message_ ? kContinuation : kBinary);
  const bool is_control =
      opcode_ >= kClose && opcode_ <= kPong && is_final && size_bytes_ <= kShortLengthMax;
  if ((byte(1) & kMaskBit) == 0 || !(is_data || is_control)) return Header::kInvalid;
  std::size_t mask_at = 2;
  if (size_bytes_ > kShortLengthMax) {
    mask_at = size_bytes_ == kShortLengthMax + 1 ? 4 : 10;
    size_bytes_ = 0;
  }
  if (input.size() < mask_at + mask_.size()) return Header::kIncomplete;
  for (std::size_t i = 2; i < mask_at; ++i) size_bytes_ = (size_bytes_ << 8U) | byte(i);
  input.copy(mask_.data(), mask_.size(), mask_at);
  input.remove_prefix(mask_at + mask_.size());
  if (is_data) is_in_message_ = !is_final;
  read_bytes_ = 0;
  control_.clear();
  return Header::kRead;
}

bool WebSocketReader::read(std::string_view& input, std::string& data, std::string& replies) {
  while (true) {
    const Header header = is_in_frame_ ? Header::kRead : read_header(input);
    if (header == Header::kIncomplete) return true;
    if (header == Header::kInvalid) {
      append_frame(replies, kClose, "\x03\xEA");  // 1002: protocol error
      return false;
    }
    std::string& payload = opcode_ >= kClose ? control_ : data;
    const std::size_t count = std::min<std::uint64_t>(size_bytes_ - read_bytes_, input.size());
    for (const char masked : input.substr(0, count))
      payload += static_cast<char>(masked ^ mask_[read_bytes_++ % mask_.size()]);
    input.remove_prefix(count);
    is_in_frame_ = read_bytes_ < size_bytes_;
    if (is_in_frame_) return true;
    if (opcode_ == kPing) append_frame(replies, kPong, control_);
    if (opcode_ == kClose) {
      append_frame(replies, kClose, "\x03\xE8");  // 1000: normal closure
      return false;
    }
  }
}

}  // namespace braid::net
