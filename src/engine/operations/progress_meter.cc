// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/progress_meter.h"

#include <utility>

#include <fmt/format.h>

#include "engine/core/guarded.h"
#include "engine/core/projection_work.h"

namespace braid::ops {

void ProgressMeter::show(const Progress& progress) {
  constexpr std::int64_t kIntervalNs = 100'000'000;
  const std::int64_t now_ns = env::real_env().clock.steady_ns();
  if (progress.stage != stage_ || progress.total != total_ || progress.done < first_done_) {
    stage_ = progress.stage;
    total_ = progress.total;
    first_done_ = progress.done;
    stage_began_ns_ = now_ns;
  } else if (is_shown_ && now_ns < next_line_ns_) {
    return;
  }
  next_line_ns_ = progress.done == 0 ? now_ns : now_ns + kIntervalNs;
  is_shown_ = true;
  call_.show_progress(progress_line(progress, now_ns - stage_began_ns_, first_done_));
}

Status ProgressMeter::watch_projections(const Graph& graph, const std::function<Status()>& work,
                                        std::string_view prefix) {
  constexpr std::int64_t kTickMs = 50;
  const Result<engine::ProjectionWork> running = engine::projection_work(graph);
  if (!running) return work();  // it reports its own refusal
  const auto show_running = [&]() -> Status {
    std::optional<Progress> progress = (*running)();
    if (!progress) return Unit{};
    const std::string_view name = progress->stage;
    const std::string stage =
        fmt::format("{}indexing {}", prefix, name == "vector" ? std::string_view("vectors") : name);
    progress->stage = stage;
    show(*progress);
    return Unit{};
  };
  // The work may only wait for a background thread, so it cannot report for itself. Without a
  // thread or memory for the line, it runs unseen.
  std::unique_ptr<env::Job> ticker;
  static_cast<void>(engine::guarded([&]() -> Status {
                      ticker =
                          env::real_env().workers.start("progress", [&, is_first = true]() mutable {
                            if (!std::exchange(is_first, false))
                              static_cast<void>(engine::guarded(show_running).ok());
                            return env::NextStep::after_ms(kTickMs);
                          });
                      ticker->wake();
                      return Unit{};
                    }).ok());
  Status outcome = work();
  ticker.reset();
  clear();
  return outcome;
}

void ProgressMeter::clear() {
  if (std::exchange(is_shown_, false)) call_.show_progress("");
}

}  // namespace braid::ops
