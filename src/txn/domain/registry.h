// SPDX-License-Identifier: Apache-2.0
// The domains of this version.
// Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

commit::DomainSet registered();

}  // namespace braid::domain
