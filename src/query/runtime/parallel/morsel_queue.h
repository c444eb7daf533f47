// SPDX-License-Identifier: Apache-2.0
// Hands out the input of a segment in morsels, and returns their results in the same order. It
// holds a bounded number of morsels and of results, so threads wait for a slow reader. Layer:
// runtime. Threads: any; one of them, the reader, adds input and takes results.
#pragma once

#include <deque>
#include <optional>

#include "base/env/mutex.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {

class MorselQueue {
 public:
  struct Morsel {
    std::uint64_t number = 0;
    Batch input;
    /// Rows of the input, or positions of the scan that runs for its one row.
    RowRange range;
    bool is_scan = false;
  };
  struct Progress {
    std::uint64_t work_done = 0;
    /// Of the input so far. The work is extrapolated.
    std::uint64_t rows_left = 0;
    double work_left = 0;
  };
  /// What the reader should do next.
  enum class Turn : std::uint8_t { deliver, work, add_input };

  MorselQueue(const Options& options, double work_per_row);

  /// `scanned`: the number of positions, if the morsels are to be those of a scan.
  void add(Batch input, std::optional<std::uint64_t> scanned) BRAID_EXCLUDES(mutex_);
  void end_input() BRAID_EXCLUDES(mutex_);
  void set_threads(std::size_t threads) BRAID_EXCLUDES(mutex_);
  /// Makes all threads give up.
  void stop() BRAID_EXCLUDES(mutex_);
  Progress progress() const BRAID_EXCLUDES(mutex_);

  /// For the reader, which works on `own` between results and gets a new one there. Sets `result`
  /// for Turn::deliver. After end_input(), Turn::add_input means that all is done.
  Result<Turn> wait_for_turn(std::optional<Morsel>& own, Combiner::Rest& result)
      BRAID_EXCLUDES(mutex_);
  /// For the other threads: waits until there is room for another result of `own`, or for a new
  /// morsel. False if none will come.
  bool wait_for_work(std::optional<Morsel>& own) BRAID_EXCLUDES(mutex_);

  void put(const Morsel& morsel, Combiner::Rest result) BRAID_EXCLUDES(mutex_);
  /// After a failure no more morsels are handed out.
  void finish(const Morsel& morsel, Status outcome, std::uint64_t work) BRAID_EXCLUDES(mutex_);

 private:
  struct Results {
    std::deque<Combiner::Rest> ready;
    std::optional<Status> outcome;
  };
  bool can_work(std::optional<Morsel>& own) BRAID_REQUIRES(mutex_);

  const Options& options_;
  mutable env::Mutex mutex_;
  env::CondVar changed_;
  /// Each with the range that is not handed out yet.
  std::deque<Morsel> inputs_ BRAID_GUARDED_BY(mutex_);
  /// Of the morsels from number `first_` on.
  std::deque<Results> results_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t first_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t morsel_rows_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t rows_done_ BRAID_GUARDED_BY(mutex_) = 0;
  Progress progress_ BRAID_GUARDED_BY(mutex_);
  std::size_t threads_ BRAID_GUARDED_BY(mutex_) = 1;
  bool has_ended_ BRAID_GUARDED_BY(mutex_) = false;
  bool is_stopped_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace braid::runtime
