// SPDX-License-Identifier: Apache-2.0
// Reads a merge request at a root, and commits the operations of the domain `review`.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "braid/review.h"
#include "engine/core/graph_calls.h"
#include "txn/domain/review/review_rules.h"

namespace braid::engine {

/// ActionRequest::method of these writes.
inline constexpr std::string_view kReviewMethod = "review";

commit::DomainView review_entries(const manifest::Root& root);

/// `not_found` unless the caller may read both branches.
Result<domain::StoredRequest> readable_request(const Permit& permit, const manifest::Root& root,
                                               std::uint64_t number);

/// Visits the requests that the options select and the caller may read, newest first.
Status visit_requests(const Permit& permit, const history::Store& store, const manifest::Root& root,
                      const review::ListOptions& options,
                      const std::function<Status(domain::StoredRequest&&)>& visit);

struct PresentRequest {
  /// With its commit, its base, and the reviews counted.
  domain::StoredRequest request;
  std::optional<review::Protection> protection = {};
  bool has_several_bases = false;
  /// The catalog of the merge base.
  Position base_catalog = manifest::kFirstCatalog;
};
Result<PresentRequest> present_request(const history::Store& store, const manifest::Root& root,
                                       domain::StoredRequest stored);

/// Commits an authorised operation. Unless it is a retry, `complete` first checks it, and may add
/// arguments.
Result<Receipt> commit_review(const Permit& permit, GraphCore& core, const DomainRequest& operation,
                              const WriteOptions& options,
                              const std::function<Status(Value::Object& arguments)>& complete = {});

/// Submits the commit that a merge into the request's source has left, if the target has a queue.
Status submit_updated(const Permit& permit, GraphCore& core, const domain::StoredRequest& request,
                      const MergeResult& update, const MergeOptions& options);

/// Advances the merge queue after a write that has succeeded, unless that was only rehearsed. The
/// write stands if the queue fails, which leaves its requests for the next time.
template <class T>
Result<T> then_advance(const Graph& graph, Result<T> written) {
  const Permit permit(graph);
  if (written && (permit.caller() == nullptr || permit.caller()->rehearsal == nullptr))
    static_cast<void>(review::advance_queue(graph).ok());
  return written;
}

}  // namespace braid::engine
