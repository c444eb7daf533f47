// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/queue_turn.h"

namespace braid::review {

QueueTurn::QueueTurn(QueueTurns& turns) : turns_(turns) {
  constexpr std::int64_t kPatienceNs = 2'000'000'000;
  const env::Lock lock(turns_.mutex_);
  while (turns_.holder_ != 0) {
    const std::uint64_t queries = turns_.queries_;
    const bool is_woken = turns_.released_.wait_for(turns_.mutex_, kPatienceNs);
    if (!is_woken && queries != 0 && queries == turns_.queries_) break;
  }
  id_ = turns_.holder_ = ++turns_.last_id_;
  turns_.queries_ = 0;
}

QueueTurn::~QueueTurn() {
  const env::Lock lock(turns_.mutex_);
  turns_.claimed_.erase(number_);
  if (turns_.holder_ != id_) return;
  turns_.holder_ = turns_.queries_ = 0;
  turns_.released_.notify_all();
}

bool QueueTurn::claim(std::uint64_t number) {
  const env::Lock lock(turns_.mutex_);
  if (!turns_.claimed_.insert(number).second) return false;
  number_ = number;
  return true;
}

bool QueueTurn::is_overtaken() const {
  const env::Lock lock(turns_.mutex_);
  return turns_.holder_ != id_;
}

void QueueTurn::set_querying(bool is_querying) {
  const env::Lock lock(turns_.mutex_);
  if (turns_.holder_ == id_) turns_.queries_ = is_querying ? ++turns_.last_id_ : 0;
}

}  // namespace braid::review
