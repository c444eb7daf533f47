// SPDX-License-Identifier: Apache-2.0
#include "txn/write/progress_counter.h"

#include <algorithm>

#include "txn/write/callers_function.h"

namespace braid::write {

Status ProgressCounter::begin(std::string_view stage, std::uint64_t total) {
  if (!report_) return Unit{};
  const env::Lock lock(mutex_);
  progress_ = {stage, progress_.measure, 0, total};
  return send(progress_);
}

Status ProgressCounter::add(std::uint64_t done) {
  if (!report_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.done += done;
  if (progress_.total != 0) progress_.done = std::min(progress_.done, progress_.total);
  return send(progress_);
}

void ProgressCounter::add_one_below(std::uint64_t limit) {
  if (!report_) return;
  const env::Lock lock(mutex_);
  if (progress_.done >= limit) return;
  ++progress_.done;
  static_cast<void>(send(progress_).ok());  // reach() follows, and returns such an error
}

Status ProgressCounter::reach(std::uint64_t done) {
  if (!report_) return Unit{};
  const env::Lock lock(mutex_);
  progress_.done = done;
  return send(progress_);
}

Status ProgressCounter::send(Progress progress) const {
  return call_out("progress", [&]() -> Status {
    report_(progress);
    return Unit{};
  });
}

}  // namespace braid::write
