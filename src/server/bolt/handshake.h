// SPDX-License-Identifier: Apache-2.0
// Agrees on a version of the protocol.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "server/packstream/packstream.h"

namespace braid::bolt {

using packstream::ProtocolVersion;

class Handshake {
 public:
  enum class State : std::uint8_t { kAwaitsOffers, kAwaitsChoice, kAgreed, kRefused };

  /// Removes what it consumes from `input`, and appends the server's answer to `reply`.
  State read(std::string_view& input, std::string& reply);
  /// Requires: kAgreed.
  ProtocolVersion version() const { return version_; }

 private:
  State read_offers(std::string_view& input, std::string& reply);
  State read_choice(std::string_view& input);

  State state_ = State::kAwaitsOffers;
  ProtocolVersion version_;
};

}  // namespace braid::bolt
