// SPDX-License-Identifier: Apache-2.0
// One HTTP request and its response, with blocking reads and writes.
// Layer: http. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/peer_user.h"
#include "braid/query_types.h"
#include "braid/result.h"

namespace braid::net {

/// In the order received. The names of a request's headers are in lower case.
using Headers = std::vector<std::pair<std::string, std::string>>;

/// The first header with this name; null if there is none.
inline const std::string* find_header(const Headers& headers, std::string_view name) {
  for (const auto& header : headers) {
    if (header.first == name) return &header.second;
  }
  return nullptr;
}

struct RequestHead {
  std::string method;
  /// The path and the query as they were sent, not decoded.
  std::string target;
  Headers headers = {};
  /// Absent for a chunked body.
  std::optional<std::uint64_t> content_length = {};
  bool is_tls = false;
  /// The path of the Unix socket on which the request arrived; empty for TCP.
  std::string socket_path = {};
  std::string peer = {};
  /// Set for TCP, if HttpOptions asks for it.
  std::optional<env::PeerUser> peer_user = {};
  /// When its first byte arrived, on the steady clock; 0 if that is unknown.
  std::int64_t began_ns = 0;
};

class Exchange {
 public:
  virtual ~Exchange() = default;
  virtual const RequestHead& head() const = 0;
  /// The next bytes of the body; 0 at its end.
  virtual Result<std::size_t> read(char* out, std::size_t size) = 0;
  /// Sends a whole response.
  virtual Status send(int status, const Headers& headers, std::string_view body) = 0;
  /// Begins a streamed response. Without finish(), the client sees that it is incomplete.
  /// It is chunked unless `headers` has Content-Length.
  virtual Status begin(int status, const Headers& headers) = 0;
  virtual Status write(std::string_view bytes) = 0;
  virtual Status finish() = 0;
  /// Cancelled when the client disconnects, or when the server's shutdown grace period ends.
  virtual const Cancellation& cancellation() const = 0;
  /// Cancels for a client that still waits for the response. Any thread may call it.
  virtual void interrupt() { cancellation().cancel(); }
  /// Waits. False as soon as the client has gone or the server is shutting down.
  virtual bool pause(std::uint32_t milliseconds) = 0;
  /// As pause(), which is for a streamed response, but it also waits for a HEAD request.
  virtual bool wait(std::uint32_t milliseconds) { return pause(milliseconds); }
  /// `notify` is called once if this exchange has to wait noticeably for a slow client. If it
  /// returns false, the read or write fails.
  virtual void on_stall(const std::function<bool()>& /*notify*/) {}
};

}  // namespace braid::net
