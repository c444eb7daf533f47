// SPDX-License-Identifier: Apache-2.0
// The stage for Merge.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

StagePointer make_merge(Context& context, const Operator& op);

}  // namespace braid::runtime
