// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/progress_meter.h"

#include <utility>

namespace braid::ops {

void ProgressMeter::show(const Progress& progress) {
  constexpr std::int64_t kIntervalNs = 100'000'000;
  const std::int64_t now_ns = env::real_env().clock.steady_ns();
  if (progress.stage != stage_) {
    stage_ = progress.stage;
    stage_began_ns_ = now_ns;
  } else if (is_shown_ && now_ns < next_line_ns_) {
    return;
  }
  next_line_ns_ = progress.done == 0 ? now_ns : now_ns + kIntervalNs;
  is_shown_ = true;
  call_.show_progress(progress_line(progress, now_ns - stage_began_ns_));
}

void ProgressMeter::clear() {
  if (std::exchange(is_shown_, false)) call_.show_progress("");
}

}  // namespace braid::ops
