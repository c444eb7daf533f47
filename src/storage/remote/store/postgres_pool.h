// SPDX-License-Identifier: Apache-2.0
// The connections of this process to one database, shared by its graphs. Every connection commits
// durably on a primary server. Threads: any.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/postgres.h"
#include "storage/remote/store/requests.h"

namespace braid::store {

/// Each lane may use a third of the connections, so that no lane waits for another.
enum class Lane : std::uint8_t { kAppend, kQuery, kTransfer };

struct PostgresRequest {
  /// For request_counts().
  std::string_view kind;
  Lane lane = Lane::kQuery;
  Effect effect = Effect::kRead;
};

/// Returns when all that the connection has seen is as durable as a commit of its own. A row is
/// visible before that if its commit's wait for the standby was cancelled or ended by a restart.
Status confirm_replication(env::PostgresConnection& connection, std::uint32_t stall_ms);

class PostgresPool {
 public:
  using Attempt = std::function<Status(env::PostgresConnection&, std::uint32_t stall_ms)>;

  /// Does not connect yet.
  static Result<std::shared_ptr<PostgresPool>> of(const std::string& url);
  PostgresPool(std::string url, RetryPolicy policy, std::uint32_t connections_max,
               bool allows_fsync_off);

  /// Repeats `attempt` on a new connection after a transient failure. A repeated write may find
  /// its work done, and is therefore followed by confirm_replication().
  Status run(const PostgresRequest& request, const Attempt& attempt) BRAID_EXCLUDES(mutex_);
  /// Transfers do not time out in the queue while another makes progress.
  void note_transfer_progress() { ++transfer_progress_; }

 private:
  using Connection = std::unique_ptr<env::PostgresConnection>;
  struct Queue {
    std::uint32_t running = 0;
    env::CondVar has_room;
  };
  class Turn;

  /// An idle connection, or null if the caller must connect.
  Result<Connection> enter(Lane lane, Retry& retry) BRAID_EXCLUDES(mutex_);
  void leave(Lane lane, Connection connection) BRAID_EXCLUDES(mutex_);
  Result<Connection> open_session(std::uint32_t stall_ms);
  /// `process`: the server process that has just answered `connection`.
  Status check_session_pooling(env::PostgresConnection& connection, const std::string& process,
                               std::uint32_t stall_ms);

  const std::string url_;
  const RetryPolicy policy_;
  const std::uint32_t lane_size_;
  const bool allows_fsync_off_;
  std::atomic<std::uint64_t> transfer_progress_ = 0;
  std::atomic<bool> has_connected_ = false;
  std::atomic<bool> has_checked_pooler_ = false;
  env::Mutex mutex_;
  std::array<Queue, 3> queues_ BRAID_GUARDED_BY(mutex_);
  std::vector<Connection> idle_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::store
