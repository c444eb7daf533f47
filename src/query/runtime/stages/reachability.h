// SPDX-License-Identifier: Apache-2.0
// The stages for an Expand over several edges that needs only the nodes that it reaches.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

/// Null if the paths themselves have to be searched.
StagePointer make_reachability(Context& context, const Operator& op);

}  // namespace braid::runtime
