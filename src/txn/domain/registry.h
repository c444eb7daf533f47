// SPDX-License-Identifier: Apache-2.0
// The domains of this version.
// Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

commit::DomainSet registered();

const commit::DomainHandler* broker_handler();
const commit::DomainHandler* fence_handler();
const commit::DomainHandler* kv_handler();
const commit::DomainHandler* series_handler();

}  // namespace braid::domain
