// SPDX-License-Identifier: Apache-2.0
// A PostgreSQL connection with client-side timeouts. libpq is loaded by the first connection, so
// that other processes start without it.
// Errors: `unavailable` if another attempt may succeed, and `deadline_exceeded` after silence. A
// server's error has the detail `sqlstate`.
// A commit that the server has stopped replicating, and reports as a success, is `unavailable`.
// After any error the connection must be closed. Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::env {

/// Parameters or a row, in PostgreSQL's binary format.
using PostgresValues = std::span<const std::string_view>;
using PostgresRowVisitor = std::function<Status(PostgresValues row)>;

/// `stall_ms` limits the time in which no byte is sent or received.
class PostgresConnection {
 public:
  virtual ~PostgresConnection() = default;
  /// Runs statements that have no parameters, and discards their rows.
  virtual Status run_script(const std::string& sql, std::uint32_t stall_ms) = 0;
  /// The first row of a query as text. Prepares nothing, so it works through any pooler.
  virtual Result<std::vector<std::string>> first_row(const std::string& sql,
                                                     std::uint32_t stall_ms) = 0;
  /// Prepares the statement on its first use. Rows are visited as they arrive, which is before the
  /// commit. Returns the number of rows that the statement changed or returned.
  virtual Result<std::uint64_t> run(std::string_view sql, PostgresValues parameters,
                                    std::uint32_t stall_ms, const PostgresRowVisitor& visit) = 0;
  /// The process id that the peer announced. A pooler makes one up.
  virtual int announced_process() const = 0;
  /// Whether it leaves this machine unencrypted, although `sslmode` prefers TLS.
  virtual bool lacks_preferred_tls() const = 0;
};

/// Tries the hosts that the URL, the PG* variables or a service file name, in order. Unlike libpq,
/// it does not continue in plain text when TLS fails with a server that offers it.
Result<std::unique_ptr<PostgresConnection>> connect_postgres(const std::string& url,
                                                             std::uint32_t timeout_ms);

}  // namespace braid::env
