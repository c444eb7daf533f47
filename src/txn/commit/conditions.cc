// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/conditions.h"

#include <utility>

#include <fmt/format.h>

#include "txn/commit/fences.h"

namespace braid::commit {
namespace {

Status check_version(const ExpectedVersion& expected, const manifest::Branch& branch) {
  using Kind = ExpectedVersion::Kind;
  if (expected.kind == Kind::native) {
    return Error(ErrorCode::unsupported, "a branch has no native version");
  }
  if (expected.kind == Kind::unversioned || expected.version == branch.version.value) return Unit{};
  return Error(ErrorCode::stale_version, "the branch is at another version")
      .with("expected", expected.version)
      .with("actual", branch.version.value);
}

Status check_head(const std::optional<CommitId>& expected, const manifest::Branch& branch) {
  if (!expected || (branch.head && branch.head->id == *expected)) return Unit{};
  return Error(ErrorCode::precondition_failed, "the branch's head is another commit")
      .with("expected", expected->to_string())
      .with("actual", branch.head ? branch.head->id.to_string() : "none");
}

}  // namespace

manifest::StoredFence fence_of(const MutationBatch& batch) {
  if (batch.placement_epoch == 0) return {};
  return {batch.placement_epoch, batch.fencing_token.value_or("")};
}

std::string fence_text(const manifest::StoredFence& fence) {
  return fence.epoch == 0 ? "none" : fmt::format("{}:{}", fence.epoch, fence.token);
}

Status check_fence(const MutationBatch& batch, const manifest::Branch& branch) {
  const manifest::StoredFence fence = fence_of(batch);
  if (!(fence < branch.fence)) return Unit{};  // C16
  return Error(ErrorCode::stale_fence, "a writer with a higher fence has taken the branch over")
      .with("branch", branch.name)
      .with("expected", fence_text(fence))
      .with("actual", fence_text(branch.fence))
      .with("remedy",
            "stop writing, or pass your fence if you own the branch; an administrator can remove a "
            "fence with \"braid fence clear\"");
}

Status check_conditions(const MutationBatch& batch, const std::optional<CommitId>& if_commit,
                        const manifest::Branch& branch) {
  BRAID_TRY(check_fence(batch, branch));
  BRAID_TRY(check_first_fence(batch, branch));
  BRAID_TRY(check_version(batch.expected_version, branch));
  return check_head(if_commit, branch);
}

Status check_conditions(const PreparedChange& change, const manifest::BranchMap& branches) {
  const manifest::Branch* const branch = branches.find(change.token.branch);
  if (branch == nullptr || branch->name != change.batch.scope.name) {
    return Error(ErrorCode::not_found, "the branch is not there any more")
        .with("branch", change.batch.scope.name);
  }
  return check_conditions(change.batch, change.if_commit, *branch);
}

bool has_stale_schema(const PreparedChange& change, const manifest::BranchMap& branches,
                      const manifest::Catalogs& catalogs) {
  if (change.catalog != nullptr && change.newest_catalog != catalogs.newest()) return true;  // C25
  const manifest::Branch* const branch = branches.find(change.token.branch);
  // A deleted branch may have changed its schema first.
  if (branch == nullptr) return catalogs.newest() > change.token.based_on;
  return branch->catalog != change.token.catalog;
}

bool raises_fence(const MutationBatch& batch, const manifest::Branch& branch) {
  return branch.fence < fence_of(batch);
}

bool advance_fence(manifest::BranchMap& branches, const MutationBatch& batch) {
  if (batch.scope.kind == ScopeKind::native) return true;  // it has no branch
  const manifest::Branch* const branch = branches.find(batch.scope.branch);
  if (branch == nullptr || !check_fence(batch, *branch)) return false;
  if (!raises_fence(batch, *branch)) return true;
  manifest::Branch fenced = *branch;
  fenced.fence = fence_of(batch);
  branches.put(std::move(fenced));
  return true;
}

}  // namespace braid::commit
