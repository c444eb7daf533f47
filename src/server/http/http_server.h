// SPDX-License-Identifier: Apache-2.0
// An HTTP/1.1 server whose handlers may block for any time.
// Layer: http. Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "server/http/exchange.h"
#include "server/http/served_connection.h"

namespace braid::net {

struct HttpOptions {
  /// At the limit, a new TCP connection replaces a parked one, or else is closed.
  std::size_t connections_max = 10'000;
  /// For the headers of a request, and for a TCP client that sends or reads too slowly.
  std::uint32_t client_timeout_ms = 10'000;
  std::uint32_t idle_timeout_ms = 300'000;
  bool asks_for_peer_user = false;
  /// Called on many threads at once.
  std::function<void(Exchange&)> handle = {};
  /// Answers a request whose head is invalid or late.
  std::function<void(Exchange&, const Error&)> refuse = {};
};

class HttpServer {
 public:
  /// Makes the process ignore SIGPIPE, and raises its limit of open files.
  static Result<std::unique_ptr<HttpServer>> create(HttpOptions options);
  virtual ~HttpServer() = default;

  /// Replaces port 0 in `address`. `tls` may be null. An empty protocol is HTTP.
  virtual Status listen(Address& address, TlsContext tls, Protocol protocol = {}) = 0;
  virtual Status add_socket(const std::string& path) = 0;
  /// Also deletes the file. The socket's connections get no further requests served.
  virtual void remove_socket(const std::string& path) = 0;
  /// For the later connections of the listeners that have TLS.
  virtual void replace_tls(const TlsContext& tls) = 0;
  /// Starts to serve HTTP. Until then, clients wait in the listeners' queues.
  virtual void start() = 0;
  /// The same for the other protocols.
  virtual void start_protocols() = 0;
  /// Stops listening, cancels the requests that outlast `grace_ms`, and waits for all handlers.
  virtual void stop(std::uint32_t grace_ms) = 0;
  virtual std::size_t connection_count() const = 0;
};

}  // namespace braid::net
