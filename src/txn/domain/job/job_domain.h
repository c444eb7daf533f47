// SPDX-License-Identifier: Apache-2.0
// The state machine of analytics jobs. Every effect is the whole job.
// Threads: any.
#pragma once

#include <cstdint>

#include "txn/commit/domain.h"
#include "txn/domain/job/job_record.h"

namespace braid::domain {

const commit::DomainHandler* job_handler();

// These two pin a commit, so they are decided only with an argument that Graph::commit() does not
// accept. The engine adds it with with_job_pin(), after it has checked that the commit is readable.
DomainRequest submit_job_request(const JobRecord& unpinned);
DomainRequest resume_job_request(job::JobId id);
DomainRequest with_job_pin(DomainRequest request, const JobRecord& pinned);

/// Moves a running job to `publishing`.
DomainRequest prepare_job_request(const job::Lease& lease);
DomainRequest publish_job_request(const job::Lease& lease, std::uint64_t written,
                                  std::uint64_t skipped);

/// `fenced` unless the token is that of the job's current claim.
Status check_job_token(const job::Job& current, std::uint64_t token);
/// `precondition_failed` {job, state}.
Error job_has_ended(const job::Job& ended);

}  // namespace braid::domain
