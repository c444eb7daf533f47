// SPDX-License-Identifier: Apache-2.0
#include "engine/core/idle_clones.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "txn/commit/protection.h"
#include "txn/domain/review/review_records.h"
#include "txn/write/branch_operation.h"
#include "txn/write/writer.h"

namespace braid::engine {
namespace {

/// The source of a clone's requests has the clone's name, and each twin adds a slash and a number.
std::string_view clone_of(std::string_view branch) {
  const std::size_t last = branch.find_last_not_of("0123456789");
  return last != std::string_view::npos && branch[last] == '/' ? branch.substr(0, last) : branch;
}

}  // namespace

Status delete_idle_clones(const write::Gateway& gateway, std::int64_t idle_ms,
                          const WriteOptions& who) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  std::vector<const manifest::Branch*> branches = root->branches.branches_and_tags();
  std::erase_if(branches,
                [](const auto* branch) { return branch->role != manifest::Role::kOfClone; });
  if (branches.empty()) return Unit{};
  BRAID_ASSIGN(const Position last_old, gateway.writer().last_older_than(idle_ms));
  std::set<std::string_view> active;
  for (const manifest::Branch* const branch : branches) {
    const Position created{branch->incarnation.value};
    if (std::max(created, branch->head.value_or(manifest::CommitRef()).position) > last_old)
      active.insert(clone_of(branch->name));
  }
  const commit::DomainView requests(root->view(), commit::kReviewDomain, root->position);
  BRAID_ASSIGN(const auto numbers, domain::unfinished_requests(requests));
  for (const std::uint64_t number : numbers) {
    BRAID_ASSIGN(const domain::StoredRequest request, domain::read_request(requests, number));
    for (const BranchIncarnation side : {request.source_branch, request.target_branch}) {
      if (const manifest::Branch* const branch = root->branch(side))
        active.insert(clone_of(branch->name));
    }
  }
  for (const manifest::Branch* const branch : branches) {
    if (active.contains(clone_of(branch->name))) continue;
    const Status deleted = write::delete_if_unmoved(gateway, *branch, who);
    if (!deleted && deleted.error().kind() == ErrorKind::kUnavailable) return deleted;
  }
  return Unit{};
}

}  // namespace braid::engine
