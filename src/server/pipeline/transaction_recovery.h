// SPDX-License-Identifier: Apache-2.0
// Recovers interrupted multi-graph transactions among the graphs that this server writes.
// Layer: pipeline. Threads: its own.
#pragma once

#include <memory>

#include "base/env/worker.h"
#include "server/cluster/cluster.h"
#include "server/pipeline/event_log.h"

namespace braid::server {

/// The arguments outlive the job.
std::unique_ptr<env::Job> start_transaction_recovery(const cluster::Cluster& graphs,
                                                     EventLog& events);

}  // namespace braid::server
