// SPDX-License-Identifier: Apache-2.0
// The domain `fence`: the log of cleared fences. The sequencer works out what a clear removes, and
// passes that to the handler in place of the arguments (txn/commit/fences.h).
// Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* fence_handler();

}  // namespace braid::domain
