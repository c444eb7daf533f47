// SPDX-License-Identifier: Apache-2.0
// Passes a request on to another server, and its response back to the client. Unlike
// env::HttpClient, it keeps the target and the headers as they are, which signatures require, and
// it reports whether a failed request can have arrived.
// Layer: http. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/spool.h"
#include "server/http/exchange.h"
#include "server/http/transport.h"

namespace braid::net {

struct Origin {
  /// From `http(s)://HOST[:PORT]`.
  static std::optional<Origin> parse(std::string_view url);
  bool is_tls = false;
  /// Without brackets.
  std::string host;
  std::string host_and_port;
};

struct ProxyRequest {
  /// The origin of the other server.
  std::string url;
  /// Gives the request's head, and gets the response.
  Exchange& client;
  const env::Spool& body;
  Headers added_headers;
  /// Called while the other server is silent. An error ends the wait.
  std::function<Status()> keep_waiting;
};

class Proxy {
 public:
  /// Sends the request at most once, and returns the status of the response. `outcome_unknown` if
  /// it fails after any of the request was sent.
  Result<int> relay(const ProxyRequest& request) BRAID_EXCLUDES(mutex_);
  /// Reads the certificate authorities again. After an error, the previous ones stay in use.
  Status reload_authorities() BRAID_EXCLUDES(mutex_);

 private:
  struct IdleConnection {
    std::string url;
    std::int64_t since_ms;
    Transport transport;
  };
  Result<Transport> connect(const ProxyRequest& request) BRAID_EXCLUDES(mutex_);
  std::optional<Transport> take_idle(const std::string& url) BRAID_EXCLUDES(mutex_);

  env::Mutex mutex_;
  TlsContext tls_ BRAID_GUARDED_BY(mutex_);
  /// Oldest first.
  std::vector<IdleConnection> idle_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::net
