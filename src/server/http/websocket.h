// SPDX-License-Identifier: Apache-2.0
// The server's side of a WebSocket (RFC 6455) that carries a stream of bytes. It does no I/O, so
// that an idle connection needs no thread, which Beast's blocking stream would.
// Layer: http. Threads: one at a time.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "server/http/exchange.h"

namespace braid::net {

/// The whole response that accepts the request. `bad_request` if it does not ask for a WebSocket.
Result<std::string> websocket_acceptance(const RequestHead& request);

void append_websocket_data(std::string& out, std::string_view bytes);

class WebSocketReader {
 public:
  /// Moves the payload of binary frames from `input` to `data`, and appends the frames that answer
  /// control frames to `replies`. Returns false after a close frame or an invalid one.
  bool read(std::string_view& input, std::string& data, std::string& replies);

 private:
  enum class Header : std::uint8_t { kIncomplete, kInvalid, kRead };
  Header read_header(std::string_view& input);

  bool is_in_frame_ = false;
  bool is_in_message_ = false;
  std::uint8_t opcode_ = 0;
  std::array<char, 4> mask_ = {};
  std::uint64_t size_bytes_ = 0;
  std::uint64_t read_bytes_ = 0;
  std::string control_;
};

}  // namespace braid::net
