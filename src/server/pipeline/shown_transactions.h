// SPDX-License-Identifier: Apache-2.0
// The server's side of SHOW TRANSACTIONS and TERMINATE TRANSACTION.
// Layer: pipeline. Threads: any.
#pragma once

#include <memory>

#include "server/pipeline/permissions.h"
#include "server/pipeline/pipeline.h"

namespace braid::server {

/// Sets the caller's two functions, which need `admin` on the graph of `permissions`.
void offer_transactions(Caller& caller, const std::shared_ptr<Permissions>& permissions,
                        Pipeline& pipeline);

}  // namespace braid::server
