// SPDX-License-Identifier: Apache-2.0
// What the Bolt connections of a server share.
// Layer: bolt. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "server/bolt/statement.h"
#include "server/pipeline/pipeline.h"

namespace braid::bolt {

struct Service {
  server::Pipeline& pipeline;
  /// HOST:PORT.
  const std::string advertised_address;
  const std::uint32_t client_timeout_ms;
  /// The database `system`. It stays empty.
  const Graph system;
  StatementCache statements = {};
  std::atomic<std::uint64_t> session_count = 0;
};

}  // namespace braid::bolt
