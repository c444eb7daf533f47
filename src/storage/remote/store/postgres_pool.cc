// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/postgres_pool.h"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "base/util/warnings.h"
#include "storage/remote/store/stores.h"

namespace braid::store {
namespace {

// Every statement has an index to follow, also if it is planned while its table is empty. The
// timeouts and keepalives release the locks of a client that has vanished, and the connection check
// ends an abandoned attempt that waits for one. A warning is the only sign of a commit that was not
// replicated.
constexpr std::string_view kSessionSql = R"(
  SET default_transaction_isolation = 'read committed';
  SET plan_cache_mode = force_generic_plan; SET client_min_messages = warning;
  SET enable_seqscan = off; SET enable_bitmapscan = off; SET jit = off;
  SET lock_timeout = {0}; SET idle_in_transaction_session_timeout = {1};
  SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 5;
  SELECT set_config('client_connection_check_interval', '500', false)
  WHERE current_setting('server_version_num')::int >= 140000 AND version() LIKE '%linux%';
  SELECT set_config(name, CASE value WHEN 'off' THEN 'on' ELSE value END, false)
  FROM (VALUES ('synchronous_commit', current_setting('synchronous_commit'))) s (name, value))";

constexpr int kPoolerRounds = 3;
constexpr std::uint32_t kPoolerWaitMs = 1000;

Error transaction_pooling() {
  return Error(ErrorCode::unsupported,
               "the connection goes through a pooler in transaction or statement mode, such as "
               "PgBouncer, which loses session settings and prepared statements")
      .with("remedy", "set pool_mode = session for Braid, or connect to PostgreSQL directly");
}

/// A prepared statement that is missing, or that another client has left in the session.
bool shows_shared_session(const Error& error) {
  const std::string* const state = error.detail("sqlstate");
  return state != nullptr && (*state == "26000" || *state == "42P05");
}

}  // namespace

// Only a transaction that changes a row waits for the standby. No graph has the empty name. As all
// callers use one row, at most one server process is left waiting while the standby is down.
Status confirm_replication(env::PostgresConnection& connection, std::uint32_t stall_ms) {
  count_request("postgresql.confirm");
  return connection.run_script(
      "INSERT INTO braid_log VALUES ('', 0, 0, '') ON CONFLICT DO NOTHING; "
      "DELETE FROM braid_log WHERE graph = ''",
      stall_ms);
}

/// A place in a lane. Its connection is closed unless keep() is called.
class PostgresPool::Turn {
 public:
  Turn(PostgresPool& pool, Lane lane) : pool_(pool), lane_(lane) {}
  ~Turn() { pool_.leave(lane_, std::move(kept_)); }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;
  void keep(Connection connection) { kept_ = std::move(connection); }

 private:
  PostgresPool& pool_;
  Lane lane_;
  Connection kept_;
};

Result<std::shared_ptr<PostgresPool>> PostgresPool::of(const std::string& url) {
  BRAID_ASSIGN(const RetryPolicy policy, retry_policy_from_settings());
  const std::string name = "BRAID_POSTGRES_CONNECTIONS";
  BRAID_ASSIGN(const std::uint32_t size, parse_setting(name, setting(name), 12, 3, 3000));
  const std::string fsync = "BRAID_POSTGRES_ALLOW_FSYNC_OFF";
  BRAID_ASSIGN(const std::uint32_t allows, parse_setting(fsync, setting(fsync), 0, 0, 1));
  std::string key = fmt::format("{}\n{}\n{}\n{}", url, policy.timeout_ms, size, allows);
  for (const char* variable :
       {"PGHOST", "PGHOSTADDR", "PGPORT", "PGDATABASE", "PGUSER", "PGSERVICE", "PGSERVICEFILE",
        "PGOPTIONS", "PGSSLMODE", "PGTARGETSESSIONATTRS"})
    key.append("\n").append(setting(variable));
  return std::static_pointer_cast<PostgresPool>(
      share_in_process(key, std::make_shared<PostgresPool>(url, policy, size, allows == 1)));
}

PostgresPool::PostgresPool(std::string url, RetryPolicy policy, std::uint32_t connections_max,
                           bool allows_fsync_off)
    : url_(std::move(url)),
      policy_(policy),
      lane_size_(connections_max / 3),
      allows_fsync_off_(allows_fsync_off) {
  idle_.reserve(connections_max);  // leave() must not throw
}

Result<PostgresPool::Connection> PostgresPool::enter(Lane lane, Retry& retry) {
  const env::Lock lock(mutex_);
  Queue& queue = queues_.at(static_cast<std::size_t>(lane));
  while (queue.running == lane_size_) {
    if (retry.remaining_ms() == 1) {
      return Error(ErrorCode::unavailable, "all connections are waiting for the server")
          .with("remedy", "check the server, or raise BRAID_POSTGRES_CONNECTIONS");
    }
    const std::uint64_t progress = transfer_progress_;
    queue.has_room.wait_for(mutex_, std::int64_t{retry.remaining_ms()} * 1'000'000);
    if (lane == Lane::kTransfer && progress != transfer_progress_) retry.note_progress();
  }
  ++queue.running;
  if (idle_.empty()) return nullptr;
  Connection connection = std::move(idle_.back());
  idle_.pop_back();
  return connection;
}

void PostgresPool::leave(Lane lane, Connection connection) {
  const env::Lock lock(mutex_);
  if (connection != nullptr) {
    idle_.push_back(std::move(connection));
  } else {
    idle_.clear();  // after a restart or a partition the others are broken too
  }
  Queue& queue = queues_.at(static_cast<std::size_t>(lane));
  --queue.running;
  queue.has_room.notify_one();
}

// In session mode a client keeps its server process, and no other client gets it.
Status PostgresPool::check_session_pooling(env::PostgresConnection& connection,
                                           const std::string& process, std::uint32_t stall_ms) {
  const std::string sql = "SELECT pg_backend_pid()";
  const std::vector<std::string> own{process};
  const std::uint32_t wait_ms = std::min(stall_ms, kPoolerWaitMs);
  count_request("postgresql.connect");
  auto other = env::connect_postgres(url_, stall_ms);
  for (int round = 0; round < kPoolerRounds; ++round) {
    if (other) {
      // It gets no answer from a pool in session mode that is exhausted.
      const auto others = (*other)->first_row(sql, wait_ms);
      if (others && *others == own) return transaction_pooling();
      if (!others) other = others.error();
    }
    BRAID_ASSIGN(const auto again, connection.first_row(sql, stall_ms));
    if (again != own) return transaction_pooling();
  }
  has_checked_pooler_ = true;
  return Unit{};
}

Result<PostgresPool::Connection> PostgresPool::open_session(std::uint32_t stall_ms) {
  count_request("postgresql.connect");
  BRAID_ASSIGN(Connection connection, env::connect_postgres(url_, stall_ms));
  BRAID_ASSIGN(
      auto facts,
      connection->first_row(
          "SELECT current_setting('fsync'), pg_is_in_recovery(), pg_backend_pid()", stall_ms));
  facts.resize(3);
  if (facts[0] != "on" && !allows_fsync_off_) {
    return Error(ErrorCode::unsupported, "the server runs with fsync = off and can lose commits")
        .with("remedy",
              "set fsync = on in postgresql.conf; if the host makes commits durable in another "
              "way, set BRAID_POSTGRES_ALLOW_FSYNC_OFF=1");
  }
  if (facts[1] != "f") {
    // During a failover, the address of the primary may lead to a standby for a moment.
    return Error(has_connected_ ? ErrorCode::unavailable : ErrorCode::unsupported,
                 "the server is a standby, whose reads can be stale")
        .with("remedy",
              "connect to the primary; with several hosts, add target_session_attrs=primary");
  }
  // Before the settings, which would otherwise reach the pooler's other clients.
  if (!has_checked_pooler_ && facts[2] != std::to_string(connection->announced_process()))
    BRAID_TRY(check_session_pooling(*connection, facts[2], stall_ms));
  BRAID_TRY(connection->run_script(
      fmt::format(kSessionSql, policy_.timeout_ms, policy_.timeout_ms * 6), stall_ms));
  if (connection->lacks_preferred_tls()) {
    note_warning(base::note("no_tls", fmt::format("{} does not offer TLS, so the connection is not "
                                                  "encrypted; set sslmode=require to refuse "
                                                  "that, or sslmode=disable to accept it",
                                                  printable(url_))));
  }
  has_connected_ = true;
  return connection;
}

Status PostgresPool::run(const PostgresRequest& request, const Attempt& attempt) {
  Retry retry(policy_, request.effect);
  // A transfer may wait long for a lock or a disk, and starts again from its beginning.
  const auto stall_ms = [&] {
    return request.lane == Lane::kTransfer ? retry.remaining_ms() : retry.attempt_ms();
  };
  bool was_sent = false;
  const Status status = retry.run([&]() -> Status {
    BRAID_ASSIGN(Connection connection, enter(request.lane, retry));
    Turn turn(*this, request.lane);
    if (connection == nullptr) {
      BRAID_ASSIGN(connection, open_session(stall_ms()));
    }
    count_request(request.kind);
    const std::uint64_t progress = transfer_progress_;
    Status attempted = attempt(*connection, stall_ms());
    if (request.lane == Lane::kTransfer && progress != transfer_progress_) retry.note_progress();
    if (std::exchange(was_sent, true) && attempted && request.effect != Effect::kRead)
      attempted = confirm_replication(*connection, stall_ms());
    if (attempted) turn.keep(std::move(connection));
    if (!attempted && shows_shared_session(attempted.error())) return transaction_pooling();
    return attempted;
  });
  if (!status) return status.error().prefixed(printable(url_));
  return Unit{};
}

}  // namespace braid::store
