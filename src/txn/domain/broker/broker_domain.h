// SPDX-License-Identifier: Apache-2.0
// The broker domain (docs/user/data/broker.md). include/braid/broker_requests.h builds its
// requests. Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* broker_handler();

}  // namespace braid::domain
