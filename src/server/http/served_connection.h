// SPDX-License-Identifier: Apache-2.0
// A connection of any protocol, as the poller and the workers see it.
// Layer: http. Threads: one at a time, except for retire(), cancel() and tend().
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "server/http/exchange.h"
#include "server/http/transport.h"

namespace braid::net {

std::int64_t steady_ms();

class ServedConnection {
 public:
  virtual ~ServedConnection() = default;

  /// Serves until there is no input. Returns true to be called again when input arrives or at
  /// deadline_ms(), and false to be closed. `may_wait` allows a short wait after each response.
  virtual bool serve(bool may_wait) = 0;
  virtual std::int64_t deadline_ms() const = 0;
  virtual int descriptor() const = 0;
  /// Empty for TCP.
  virtual std::string_view socket_path() const { return {}; }
  /// False while closing it would lose work, such as an open transaction.
  virtual bool is_idle() const { return true; }
  /// Makes the current request the last one, and ends its pause().
  virtual void retire() = 0;
  virtual bool is_retired() const = 0;
  /// Cancels the current request, and ends its pause().
  virtual void cancel() = 0;
  /// Called at each tick while serve() runs. It must not block.
  virtual void tend() {}
};

/// `origin` has the members of a head that depend only on the connection.
using Protocol = std::function<std::unique_ptr<ServedConnection>(Transport, RequestHead origin)>;

}  // namespace braid::net
