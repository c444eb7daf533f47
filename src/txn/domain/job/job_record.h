// SPDX-License-Identifier: Apache-2.0
// A job as it is stored, and the entries of the job domain (docs/formats/jobs.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/job_types.h"
#include "storage/manifest/branch.h"
#include "txn/commit/domain_entries.h"

namespace braid::domain {

/// Holds all entries, and is the scope of a submission. Other requests have the job's id as their
/// scope, so that each job has its own fence.
inline constexpr std::string_view kJobsScope = "jobs";

struct JobRecord : job::Job {
  /// Of the branch that receives the result.
  BranchIncarnation incarnation;
  /// Where the pinned commit is.
  manifest::Fork pin;

  /// A deleted job leaves a stub, which is a cancelled job without a definition.
  bool is_stub() const { return definition.algorithm.empty() && definition.external.empty(); }
};

/// Keeps the branch, so that a retried publication still finds its receipt.
JobRecord stub_of(const JobRecord& deleted, std::int64_t time_ms);
/// `not_found` {job, state} for a stub.
Status check_not_deleted(const JobRecord& record);

Value::Object job_fields(const JobRecord& record);
/// Ignores other fields. `corrupt` if one is missing or has another type.
Result<JobRecord> job_from_fields(const Value::Object& fields);

/// The result of every operation.
Value::Object job_summary(const job::Job& current);
/// Fills in only the members that job::Outcome has.
Result<job::Job> job_from_summary(const Value::Object& fields);

/// `cursor_key` is given only for a new job.
void put_job(commit::DomainWrites& writes, const JobRecord& record, const Blob* cursor_key);
Result<job::JobId> last_job_id(const commit::DomainView& view);
/// `not_found` {job}.
Result<JobRecord> find_job(const commit::DomainView& view, job::JobId id);
Result<JobRecord> find_job_or_stub(const commit::DomainView& view, job::JobId id);
/// The job in an entry of the domain; nothing if the key is of another kind.
Result<std::optional<JobRecord>> job_of_entry(std::string_view key, std::string_view value);
Result<std::string> find_cursor_key(const commit::DomainView& view, job::JobId id);
/// Visits the jobs after `after` in order, until `visit` returns false.
Status scan_jobs(const commit::DomainView& view, job::JobId after, bool skip_ended,
                 const std::function<bool(const JobRecord&)>& visit);

}  // namespace braid::domain
