// SPDX-License-Identifier: Apache-2.0
// What a server does for the request that it runs. The defaults apply where there is no server.
// Layer: operations.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::ops {

struct RunningRequest {
  std::string id;
  std::string actor;
  std::string tenant;
  std::string graph;
  std::string route;
  std::int64_t age_ms = 0;
  std::uint64_t memory_bytes = 0;
  /// Its beginning, which may end inside a character. Empty if there is none.
  std::string statement = {};
  /// Whether the statement may contain the values of a domain, such as those of keys.
  bool may_change_domains = false;
};

class Host {
 public:
  virtual ~Host() = default;
  /// Counts further memory until the response is sent. It also fails if the request is cancelled
  /// or out of time.
  virtual Status hold(std::uint64_t /*bytes*/) { return Unit{}; }
  /// hold() as a json::Hold.
  std::function<Status(std::uint64_t)> holder() {
    return [this](std::uint64_t bytes) { return hold(bytes); };
  }
  /// For the list of requests. Only the first call has an effect.
  virtual void show_statement(std::string_view /*text*/) {}
  /// The other requests on this request's graph, oldest first. These two check no permission.
  virtual std::vector<RunningRequest> running_requests() { return {}; }
  /// False if none of them has this id.
  virtual bool cancel_request(std::string_view /*id*/) { return false; }
};

}  // namespace braid::ops
