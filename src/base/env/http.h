// SPDX-License-Identifier: Apache-2.0
// An HTTP and HTTPS client. libcurl is loaded by the first request, because linking it and its
// dependencies would add several milliseconds to the start of every process.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "braid/result.h"

namespace braid::env {

using HttpHeaders = std::map<std::string, std::string, std::less<>>;

struct HttpRequest {
  std::string method = "GET";
  std::string url = {};
  HttpHeaders headers = {};
  std::string_view body = {};
  /// For the whole exchange. 0: no limit.
  std::uint32_t timeout_ms = 60'000;
  std::size_t response_bytes_max = std::size_t{64} << 20;
  /// Called many times a second. An error aborts the request and is returned.
  std::function<Status()> poll = {};
  /// If set, it gives the body of a POST in place of `body`, and returns 0 at its end. Such a
  /// request is never sent twice.
  std::function<std::size_t(char* out, std::size_t size)> read_body = {};
  /// A Unix socket to connect to in place of the URL's host.
  std::string socket_path = {};
  /// A PEM file with the certificate authorities to trust. Empty: those of the system.
  std::string ca_file = {};
  /// The longest time in which no byte is sent or received. 0: no limit.
  std::uint32_t stall_ms = 0;
  /// Ignores the proxy settings of the environment.
  bool is_direct = false;
  /// Uses no idle connection.
  bool needs_new_connection = false;
};

struct HttpResponse {
  int status = 0;
  /// The names are in lower case.
  HttpHeaders headers;
  std::string body;
  /// From Retry-After, which is a number or a date; 0 if it is absent.
  std::int64_t retry_after_seconds = 0;
  /// Above 1 if a reused connection closed without a reply. Each request may have taken effect.
  int sent_count = 0;
};

/// A response whose body is read as it arrives. Threads: one at a time.
class HttpStream {
 public:
  virtual ~HttpStream() = default;
  /// The status and the headers.
  virtual const HttpResponse& head() const = 0;
  virtual bool has_buffered_bytes() const = 0;
  /// Returns 0 at the end of the body.
  virtual Result<std::size_t> read(char* out, std::size_t size) = 0;
};

/// Keeps connections open between requests, verifies certificates and follows no redirect.
class HttpClient {
 public:
  /// Any HTTP status is a result. Errors contain neither the URL nor a header: `unavailable` for a
  /// network failure, `deadline_exceeded`, `resource_limit`, `bad_request` for a malformed request
  /// or an untrusted certificate, and `unsupported` if libcurl is not installed.
  Result<HttpResponse> send(const HttpRequest& request) BRAID_EXCLUDES(mutex_);
  /// As send(), but returns when the body begins. `response_bytes_max` limits only the unread part.
  /// The result must not outlive this object.
  Result<std::unique_ptr<HttpStream>> open(HttpRequest request) BRAID_EXCLUDES(mutex_);

 private:
  /// A libcurl multi handle, which owns its connections. One request uses it at a time.
  using Session = std::shared_ptr<void>;
  Session take_idle_session() BRAID_EXCLUDES(mutex_);
  void keep_idle_session(Session session) BRAID_EXCLUDES(mutex_);

  Mutex mutex_;
  std::vector<Session> idle_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::env
