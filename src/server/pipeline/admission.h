// SPDX-License-Identifier: Apache-2.0
// Limits the requests that run at once. Reads, writes and streams have separate capacity, and a
// request that does not fit is refused, not queued. An admitted request can be listed and
// cancelled. Layer: pipeline. Threads: any; a Ticket belongs to one request.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/env/mutex.h"
#include "engine/api/route.h"
#include "engine/operations/host.h"
#include "server/http/exchange.h"
#include "server/identity/authenticator.h"

namespace braid::server {

struct Limits {
  std::uint64_t request_bytes_max = std::uint64_t{1} << 20U;
  std::uint64_t load_bytes_max = std::uint64_t{1} << 30U;
  /// 0: no limit.
  std::uint64_t time_ms_max = 60'000;
  /// Whether that limits a request from its first byte. Otherwise it limits each statement, diff
  /// or other read, and a merge or a load may take longer (Caller::began_ns).
  bool times_whole_request = false;
  /// Of all requests together. 0: half of the machine's memory.
  std::uint64_t memory_bytes_max = 0;
  std::size_t reads_max = 256;
  std::size_t writes_max = 256;
  std::size_t streams_max = 1'024;
  /// In each lane.
  std::size_t actor_requests_max = 128;
  /// Of a transaction that spans requests. None may be 0.
  std::uint32_t transaction_idle_ms_max = 60'000;
  std::uint32_t transaction_age_ms_max = 3'600'000;
  std::uint64_t transaction_bytes_max = std::uint64_t{256} << 20U;
};

/// A write moves to kDelayed when it has to wait for the claim of a transaction.
enum class Lane : std::uint8_t { kRead, kWrite, kStream, kDelayed };
inline constexpr std::array<std::string_view, 4> kLaneNames = {"read", "write", "stream",
                                                               "delayed_write"};
using LaneCounts = std::array<std::size_t, kLaneNames.size()>;

class Admission {
 public:
  struct Label {
    const api::Route* route = nullptr;
    std::string tenant = {};
    std::string actor = {};
    /// Empty: the request is not listed.
    std::string graph = {};
    std::int64_t began_ns = 0;
    /// A base::request_share().
    std::shared_ptr<MemoryPool> memory = {};
  };

  /// The capacity that one request holds.
  class Ticket {
   public:
    /// `transport` outlives it.
    Ticket(Admission& admission, net::Exchange& transport)
        : admission_(admission), transport_(transport) {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket() { release(); }

    /// Requires: no enter() yet.
    void set_label(Label label) { label_ = std::move(label); }
    /// As in ops::Host.
    void show_statement(std::string_view text);
    /// As in ops::RunningRequest.
    void show_metadata(std::shared_ptr<const Value::Object> metadata);
    /// Enters a lane and leaves the previous one. `busy` at the actor's limit, `unavailable` at the
    /// server's. A local identity is counted, but never refused.
    Status enter(Lane lane, const identity::Identity& who);
    /// Once it has returned, no cancel() reaches the request.
    void release();
    bool is_cancelled() const { return is_cancelled_; }
    /// These two concern the other requests with the same tenant and graph, as in ops::Host.
    std::vector<ops::RunningRequest> list(std::int64_t now_ns) const {
      return admission_.list(label_.tenant, label_.graph, now_ns, this);
    }
    bool cancel(std::string_view id) const {
      return admission_.cancel(label_.tenant, label_.graph, id, this);
    }
    /// As in ops::RunningRequest.
    void show_transaction(std::uint64_t number) { transaction_ = number; }

   private:
    friend class Admission;
    bool is_on(std::string_view tenant, std::string_view graph) const;
    std::string public_id() const;

    Admission& admission_;
    std::string actor_;
    std::optional<std::size_t> lane_;
    net::Exchange& transport_;
    Label label_;
    /// Written once, before the flag.
    std::string statement_;
    std::atomic<bool> has_statement_ = false;
    std::atomic<bool> is_cancelled_ = false;
    std::atomic<std::uint64_t> transaction_ = 0;
    /// These three are guarded by the mutex. `index_` is the position in `tickets_`.
    std::shared_ptr<const Value::Object> metadata_;
    std::uint64_t number_ = 0;
    std::size_t index_ = 0;
  };

  explicit Admission(const Limits& limits);
  LaneCounts running() const;
  /// The requests on a graph, other than `own`.
  std::vector<ops::RunningRequest> list(std::string_view tenant, std::string_view graph,
                                        std::int64_t now_ns, const Ticket* own = nullptr) const;
  bool cancel(std::string_view tenant, std::string_view graph, std::string_view id,
              const Ticket* own = nullptr) const;

 private:
  const Limits limits_;
  /// So that an id neither counts the requests of other tenants nor recurs after a restart.
  const std::uint64_t id_secret_;
  mutable env::Mutex mutex_;
  LaneCounts running_ BRAID_GUARDED_BY(mutex_) = {};
  std::unordered_map<std::string, LaneCounts> actors_ BRAID_GUARDED_BY(mutex_);
  std::vector<Ticket*> tickets_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t admitted_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::server
