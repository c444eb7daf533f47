// SPDX-License-Identifier: Apache-2.0
#include "store/postgres_pool.h"

#include <cstddef>
#include <initializer_list>
#include <utility>

#include <fmt/core.h>

#include "store/stores.h"

namespace braid::store {
namespace {

// Every statement has an index to follow, also if it is planned while its table is empty. The
// timeouts and keepalives release the locks of a client that has vanished.
constexpr std::string_view kSessionSql = R"(
  SET default_transaction_isolation = 'read committed';
  SET plan_cache_mode = force_generic_plan;
  SET enable_seqscan = off; SET enable_bitmapscan = off; SET jit = off;
  SET lock_timeout = {0}; SET idle_in_transaction_session_timeout = {1};
  SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 5;
  SELECT set_config(name, CASE value WHEN 'off' THEN 'on' ELSE value END, false)
  FROM (VALUES ('synchronous_commit', current_setting('synchronous_commit'))) s (name, value))";

}  // namespace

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
  std::string key = fmt::format("{}\n{}\n{}", url, policy.timeout_ms, size);
  for (const char* variable :
       {"PGHOST", "PGHOSTADDR", "PGPORT", "PGDATABASE", "PGUSER", "PGSERVICE", "PGOPTIONS"})
    key.append("\n").append(setting(variable));
  return std::static_pointer_cast<PostgresPool>(
      share_in_process(key, std::make_shared<PostgresPool>(url, policy, size)));
}

PostgresPool::PostgresPool(std::string url, RetryPolicy policy, std::uint32_t connections_max)
    : url_(std::move(url)), policy_(policy), lane_size_(connections_max / 3) {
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

Result<PostgresPool::Connection> PostgresPool::open_session(const Retry& retry) {
  count_request("postgresql.connect");
  BRAID_ASSIGN(Connection connection, env::connect_postgres(url_, retry.remaining_ms()));
  BRAID_TRY(connection->run_script(
      fmt::format(kSessionSql, policy_.timeout_ms, policy_.timeout_ms * 6), retry.remaining_ms()));
  const auto check = [&](env::PostgresValues row) -> Status {
    if (row.size() != 2 || row[0] != "on") {
      return Error(ErrorCode::unsupported, "the server runs with fsync = off and can lose commits")
          .with("remedy", "set fsync = on in postgresql.conf");
    }
    if (row[1] == "false") return Unit{};
    // During a failover, the address of the primary may lead to a standby for a moment.
    return Error(has_connected_ ? ErrorCode::unavailable : ErrorCode::unsupported,
                 "the server is a standby, whose reads can be stale")
        .with("remedy",
              "connect to the primary; with several hosts, add target_session_attrs=primary");
  };
  BRAID_TRY(connection->run("SELECT current_setting('fsync'), pg_is_in_recovery()::text", {},
                            retry.remaining_ms(), check));
  has_connected_ = true;
  return connection;
}

Status PostgresPool::run(const PostgresRequest& request, const Attempt& attempt) {
  Retry retry(policy_, request.effect);
  const Status status = retry.run([&]() -> Status {
    BRAID_ASSIGN(Connection connection, enter(request.lane, retry));
    Turn turn(*this, request.lane);
    if (connection == nullptr) {
      BRAID_ASSIGN(connection, open_session(retry));
    }
    count_request(request.kind);
    const std::uint64_t progress = transfer_progress_;
    Status attempted = attempt(*connection, retry.remaining_ms());
    if (attempted) turn.keep(std::move(connection));
    if (request.lane == Lane::kTransfer && progress != transfer_progress_) retry.note_progress();
    return attempted;
  });
  if (!status) return status.error().prefixed(printable(url_));
  return Unit{};
}

}  // namespace braid::store
