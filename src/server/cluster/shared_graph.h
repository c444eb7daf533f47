// SPDX-License-Identifier: Apache-2.0
// A served graph in shared storage. A background job watches the writer's lease, and replaces the
// graph's handle when this server becomes the writer or is deposed. The log's fencing keeps the
// data safe; what this class believes only decides where requests are sent.
// Layer: cluster. Threads: any, after start().
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "braid/storage.h"
#include "server/cluster/bolt_servers.h"
#include "server/cluster/registry.h"

namespace braid::cluster {

/// What this server last learned about a graph's writer.
struct Placement {
  WriterLease lease;
  /// The last poll succeeded, and is not stale.
  bool is_reachable = true;
  /// No poll has succeeded for several lease periods.
  bool is_stale = false;
  bool is_promoting = false;
  std::uint64_t promotions = 0;
  std::uint64_t demotions = 0;
  /// Why this server has no handle of the graph.
  std::optional<Error> failure = {};
};

class SharedGraph {
 public:
  /// `url` may contain a password. The path of `status` does not.
  /// Leases follow that of `anchor`, the first graph of this server, because a transaction over
  /// several graphs needs one writer for all of them. It is null for the first graph.
  SharedGraph(const ClusterOptions& options, Registry& registry, GraphStatus status,
              std::string url, SharedGraph* anchor);

  /// Opens the graph, for writing if its lease is free.
  Result<ServedGraph> open();
  /// Publishes the result of open(), with its policy and queries added, and starts the job.
  void start(ServedGraph served);

  Placement placement() const BRAID_EXCLUDES(mutex_);
  const GraphStatus& status() const { return status_; }
  /// Equal on the servers that serve this graph under the same name.
  const std::string& fingerprint() const { return fingerprint_; }
  const std::string& own_address() const { return options_.open.storage.advertised_address; }
  /// Requires: ClusterOptions::bolt_address.
  const BoltServers& bolt_servers() const { return *bolt_servers_; }
  /// Connects to the objects beside the log.
  Result<std::shared_ptr<store::ObjectStore>> connect() const;
  /// For a request that found the placement outdated.
  void poll_soon() {
    is_wanted_ = true;
    if (job_ != nullptr) job_->wake();
  }
  void stop_promoting() { may_promote_ = false; }
  /// Stops the job, and releases the lease if this server holds it. A failure loses no commit,
  /// and is only logged.
  void close();

 private:
  env::NextStep step();
  Status poll();
  /// The time until a reader's next poll.
  std::int64_t reader_pause_ms(const WriterLease& lease, bool has_failed);
  /// Whether another server with the same graphs is, or may soon be, the anchor's writer.
  bool belongs_elsewhere() const;
  bool should_promote(const WriterLease& lease);
  Result<WriterLease> read_lease(const Graph& graph) BRAID_EXCLUDES(mutex_);
  Result<Graph> open_handle(bool as_writer) const;
  Status promote() BRAID_EXCLUDES(mutex_);
  Status reopen_as_reader() BRAID_EXCLUDES(mutex_);
  /// Lets go of the current handle, so that the next one can reuse its warm cache directory.
  /// Requests wait until the next publish().
  Status release_handle();
  void publish(Graph graph, bool is_writer, bool is_reopening = false);
  void log_event(std::string_view level, std::string_view event, std::string_view message) const;

  const ClusterOptions& options_;
  Registry& registry_;
  const GraphStatus status_;
  const std::string url_;
  SharedGraph* const anchor_;
  std::string fingerprint_;
  std::optional<BoltServers> bolt_servers_;
  std::atomic<bool> may_promote_ = true;
  std::atomic<bool> is_wanted_ = false;

  // Only the job uses these while it runs.
  std::shared_ptr<const ServedGraph> served_;
  bool needs_new_handle_ = false;
  std::int64_t polled_ms_ = 0;
  std::int64_t caught_up_ms_ = 0;
  /// When the log last moved, the lease was not held, or a request looked for the writer.
  std::int64_t active_ms_ = 0;
  /// The lease at the previous poll.
  WriterLease seen_;
  std::int64_t next_promotion_ms_ = 0;
  std::int64_t next_yield_ms_ = 0;
  std::optional<ErrorCode> logged_failure_;
  bool was_free_ = false;
  std::int64_t free_since_ms_ = 0;

  mutable env::Mutex mutex_;
  Placement placement_ BRAID_GUARDED_BY(mutex_);
  std::int64_t answered_ms_ BRAID_GUARDED_BY(mutex_) = 0;
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::cluster
