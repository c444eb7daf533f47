// SPDX-License-Identifier: Apache-2.0
// Shows the progress of a load, a merge or a backup to the caller of an operation.
// Layer: operations.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <string>

#include "braid/progress.h"
#include "engine/operations/call.h"

namespace braid::ops {

class ProgressMeter {
 public:
  explicit ProgressMeter(const Call& call) : call_(call) {}

  /// Shows each new stage and its first work at once, and after that ten lines a second.
  void show(const Progress& progress);
  /// Removes the line. It must precede any other output.
  void clear();

  /// Returns `work(options)` with `options.progress` set, and removes the line.
  template <class Options, class Work>
  auto run(Options options, const Work& work) {
    options.progress = [this](const Progress& progress) { show(progress); };
    auto result = work(options);
    clear();
    return result;
  }

 private:
  const Call& call_;
  std::string stage_;
  std::int64_t stage_began_ns_ = 0;
  std::int64_t next_line_ns_ = 0;
  bool is_shown_ = false;
};

/// The stage and the work done; with a total, also a bar and the time left. `elapsed_ns` counts
/// from the start of the stage.
std::string progress_line(const Progress& progress, std::int64_t elapsed_ns);

}  // namespace braid::ops
