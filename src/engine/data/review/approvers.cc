// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/approvers.h"

#include <algorithm>
#include <utility>

#include "base/value/fields.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/write/callers_function.h"

namespace braid::engine {

Result<std::set<std::string>> barred_writers(const history::Store& store,
                                             const manifest::Root& root,
                                             const PresentRequest& present) {
  std::set<std::string> writers;
  if (!present.protection || !present.protection->needs_independent) return writers;
  const domain::StoredRequest& request = present.request;
  // Braid alone decides what such a commit writes.
  const auto carries_verdicts = [&](const DomainResult& result) {
    const auto* const number = columnar::find_field_as<std::uint64_t>(result.values, "request");
    return result.domain == review::kDomain && result.operation == "update" && number != nullptr &&
           *number == request.number;
  };
  const auto note = [&](history::Ancestor& own) -> Result<bool> {
    BRAID_ASSIGN(const history::ReadCommit read, history::as_commit(store, std::move(own.record)));
    if (std::ranges::none_of(read.commit.receipt.results, carries_verdicts))
      writers.insert(read.commit.batch.context.principal);
    return true;
  };
  BRAID_TRY(history::visit_own_commits(store, root.branch(request.source_branch)->head,
                                       root.branch(request.target_branch)->head, note));
  return writers;
}

Result<PresentRequest> assessed_request(const Permit& permit, const history::Store& store,
                                        const manifest::Root& root, domain::StoredRequest stored) {
  BRAID_ASSIGN(PresentRequest present, present_request(store, root, std::move(stored)));
  domain::StoredRequest& request = present.request;
  if (request.state != review::State::kOpen || request.reviews.empty()) return present;
  BRAID_ASSIGN(const auto writers, barred_writers(store, root, present));
  const Caller* const caller = permit.caller().get();
  for (review::Review& each : request.reviews) {
    if (!each.counts || each.verdict != review::Verdict::kApprove) continue;
    each.counts = !writers.contains(each.by.principal);
    if (!each.counts || caller == nullptr || !caller->may_review) continue;
    BRAID_ASSIGN(const auto identity,
                 review_entries(root).get(domain::kRequestScope,
                                          domain::reviewer_key(request.number, each.by.principal)));
    BRAID_TRY(write::call_out("may_review", [&]() -> Status {
      BRAID_ASSIGN(each.counts,
                   caller->may_review(store.names.find(each.by.principal).value_or(""),
                                      identity.value_or(""),
                                      {Action::kBranchReview, request.source, request.target}));
      return Unit{};
    }));
  }
  return present;
}

}  // namespace braid::engine
