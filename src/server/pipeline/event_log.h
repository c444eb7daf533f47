// SPDX-License-Identifier: Apache-2.0
// The server's log: one JSON object a line on standard error. It has no URLs, headers or bodies.
// Requests only append to a buffer, so a slow reader of the log cannot delay them.
// Layer: pipeline. Threads: any; flush() on one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/mutex.h"
#include "server/identity/authenticator.h"
#include "server/pipeline/call.h"

namespace braid::server {

/// A finished request. Each pointer may be null.
struct RequestRecord {
  const Route* route = nullptr;
  int status = 0;
  std::int64_t duration_ns = 0;
  std::string_view peer = {};
  const identity::Identity* who = nullptr;
  std::string_view graph = {};
  const Error* error = nullptr;
};

class EventLog {
 public:
  enum class Requests : std::uint8_t { kAll, kErrors, kNone };
  EventLog(const env::Clock& clock, Requests requests) : clock_(clock), requests_(requests) {}

  void add(std::string_view level, std::string_view event, std::string_view message);
  void add_request(const RequestRecord& request);
  void flush();

 private:
  void append(std::string_view line);

  const env::Clock& clock_;
  const Requests requests_;
  std::string unwritten_;
  env::Mutex mutex_;
  std::string buffer_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t dropped_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::server
