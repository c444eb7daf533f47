// SPDX-License-Identifier: Apache-2.0
// What procedures change outside the graph, such as the catalog of projected graphs.
//
// A statement can run several times: a read starts again in order to spill, and a write after a
// conflict. A procedure therefore only stages its change, where later clauses see it. Each run
// starts from the same staged state, and the engine publishes that of the run that succeeds.
// Layer: runtime. Threads: SideEffects are immutable; a holder belongs to its statement's thread.
#pragma once

#include <memory>

#include "braid/result.h"

namespace braid::runtime {

class SideEffects {
 public:
  virtual ~SideEffects() = default;

  /// The error that publish() would return now.
  virtual Status check() const = 0;
  /// Makes all changes, or none if those of another statement conflict with them.
  virtual Status publish() const = 0;
};

/// It is shared by all runs of one statement.
struct EffectsHolder {
  /// Those of the earlier statements of its transaction. May be null.
  std::shared_ptr<const SideEffects> earlier = nullptr;
  /// With those of the current run.
  std::shared_ptr<const SideEffects> staged = nullptr;
  /// Results that a procedure keeps for the next run.
  std::shared_ptr<void> memo = nullptr;
};

}  // namespace braid::runtime
