// SPDX-License-Identifier: Apache-2.0
// Asks the kernel which user has the other end of a TCP connection within this machine.
// Threads: any.
#pragma once

#include <cstdint>

namespace braid::env {

enum class PeerUser : std::uint8_t {
  kOwn,
  kOther,
  /// The peer is on another machine or has closed its socket, or the kernel does not tell.
  kUnknown
};

/// Compares the creator of the peer's socket with this process's effective user. It does not block.
PeerUser peer_user_of(int connected_socket);

}  // namespace braid::env
