// SPDX-License-Identifier: Apache-2.0
// One statement, from its RUN to its last record.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/warning.h"
#include "engine/statements/session/client_transaction.h"
#include "server/bolt/channel.h"
#include "server/bolt/request.h"
#include "server/packstream/packstream.h"

namespace braid::bolt {

void add_bookmark(Value::Object& summary, const std::optional<CommitId>& commit);
Error open_for_too_long();

class OpenResult {
 public:
  /// The arguments outlive it.
  OpenResult(Service& service, const net::RequestHead& head, Channel& channel, Settings& settings)
      : service_(service),
        channel_(channel),
        settings_(settings),
        request_(service, head, channel.cancellation()) {}
  Request& request() { return request_; }

  /// Checks the syntax, and admits the statement as a read or as a write.
  Status admit(const std::string& text, std::uint64_t parameter_bytes);
  /// Without a transaction, a write commits here.
  Status start(engine::ClientTransaction* transaction, const Parameters& parameters);
  /// After start(). A read runs again with them if it lacks memory before its first row.
  void keep_parameters(Parameters parameters) {
    if (can_restart()) parameters_ = std::move(parameters);
  }
  bool has_committed() const { return has_committed_; }
  bool has_guard() const { return statement_->has_guard; }
  Value::List columns() const;

  /// Before it waits for its client.
  Status pause();
  /// Sends or skips `count` records, or all if that is negative. Returns whether more are left.
  Result<bool> pull(std::int64_t count, bool skips, packstream::Dialect dialect);
  /// Requires: no record is left.
  Value::Object summary(packstream::ProtocolVersion version);
  /// As Request::end().
  Status end(const Status& outcome);

 private:
  Status start_read(const Parameters& parameters);
  bool can_restart() const { return snapshot_ || read_only_transaction_ != nullptr; }
  Status open_rows(const Parameters& parameters);
  Status start_write(const Parameters& parameters);
  Status start_in(engine::ClientTransaction& transaction, const Parameters& parameters);
  Status check_may_continue();
  Result<bool> has_row();

  Service& service_;
  Channel& channel_;
  Settings& settings_;
  Request request_;
  std::shared_ptr<const Statement> statement_;
  /// A read that can still run again has one of these. The transaction is in use during each call.
  std::optional<Snapshot> snapshot_;
  engine::ClientTransaction* read_only_transaction_ = nullptr;
  Parameters parameters_;
  std::unique_ptr<engine::StatementRows> rows_;
  std::vector<std::vector<Value>> batch_;
  std::size_t next_row_ = 0;
  bool has_had_rows_ = false;
  bool has_paused_ = false;
  bool has_committed_ = false;
  std::vector<Warning> warnings_;
  std::optional<CommitId> bookmark_;
  std::int64_t started_ms_ = 0;
};

}  // namespace braid::bolt
