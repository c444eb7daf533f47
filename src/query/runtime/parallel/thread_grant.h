// SPDX-License-Identifier: Apache-2.0
// The extra threads that an operator may use while this object exists. Statements without a thread
// setting share one extra thread for each further core, so a busy server starts few of them.
// Layer: runtime. Threads: any.
#pragma once

#include <cstddef>

#include "query/runtime/context.h"

namespace braid::runtime {

class ThreadGrant {
 public:
  ThreadGrant(const Context& context, std::size_t useful);
  ~ThreadGrant();
  ThreadGrant(const ThreadGrant&) = delete;
  ThreadGrant& operator=(const ThreadGrant&) = delete;

  std::size_t count() const { return count_; }

 private:
  std::size_t count_ = 0;
};

}  // namespace braid::runtime
