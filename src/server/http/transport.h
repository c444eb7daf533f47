// SPDX-License-Identifier: Apache-2.0
// The bytes of one connection, with or without TLS. No call waits longer than kTickMs.
// Layer: http. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <openssl/types.h>

#include "server/http/socket.h"

namespace braid::net {

inline constexpr int kTickMs = 100;

using TlsContext = std::shared_ptr<SSL_CTX>;
/// From a certificate chain and its private key, both in PEM format.
Result<TlsContext> load_tls(const std::string& certificate_file, const std::string& key_file);
/// Trusts the certificate authorities in this PEM file, or those of the system if it is empty.
Result<TlsContext> load_client_tls(const std::string& authorities_file);
/// Accepts any certificate.
Result<TlsContext> load_unverified_client_tls();

/// Calls `keep_waiting` each tick.
Result<Descriptor> connect_tcp(Address address, const std::function<Status()>& keep_waiting);

class Transport {
 public:
  enum class Io : std::uint8_t { kProgress, kWouldBlock, kClosed };

  /// `tls` may be null.
  Transport(Descriptor socket, const TlsContext& tls);
  int descriptor() const { return socket_.get(); }
  /// Does the handshake as a client, and verifies the certificate. Calls `keep_waiting` each tick.
  Status connect_tls(std::string host, const std::function<Status()>& keep_waiting);

  /// Appends what has arrived. Also advances the TLS handshake.
  Io receive(std::string& input, bool may_wait);
  /// Whether the socket takes output at once. Otherwise even receive() may wait, with TLS.
  bool is_writable() const;
  /// Removes what was sent from `bytes`. After kWouldBlock, pass the same bytes again.
  Io send(std::string_view& bytes, bool may_wait = true);
  /// Ends the output. Later input is not decrypted.
  void end_output();

 private:
  /// Interprets a failed TLS call, and waits for the socket if that can help.
  Io await_tls(int result, bool may_wait);

  Descriptor socket_;
  std::shared_ptr<SSL> tls_;
};

}  // namespace braid::net
