// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/parallel/thread_grant.h"

#include <algorithm>
#include <atomic>

#include "base/env/fork.h"

namespace braid::runtime {
namespace {

constexpr std::size_t kThreadsMax = 256;

std::atomic<std::size_t>& granted_threads() {
  struct Granted {
    std::atomic<std::size_t> count{0};
  };
  return env::per_process<Granted>().count;
}

}  // namespace

ThreadGrant::ThreadGrant(const Context& context, std::size_t useful) {
  const Request& request = context.request;
  if (useful == 0 || request.workers == nullptr || &context.root != &context) return;
  const bool is_set = request.options.threads != 0;
  const std::size_t extra =
      std::min(is_set ? request.options.threads : request.workers->parallelism(), kThreadsMax) - 1;
  std::size_t taken = granted_threads();
  do {
    count_ = std::min(useful, is_set ? extra : extra - std::min(taken, extra));
  } while (!granted_threads().compare_exchange_weak(taken, taken + count_));
}

ThreadGrant::~ThreadGrant() {
  if (count_ > 0) granted_threads() -= count_;
}

}  // namespace braid::runtime
