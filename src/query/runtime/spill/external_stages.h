// SPDX-License-Identifier: Apache-2.0
// Stages that return exactly what those in stages/ return, in bounded memory.
// Layer: runtime. Threads: the statement's own.
#pragma once

#include "query/runtime/group_table.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime::spill {

StagePointer make_external_sort(Context& context, const Operator& op, const algebra::Limit* limit);
StagePointer make_external_join(Context& context, const Operator& op);
StagePointer make_external_aggregate(Context& context, const Operator& op);

/// A Distinct returns rows before its input ends, so it cannot restart. It hands over instead.
class DistinctOverflow {
 public:
  /// If `seen` has become too large, moves its keys to a new stage().
  Status consider(Context& context, const Operator& op, GroupTable& seen);
  /// If not null, it takes the rest of the input.
  Stage* stage() const { return stage_.get(); }

 private:
  StagePointer stage_;
  std::size_t measured_keys_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::runtime::spill
