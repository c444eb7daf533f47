// SPDX-License-Identifier: Apache-2.0
// Applies the present policy and identities to approvals that were given earlier.
// Layer: pipeline. Threads: any.
#pragma once

#include <memory>

#include "base/env/worker.h"
#include "server/pipeline/event_log.h"
#include "server/pipeline/permissions.h"

namespace braid::server {

/// Sets Caller::describe_identity and Caller::may_review. `authenticator` may be null.
void watch_reviewers(Caller& caller, const std::shared_ptr<const Permissions>& permissions,
                     identity::Authenticator* authenticator);

/// Advances the merge queue of each graph of which this server is the writer, once a second. So a
/// queue goes on after a crash, a failover, or the end of a hold. The arguments outlive the job.
std::unique_ptr<env::Job> start_merge_queues(const cluster::Cluster& graphs,
                                             identity::Authenticator* authenticator,
                                             EventLog& events);

}  // namespace braid::server
