// SPDX-License-Identifier: Apache-2.0
// Lets concurrent callers share one request to the back end. Threads: any.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/env/mutex.h"
#include "braid/result.h"

namespace braid::shared {

class SingleFlight {
 public:
  /// With more than one run at a time, a caller need not wait for a run that began too early.
  explicit SingleFlight(std::uint64_t runs_max = 1) : runs_max_(runs_max) {}

  /// Returns the result of a run of `work` that began after this call did, or the failure of the
  /// one that was in progress. All callers pass equivalent work.
  template <class Work>
  Status run(const Work& work) {
    std::uint64_t number = 0;
    {
      const env::Lock lock(mutex_);
      const std::uint64_t seen = finished_;
      const std::uint64_t needed = started_ + 1;
      for (;;) {
        if (succeeded_ >= needed) return Unit{};
        if (finished_ > seen && !last_) return last_;
        // A run that began after this call will answer it.
        if (started_ == finished_ || (started_ < needed && started_ - finished_ < runs_max_)) break;
        done_.wait(mutex_);
      }
      number = ++started_;
    }
    Landing landing{*this, number};
    landing.status = work();
    return landing.status;
  }

 private:
  /// Also ends a run that throws.
  struct Landing {
    SingleFlight& flight;
    std::uint64_t number = 0;
    Status status = Error(ErrorCode::resource_limit, "out of memory");
    ~Landing() {
      const env::Lock lock(flight.mutex_);
      flight.last_ = status;
      if (status) flight.succeeded_ = std::max(flight.succeeded_, number);
      ++flight.finished_;
      flight.done_.notify_all();
    }
  };

  const std::uint64_t runs_max_;
  env::Mutex mutex_;
  env::CondVar done_;
  std::uint64_t started_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t finished_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The highest number of a run that has succeeded.
  std::uint64_t succeeded_ BRAID_GUARDED_BY(mutex_) = 0;
  Status last_ BRAID_GUARDED_BY(mutex_) = Unit{};
};

}  // namespace braid::shared
