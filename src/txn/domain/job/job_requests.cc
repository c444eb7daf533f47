// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <utility>

#include "base/value/fields.h"
#include "txn/domain/job/job_domain.h"

namespace braid {
namespace {

DomainRequest job_request(std::string operation, job::JobId id, Value::Object arguments) {
  return {std::string(job::kDomain), std::move(operation), std::to_string(id.value),
          std::move(arguments)};
}

}  // namespace

DomainRequest job::claim_request(JobId id, std::uint64_t lease_ms) {
  return job_request("claim", id, columnar::make_fields({{"lease_ms", lease_ms}}));
}

DomainRequest job::renew_request(const Lease& lease, std::uint64_t lease_ms) {
  return job_request("renew", lease.job,
                     columnar::make_fields({{"token", lease.token}, {"lease_ms", lease_ms}}));
}

DomainRequest job::publish_request(const Lease& lease) {
  return domain::publish_job_request(lease, 0, 0);
}

DomainRequest job::fail_request(const Lease& lease, std::string_view reason) {
  return job_request(
      "fail", lease.job,
      columnar::make_fields({{"token", lease.token}, {"reason", std::string(reason)}}));
}

DomainRequest job::cancel_request(JobId id, std::string_view reason) {
  return job_request("cancel", id, columnar::make_fields({{"reason", std::string(reason)}}));
}

DomainRequest job::delete_request(JobId id) { return job_request("delete", id, {}); }

DomainRequest domain::submit_job_request(const JobRecord& unpinned) {
  base::ByteWriter bytes;
  columnar::put_fields(bytes, job_fields(unpinned));
  return {std::string(job::kDomain), "submit", std::string(kJobsScope),
          columnar::make_fields({{"definition", Blob{std::move(bytes).take()}}})};
}

DomainRequest domain::resume_job_request(job::JobId id) { return job_request("resume", id, {}); }

DomainRequest domain::with_job_pin(DomainRequest request, const JobRecord& pinned) {
  request.arguments = columnar::make_fields({{"pinned", job_fields(pinned)}});
  return request;
}

DomainRequest domain::prepare_job_request(const job::Lease& lease) {
  return job_request("prepare", lease.job, columnar::make_fields({{"token", lease.token}}));
}

DomainRequest domain::publish_job_request(const job::Lease& lease, std::uint64_t written,
                                          std::uint64_t skipped) {
  return job_request(
      "publish", lease.job,
      columnar::make_fields({{"token", lease.token}, {"written", written}, {"skipped", skipped}}));
}

}  // namespace braid
