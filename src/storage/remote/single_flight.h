// SPDX-License-Identifier: Apache-2.0
// Lets concurrent callers share one request to the back end. Threads: any.
#pragma once

#include <cstdint>

#include "base/env/mutex.h"
#include "braid/result.h"

namespace braid::shared {

class SingleFlight {
 public:
  /// Returns the result of a run of `work` that began after this call did, or the failure of the
  /// one that was in progress. All callers pass equivalent work.
  template <class Work>
  Status run(const Work& work) {
    {
      const env::Lock lock(mutex_);
      const std::uint64_t seen = finished_;
      const std::uint64_t needed = started_ + 1;
      for (;;) {
        if (finished_ >= needed || (finished_ > seen && !last_)) return last_;
        if (started_ == finished_) break;
        done_.wait(mutex_);
      }
      ++started_;
    }
    Landing landing{*this};
    landing.status = work();
    return landing.status;
  }

 private:
  /// Also ends a run that throws.
  struct Landing {
    SingleFlight& flight;
    Status status = Error(ErrorCode::resource_limit, "out of memory");
    ~Landing() {
      const env::Lock lock(flight.mutex_);
      flight.last_ = status;
      ++flight.finished_;
      flight.done_.notify_all();
    }
  };

  env::Mutex mutex_;
  env::CondVar done_;
  std::uint64_t started_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t finished_ BRAID_GUARDED_BY(mutex_) = 0;
  Status last_ BRAID_GUARDED_BY(mutex_) = Unit{};
};

}  // namespace braid::shared
