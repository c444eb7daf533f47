// SPDX-License-Identifier: Apache-2.0
// WebSocket frames and the Bolt handshake mean the same whole as byte by byte.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "server/bolt/handshake.h"
#include "server/http/websocket.h"

namespace braid::bolt {
namespace {

/// Gives `read` more bytes for as long as it returns true.
template <class Read>
void feed(std::string_view bytes, std::size_t step, const Read& read) {
  std::string_view input = bytes.substr(0, 0);
  while (!bytes.empty()) {
    const std::size_t added = std::min(step, bytes.size());
    input = {input.data(), input.size() + added};
    bytes.remove_prefix(added);
    if (!read(input)) return;
  }
}

std::string transcript(std::string_view bytes, std::size_t step) {
  std::string data;
  std::string replies;
  net::WebSocketReader frames;
  feed(bytes, step, [&](std::string_view& input) { return frames.read(input, data, replies); });
  if (data.size() > bytes.size()) std::abort();
  Handshake handshake;
  feed(bytes, step, [&](std::string_view& input) {
    const Handshake::State state = handshake.read(input, replies);
    if (state != Handshake::State::kAgreed) return state != Handshake::State::kRefused;
    const ProtocolVersion version = handshake.version();
    if (version < ProtocolVersion{4, 0} || version > ProtocolVersion{6, 1}) std::abort();
    replies += {static_cast<char>(version.major), static_cast<char>(version.minor)};
    return false;
  });
  return data + replies;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (transcript(bytes, size) != transcript(bytes, 1)) std::abort();
  return 0;
}

}  // namespace braid::bolt
