// SPDX-License-Identifier: Apache-2.0
// What an open graph keeps in memory for multi-graph transactions.
// Threads: see the members.
#pragma once

#include <atomic>
#include <deque>
#include <string>

#include "base/env/mutex.h"

namespace braid::engine {

struct MultiGraphSlot {
  env::Mutex mutex;
  env::CondVar changed;
  /// The first entry has claimed the graph, and the others wait in order.
  std::deque<const void*> queue BRAID_GUARDED_BY(mutex);
  /// False once the graph is known to have no hold and no leftover key file.
  std::atomic<bool> needs_recovery{true};
  /// The image key of a graph without files. Needs the claim.
  std::string key;
};

}  // namespace braid::engine
