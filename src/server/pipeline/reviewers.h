// SPDX-License-Identifier: Apache-2.0
// Applies the present policy and identities to approvals that were given earlier.
// Layer: pipeline. Threads: any.
#pragma once

#include <memory>

#include "server/pipeline/permissions.h"

namespace braid::server {

/// Sets Caller::describe_identity and Caller::may_review. `authenticator` may be null.
void watch_reviewers(Caller& caller, const std::shared_ptr<const Permissions>& permissions,
                     identity::Authenticator* authenticator);

}  // namespace braid::server
