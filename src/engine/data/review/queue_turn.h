// SPDX-License-Identifier: Apache-2.0
// One thread at a time decides a request of a graph's merge queue. The exception is a request whose
// checks or conditions are slow: another thread then goes on with the requests behind it.
// Threads: QueueTurns any; a QueueTurn one.
#pragma once

#include <cstdint>
#include <set>

#include "base/env/mutex.h"

namespace braid::review {

/// A slot of the core.
class QueueTurns {
 private:
  friend class QueueTurn;

  env::Mutex mutex_;
  env::CondVar released_;
  std::uint64_t last_id_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The id of the turn that the others wait for, or 0.
  std::uint64_t holder_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Identifies the queries that the holder is running, or is 0.
  std::uint64_t queries_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The requests that are being decided.
  std::set<std::uint64_t> claimed_ BRAID_GUARDED_BY(mutex_);
};

class QueueTurn {
 public:
  /// Waits until the previous turn has ended, or has run the same queries for two seconds.
  explicit QueueTurn(QueueTurns& turns);
  ~QueueTurn();
  QueueTurn(const QueueTurn&) = delete;
  QueueTurn& operator=(const QueueTurn&) = delete;

  /// Makes it the turn of this request. False if an overtaken turn is still deciding that.
  bool claim(std::uint64_t number);
  bool is_overtaken() const;

  /// Calls `work`, which runs checks or conditions. Only meanwhile can the turn be overtaken.
  template <class Work>
  auto while_querying(const Work& work) {
    set_querying(true);
    auto result = work();
    set_querying(false);
    return result;
  }

 private:
  void set_querying(bool is_querying);

  QueueTurns& turns_;
  std::uint64_t id_ = 0;
  std::uint64_t number_ = 0;
};

}  // namespace braid::review
