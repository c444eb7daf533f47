// SPDX-License-Identifier: Apache-2.0
#include "maintenance/merge_bases.h"

#include <algorithm>

#include "history/ancestry.h"
#include "manifest/hidden_branch.h"
#include "write/branch_operation.h"
#include "write/writer.h"

namespace braid::maintenance {
namespace {

/// If this holds of all branches, every merge base is at or after a fork point, which is kept
/// anyway.
bool is_plain_fork(const manifest::Branch* branch) {
  return branch->incarnation == manifest::kMainIncarnation || !branch->head ||
         (!manifest::is_merge_reference(branch->name) && !branch->forks.empty() &&
          branch->forks.back().branch == manifest::kMainIncarnation);
}

bool holds(const manifest::Branch& reference, const manifest::Fork& base) {
  return base.branch != manifest::kMainIncarnation &&
         std::ranges::any_of(reference.forks, [&](const manifest::Fork& fork) {
           return fork.branch == base.branch && fork.position >= base.position;
         });
}

}  // namespace

Result<std::vector<manifest::Fork>> release_merge_references(const write::Gateway& gateway,
                                                             const WriteOptions& who) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  const std::vector<const manifest::Branch*> branches = root->branches.list();
  if (std::ranges::all_of(branches, is_plain_fork)) return std::vector<manifest::Fork>();
  BRAID_ASSIGN(std::vector<manifest::Fork> bases,
               history::merge_bases_of_all(gateway.writer().store().log, root->branches));
  for (const manifest::Branch* const branch : branches) {
    if (!manifest::is_merge_reference(branch->name)) continue;
    if (std::ranges::any_of(bases,
                            [&](const manifest::Fork& base) { return holds(*branch, base); }))
      continue;
    BRAID_TRY(write::delete_if_unmoved(gateway, *branch, who));
  }
  return bases;
}

}  // namespace braid::maintenance
