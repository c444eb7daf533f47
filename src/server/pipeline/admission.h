// SPDX-License-Identifier: Apache-2.0
// Limits the requests that run at once. Reads, writes and streams have separate capacity, and a
// request that does not fit is refused, not queued.
// Layer: pipeline. Threads: any; a Ticket belongs to one request.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/env/mutex.h"
#include "server/identity/authenticator.h"

namespace braid::server {

struct Limits {
  std::uint64_t request_bytes_max = std::uint64_t{1} << 20U;
  std::uint64_t load_bytes_max = std::uint64_t{1} << 30U;
  /// Of one statement. 0: no limit.
  std::uint64_t time_ms_max = 60'000;
  /// Of all statements together. 0: half of the machine's memory.
  std::uint64_t memory_bytes_max = 0;
  std::size_t reads_max = 256;
  std::size_t writes_max = 256;
  std::size_t streams_max = 1'024;
  /// In each lane.
  std::size_t actor_requests_max = 128;
};

enum class Lane : std::uint8_t { kRead, kWrite, kStream };
inline constexpr std::array<std::string_view, 3> kLaneNames = {"read", "write", "stream"};
using LaneCounts = std::array<std::size_t, kLaneNames.size()>;

class Admission {
 public:
  /// The capacity that one request holds.
  class Ticket {
   public:
    explicit Ticket(Admission& admission) : admission_(admission) {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket() { release(); }

    /// Enters a lane and leaves the previous one. `busy` at the actor's limit, `unavailable` at the
    /// server's. A local identity is counted, but never refused.
    Status enter(Lane lane, const identity::Identity& who);
    /// Accounts for a further part of a large body that is held in memory.
    Status hold_body(std::uint64_t bytes);
    void release();

   private:
    Admission& admission_;
    std::string actor_;
    std::optional<std::size_t> lane_;
    std::uint64_t body_bytes_ = 0;
  };

  explicit Admission(const Limits& limits) : limits_(limits) {}
  LaneCounts running() const;

 private:
  const Limits limits_;
  mutable env::Mutex mutex_;
  LaneCounts running_ BRAID_GUARDED_BY(mutex_) = {};
  std::unordered_map<std::string, LaneCounts> actors_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t body_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::server
