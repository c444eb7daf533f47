// SPDX-License-Identifier: Apache-2.0
// An explicit or an auto-commit transaction of a session, with its open results. After an error it
// must be destroyed, which rolls it back.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "server/bolt/open_result.h"
#include "server/pipeline/transactions.h"

namespace braid::bolt {

/// The metadata of a SUCCESS, or the cause of a FAILURE.
using Reply = Result<Value::Object>;

class Transaction {
 public:
  /// The references outlive it.
  Transaction(Service& service, const net::RequestHead& head, Channel& channel,
              packstream::Dialect dialect, Settings settings);
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  ~Transaction();

  /// Makes it explicit.
  Reply begin();
  Reply run(const std::string& text, Parameters parameters, std::uint64_t parameter_bytes);
  /// PULL, or with `skips`, DISCARD.
  Reply pull(const Value::Object& extra, bool skips);
  Reply commit();

  bool has_results() const { return !results_.empty(); }
  /// Whether it is an auto-commit write that has run.
  bool is_committed() const { return committed_ms_.has_value(); }
  /// The error that its client gets for `cause`, which tells what is committed.
  Error failure(const Error& cause) const;
  /// Before it waits for its client.
  Status pause();
  /// When it is too old, or has been idle for too long.
  std::int64_t deadline_ms() const;
  /// The error for a transaction that is past its deadline.
  Error expire();

 private:
  /// Absent for an auto-commit transaction and for the database `system`.
  Result<std::optional<server::Transactions::Use>> use(Request& request);
  Status start(OpenResult& result, const Parameters& parameters);
  Status commit_as(Request& request, Value::Object& reply);
  void name_home_database(Value::Object& reply) const;
  /// When it reaches the server's limit on its age.
  std::int64_t end_ms() const;
  const server::Limits& limits() const { return service_.pipeline.options().limits; }

  Service& service_;
  const net::RequestHead& head_;
  Channel& channel_;
  const packstream::Dialect dialect_;
  Settings settings_;
  const bool is_home_;
  bool is_explicit_ = false;
  bool has_writes_ = false;
  /// As engine::ClientTransaction::has_committed().
  bool has_batches_ = false;
  std::optional<std::int64_t> committed_ms_;
  /// In server::Transactions.
  std::string id_;
  /// By `qid`.
  std::map<std::int64_t, OpenResult> results_;
  std::int64_t last_qid_ = -1;
  const std::int64_t began_ms_;
  std::int64_t used_ms_;
};

}  // namespace braid::bolt
