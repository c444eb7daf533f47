// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/review_rules.h"

#include <fmt/format.h>

#include "base/util/references.h"

namespace braid::domain {

review::State present_state(const StoredRequest& request, const manifest::BranchMap& branches) {
  const bool has_branches = branches.find(request.source_branch) != nullptr &&
                            branches.find(request.target_branch) != nullptr;
  return request.state == review::State::kOpen && !has_branches ? review::State::kClosed
                                                                : request.state;
}

Result<std::optional<review::Protection>> bring_up_to_date(StoredRequest& request,
                                                           const commit::DomainView& view,
                                                           const manifest::BranchMap& branches) {
  request.state = present_state(request, branches);
  if (request.state != review::State::kOpen) return std::optional<review::Protection>();
  const manifest::Branch* const source = branches.find(request.source_branch);
  if (source->head) request.commit = source->head->id;
  if (request.submitted != request.commit) {
    request.queue = review::QueueState::kNone;
    request.queue_reason.clear();
  }
  BRAID_ASSIGN(auto protection, read_protection(view, request.target_branch));
  if (!protection) return protection;
  request.approvals_required = protection->approvals;
  for (const review::Check& check : protection->checks) request.checks.push_back(check.name);
  return protection;
}

// With another base, the same commit makes other changes than those that the reviewer saw.
void count_reviews(review::Request& request) {
  for (review::Review& each : request.reviews) {
    each.counts = each.commit == request.commit &&
                  (each.verdict == review::Verdict::kReject || each.base == request.base);
  }
}

std::optional<review::Blocker> state_blocker(const review::Request& request,
                                             const std::optional<CommitId>& commit) {
  if (request.state != review::State::kOpen) {
    return review::Blocker{"not_open",
                           fmt::format("the merge request is {}", name_of(request.state)),
                           "open a new request"};
  }
  if (!commit || commit == request.commit) return std::nullopt;
  return review::Blocker{
      "source_moved", fmt::format("{} is not the head of the source branch", commit->to_string()),
      "<@request show|read the request> again, and <=|name the commit that it shows>"_refs};
}

std::vector<review::Blocker> review_blockers(const review::Request& request) {
  std::uint64_t approvals = 0;
  const char* remedy = "ask a reviewer other than the author to approve it";
  bool is_rejected = false;
  for (const review::Review& each : request.reviews) {
    if (each.verdict == review::Verdict::kApprove && each.counts) {
      ++approvals;
    } else if (each.verdict == review::Verdict::kApprove) {
      remedy = each.commit == request.commit && each.base == request.base
                   ? "an approver wrote to the source or may no longer review; ask another one"
                   : "the source or the merge base has moved since an approval; ask for a new one";
    }
    is_rejected = is_rejected || (each.verdict == review::Verdict::kReject && each.counts);
  }
  std::vector<review::Blocker> blockers;
  if (is_rejected) {
    blockers.push_back({"rejected", "a reviewer has rejected this commit",
                        "commit a correction, or ask the reviewer to withdraw the rejection"});
  }
  if (approvals < request.approvals_required) {
    blockers.push_back({"approvals",
                        fmt::format("this commit has {} of {} required approvals", approvals,
                                    request.approvals_required),
                        remedy});
  }
  return blockers;
}

Error refusal_of(const review::Request& request, const review::Blocker& blocker) {
  return Error(ErrorCode::precondition_failed, blocker.message)
      .with("reason", blocker.reason)
      .with("request", request.number)
      .with("remedy", blocker.remedy);
}

}  // namespace braid::domain
