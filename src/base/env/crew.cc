// SPDX-License-Identifier: Apache-2.0
#include "base/env/crew.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <memory>
#include <vector>

#include "base/env/mutex.h"

namespace braid::env {

void Crew::run_tasks(std::size_t count, const std::function<void(std::size_t)>& task) const {
  const std::size_t threads = count > 1 ? std::min(this->threads(), count) : 1;
  if (threads <= 1) {
    for (std::size_t i = 0; i < count; ++i) task(i);
    return;
  }
  std::atomic<std::size_t> next{0};
  Mutex mutex;
  std::exception_ptr thrown;  // the first; read when all have stopped
  const auto work = [&] {
    try {
      for (;;) {
        const std::size_t taken = next.fetch_add(1, std::memory_order_relaxed);
        if (taken >= count) return;
        task(taken);  // E16: nobody else has drawn this number
      }
    } catch (...) {
      const Lock lock(mutex);
      if (thrown == nullptr) thrown = std::current_exception();
      next.store(count, std::memory_order_relaxed);
    }
  };
  std::vector<std::unique_ptr<Job>> helpers;
  try {
    for (std::size_t i = 1; i < threads; ++i) {
      helpers.push_back(workers_->start("crew", [&work] {
        work();
        return NextStep::when_woken();
      }));
      helpers.back()->wake();
    }
  } catch (const std::exception&) {
    // The system has no more threads to give: those who are there do all of it.
  }
  work();
  for (const auto& helper : helpers) helper->stop();  // E16: waits for the task it is in (E3)
  if (thrown != nullptr) std::rethrow_exception(thrown);
}

}  // namespace braid::env
