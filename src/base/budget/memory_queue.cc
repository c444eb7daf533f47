// SPDX-License-Identifier: Apache-2.0
#include "base/budget/memory_queue.h"

#include <algorithm>

namespace braid::base {

const MemoryQueue::Place* MemoryQueue::first_before(const Place& place) const {
  return places_.empty() || place.rank_ <= places_.begin()->first ? nullptr
                                                                  : places_.begin()->second;
}

void MemoryQueue::add(Place& place) {
  if (place.is_queued_.exchange(true)) return;
  place.joined_ns_ = clock_.steady_ns();
  places_.emplace(place.rank_, &place);
  size_ = places_.size();
}

void MemoryQueue::remove(Place& place) {
  place.is_queued_ = false;
  places_.erase(place.rank_);
  size_ = places_.size();
  changed_.notify_all();
}

// Freeing memory notifies no one, so that it takes no lock.
void MemoryQueue::pause(Place& place) {
  constexpr std::int64_t kFirstPauseNs = 2'000'000;
  constexpr std::int64_t kOtherPauseNs = 25'000'000;
  ++place.waiting_threads_;
  changed_.wait_for(mutex_, first_before(place) == nullptr ? kFirstPauseNs : kOtherPauseNs);
  --place.waiting_threads_;
}

// A read may also run out of turn if there is ample room, so that a long one does not hold it up.
bool MemoryQueue::is_turn_of(const Place& place, std::int64_t waited_ns) const {
  const Place* const first = first_before(place);
  if (first == nullptr) return has_room(place.awaited_bytes_);
  const std::uint64_t ample_bytes = 2 * place.awaited_bytes_;
  if (is_small(place.needed_bytes_)) return waited_ns > 0 && has_room(ample_bytes);
  return waited_ns >= kHoldingWaitNs && has_room(first->awaited_bytes_ + ample_bytes);
}

Result<bool> MemoryQueue::Place::may_keep(std::uint64_t own_bytes, const Poll& poll) {
  MemoryQueue& queue = *queue_;
  const Mode mode = mode_;
  const bool gives_way = mode == Mode::kRestarts && !queue.is_small(own_bytes);
  if ((!gives_way || queue.size() == 0) && queue.has_room(0)) return true;
  if (mode == Mode::kNeverWaits) return false;
  const std::int64_t deadline_ns =
      queue.clock_.steady_ns() + (mode == Mode::kRestarts ? kHoldingWaitNs : kPatienceNs);
  const env::Lock lock(queue.mutex_);
  for (;; queue.pause(*this)) {
    const Place* const first = queue.first_before(*this);
    if (queue.has_room(gives_way && first != nullptr ? first->awaited_bytes_ : 0)) return true;
    BRAID_TRY(poll());
    queue.add(*this);
    const bool must_yield =
        first != nullptr && (mode == Mode::kRestarts || first->waiting_threads_ > 0);
    if (must_yield || was_refused_ || queue.clock_.steady_ns() >= deadline_ns) break;
  }
  was_refused_ = true;
  needed_bytes_ = std::max(needed_bytes_, own_bytes);
  return false;
}

Status MemoryQueue::Place::await_turn(std::uint64_t own_bytes, const Poll& poll) {
  MemoryQueue& queue = *queue_;
  const std::int64_t began_ns = queue.clock_.steady_ns();
  const env::Lock lock(queue.mutex_);
  was_refused_ = false;
  awaited_bytes_ = needed_bytes_ - std::min(needed_bytes_, own_bytes);
  Status polled = poll();
  for (std::int64_t now_ns = began_ns; polled; now_ns = queue.clock_.steady_ns()) {
    const Place* const first = queue.first_before(*this);
    const bool is_stuck = first == nullptr || first->waiting_threads_ > 0;
    if ((is_stuck && now_ns - std::max(joined_ns_, queue.advanced_ns_) >= kPatienceNs) ||
        now_ns - joined_ns_ >= kTotalWaitNs) {
      mode_ = Mode::kNeverWaits;
      break;
    }
    if (queue.is_turn_of(*this, now_ns - began_ns)) break;
    queue.pause(*this);
    polled = poll();
  }
  awaited_bytes_ = 0;
  if (!polled || mode_ == Mode::kNeverWaits) queue.remove(*this);
  return polled;
}

void MemoryQueue::Place::leave() {
  if (!is_queued_) return;
  MemoryQueue& queue = *queue_;
  const env::Lock lock(queue.mutex_);
  if (!was_refused_.exchange(false)) queue.advanced_ns_ = queue.clock_.steady_ns();
  queue.remove(*this);
}

}  // namespace braid::base
