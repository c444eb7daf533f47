// SPDX-License-Identifier: Apache-2.0
// The stage that answers an Expand from a transitive closure.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

/// Null unless the operator asks only which nodes a @transitive edge type reaches.
StagePointer make_reachability(Context& context, const Operator& op);

}  // namespace braid::runtime
