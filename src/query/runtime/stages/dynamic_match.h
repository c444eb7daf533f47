// SPDX-License-Identifier: Apache-2.0
// The stage for DynamicMatch. It runs ordinary plans, so it reads and records what they do.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

StagePointer make_dynamic_match(Context& context, const Operator& op);

}  // namespace braid::runtime
