// SPDX-License-Identifier: Apache-2.0
// The stage for an ordered IndexLookup by label.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

StagePointer make_ordered_label(Context& context, const Operator& op);

}  // namespace braid::runtime
