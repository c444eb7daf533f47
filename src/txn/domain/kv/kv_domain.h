// SPDX-License-Identifier: Apache-2.0
// The key-value store: text keys and byte values in namespaces (docs/user/data/kv.md). The requests
// are built by include/braid/kv.h. Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* kv_handler();

}  // namespace braid::domain
