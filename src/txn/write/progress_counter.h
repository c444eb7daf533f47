// SPDX-License-Identifier: Apache-2.0
// Adds up the work that several threads do in each stage of an operation, for a ProgressFunction.
// Layer: write.
// Threads: any.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "base/env/mutex.h"
#include "braid/progress.h"
#include "braid/result.h"

namespace braid::write {

/// Errors: `cancelled` if the function throws.
class ProgressCounter {
 public:
  /// `report` may be empty.
  explicit ProgressCounter(ProgressFunction report,
                           Progress::Measure measure = Progress::Measure::kRows)
      : report_(std::move(report)), progress_{{}, measure} {}

  /// `stage` is a literal. A total of 0 is unknown.
  Status begin(std::string_view stage, std::uint64_t total = 0) BRAID_EXCLUDES(mutex_);
  Status add(std::uint64_t done) BRAID_EXCLUDES(mutex_);
  /// For work whose parts only approximate rows: counts one, unless `limit` is reached.
  void add_one_below(std::uint64_t limit) BRAID_EXCLUDES(mutex_);
  Status reach(std::uint64_t done) BRAID_EXCLUDES(mutex_);
  /// Counts one row in `own`, which belongs to the calling thread, and reports now and then.
  Status step(std::uint64_t& own) { return ++own % kStepRows == 0 ? add(kStepRows) : Unit{}; }

 private:
  static constexpr std::uint64_t kStepRows = 4'096;

  Status send(Progress progress) const BRAID_REQUIRES(mutex_);

  const ProgressFunction report_;
  env::Mutex mutex_;
  Progress progress_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::write
