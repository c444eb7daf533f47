// SPDX-License-Identifier: Apache-2.0
// Shows the progress of a load, a merge, a backup or an index build to the caller of an operation.
// Layer: operations.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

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

  /// Returns `work()`, and meanwhile shows how far the projections of `graph` are, after `prefix`.
  Status watch_projections(const Graph& graph, const std::function<Status()>& work,
                           std::string_view prefix = {});

 private:
  const Call& call_;
  std::string stage_;
  std::uint64_t total_ = 0;
  /// Not 0 if the stage began before it was first shown.
  std::uint64_t first_done_ = 0;
  std::int64_t stage_began_ns_ = 0;
  std::int64_t next_line_ns_ = 0;
  bool is_shown_ = false;
};

/// The stage and the work done; with a total, also the time left, and a bar if it fits in 80
/// columns. `elapsed_ns` counts from the moment at which `first_done` was done.
std::string progress_line(const Progress& progress, std::int64_t elapsed_ns,
                          std::uint64_t first_done = 0);

}  // namespace braid::ops
