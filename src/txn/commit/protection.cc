// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/protection.h"

#include <algorithm>

#include "base/util/coding.h"
#include "base/util/references.h"
#include "txn/commit/conditions.h"
#include "txn/commit/group_decision.h"

namespace braid::commit {
namespace {

bool is_reviewed_merge(const DomainRequest& request) {
  return request.domain == kReviewDomain && request.operation == "merge";
}

}  // namespace

std::string protection_key(BranchIncarnation branch) {
  std::string key;
  base::put_big_endian(key, branch.value);
  return key;
}

Status check_unprotected(const state::StateView& view, Position position,
                         const manifest::Branch& branch, bool is_deletion) {
  BRAID_ASSIGN(const auto stored, DomainView(view, kReviewDomain, position)
                                      .get(kProtectionScope, protection_key(branch.incarnation)));
  if (!stored) return Unit{};
  // Not `denied`: recovery would retry a confirmed bulk write for ever.
  return Error(ErrorCode::precondition_failed, "the branch is protected")
      .with("reason", "protected")
      .with("branch", branch.name)
      .with(
          "remedy",
          is_deletion
              ? "remove its protection before deleting it"
              : "make the change on another branch and <@request open|open a merge request>"_refs);
}

Status GroupDecision::check_protection(BranchIncarnation branch, bool is_deletion) {
  std::optional<bool>& may_have = recent_.may_have_protection();
  if (!may_have.has_value()) {
    bool is_found = false;
    BRAID_TRY(DomainView(domain_state().view(), kReviewDomain, last())
                  .scan(kProtectionScope, {}, [&](std::string_view, std::string_view) {
                    is_found = true;
                    return false;
                  }));
    may_have = is_found;
  }
  if (!*may_have) return Unit{};
  const manifest::Branch* const found = heads_.branches.find(branch);
  if (found == nullptr) return Unit{};
  return check_unprotected(domain_state().view(), last(), *found, is_deletion);
}

std::vector<table::Mark> GroupDecision::idle_marks(const PreparedChange& change) {
  std::vector<table::Mark> marks;
  std::ranges::copy_if(change.built.marks, std::back_inserter(marks), table::is_kept_when_idle);
  if (marks.empty() || !has_branch(change) ||
      (std::ranges::none_of(change.operations, is_reviewed_merge) &&
       !check_protection(change.token.branch, false)))
    return {};
  const std::optional<manifest::CommitRef>& head = branch_of(change).head;
  for (table::Mark& mark : marks) {
    if (mark.kind == table::MarkKind::kFootprint && !mark.origin)
      table::append_idle_after(mark.detail, head ? head->position : Position{});
  }
  return marks;
}

Status GroupDecision::check_protection(const PreparedChange& change, bool is_commit) {  // C28
  if (const auto& merge = change.revision.merge) BRAID_TRY(check_protection(merge->deleted, true));
  // The domain checks a reviewed merge. That of idle writes has no source commit.
  if (std::ranges::any_of(change.operations, is_reviewed_merge)) return Unit{};
  const bool prepares = is_multi_graph_step(change) && !is_step_under_hold(change);
  if (!is_commit && !prepares && !raises_fence(change.batch, branch_of(change))) return Unit{};
  return check_protection(change.token.branch, false);
}

}  // namespace braid::commit
