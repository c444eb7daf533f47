// SPDX-License-Identifier: Apache-2.0
// Lets reads take turns when together they need more memory than their pool has.
//
// A read learns what it needs only while it runs, so reads that simply waited would each hold a
// part of the pool forever. Instead the oldest read in the queue has priority. It waits for memory
// where it stands. A younger one fails, which frees its memory, and its caller runs it again after
// await_turn(). Every wait has a time limit, because an open transaction or a slow client can hold
// memory for long.
// Layer: budget. Threads: any, but only the thread of a request calls await_turn() and leave().
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "base/util/poll.h"
#include "braid/cancellation.h"
#include "braid/result.h"

namespace braid::base {

class MemoryQueue {
 public:
  /// How long a read waits while no older read in the queue runs, and how long at most.
  static constexpr std::int64_t kPatienceNs = 5'000'000'000;
  static constexpr std::int64_t kTotalWaitNs = 60'000'000'000;
  /// How long a read that can run again waits with its memory, during which the pool is full.
  static constexpr std::int64_t kHoldingWaitNs = 1'000'000'000;

  /// The standing of one request.
  class Place {
   public:
    enum class Mode : std::uint8_t {
      kNeverWaits,
      kWaits,  ///< it cannot run again, for example because it has sent a part of its result
      kRestarts,
    };

    Place(std::shared_ptr<MemoryQueue> queue, std::int64_t began_ns)
        : queue_(std::move(queue)), rank_(began_ns, this) {}
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    ~Place() { leave(); }

    void set_mode(Mode mode) { mode_ = mode; }
    Mode mode() const { return mode_; }
    /// Whether the request may keep `own_bytes`, which the pool already counts. It may wait.
    Result<bool> may_keep(std::uint64_t own_bytes, const Poll& poll);
    /// Whether may_keep() has refused it, and it should run again after await_turn().
    bool should_restart() const { return was_refused_ && mode_ == Mode::kRestarts; }
    /// Requires: the request has freed all but `own_bytes`. If the wait is too long, the next run
    /// is the last and does not wait.
    Status await_turn(std::uint64_t own_bytes, const Poll& poll);
    /// For a request that has finished, or that now depends on its client.
    void leave();

   private:
    friend class MemoryQueue;
    using Rank = std::pair<std::int64_t, const Place*>;

    const std::shared_ptr<MemoryQueue> queue_;
    const Rank rank_;
    std::atomic<Mode> mode_ = Mode::kNeverWaits;
    std::atomic<bool> is_queued_ = false;
    std::atomic<bool> was_refused_ = false;
    // The queue's mutex guards the rest.
    std::int64_t joined_ns_ = 0;
    /// The most that it held when it was refused.
    std::uint64_t needed_bytes_ = 0;
    /// What it waits for in await_turn(). Younger reads leave that much free.
    std::uint64_t awaited_bytes_ = 0;
    std::size_t waiting_threads_ = 0;
  };

  MemoryQueue(std::shared_ptr<MemoryPool> pool, const env::Clock& clock)
      : pool_(std::move(pool)), clock_(clock) {}

  std::size_t size() const { return size_; }

 private:
  bool has_room(std::uint64_t bytes) const { return pool_->bytes_used + bytes <= pool_->bytes_max; }
  bool is_small(std::uint64_t bytes) const { return bytes <= pool_->bytes_max / 32; }
  /// The oldest place, if it is older than this one.
  const Place* first_before(const Place& place) const BRAID_REQUIRES(mutex_);
  void add(Place& place) BRAID_REQUIRES(mutex_);
  void remove(Place& place) BRAID_REQUIRES(mutex_);
  void pause(Place& place) BRAID_REQUIRES(mutex_);
  bool is_turn_of(const Place& place, std::int64_t waited_ns) const BRAID_REQUIRES(mutex_);

  const std::shared_ptr<MemoryPool> pool_;
  const env::Clock& clock_;
  std::atomic<std::size_t> size_ = 0;
  env::Mutex mutex_;
  env::CondVar changed_;
  std::map<Place::Rank, const Place*> places_ BRAID_GUARDED_BY(mutex_);
  /// When a read last left the queue without having been refused.
  std::int64_t advanced_ns_ BRAID_GUARDED_BY(mutex_) = INT64_MIN;
};

}  // namespace braid::base
