// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/hiding_branches.h"

#include <algorithm>
#include <string>
#include <vector>

#include "braid/caller.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/table/row_filter.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/history/visible_domains.h"

namespace braid::engine {
namespace {

/// An actor cannot hide a row from itself.
Result<bool> has_commit_of_another(const history::Store& store, const Caller& caller,
                                   Position after, Position up_to) {
  const std::string own = store.names.principal_of(store.graph, caller.actor);
  for (Position at = up_to; at > after;) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
    if (read.commit.batch.context.principal != own) return true;
    at = links.first_parent().value_or(manifest::CommitRef{}).position;
  }
  return false;
}

/// Whether the commits up to `last` that only `deleted` keeps may withhold a row in a fork.
Result<bool> may_withhold_in_fork(const history::Store& seen, const Caller& caller,
                                  const std::shared_ptr<const manifest::Root>& root,
                                  const manifest::Branch& deleted, history::CommitPlace last) {
  Position kept;
  std::vector<const manifest::Branch*> forks;
  for (const manifest::Branch* const other : root->branches.unordered()) {
    if (other->incarnation == deleted.incarnation) continue;
    if (other->incarnation == last.branch) return false;
    const auto fork = std::ranges::find(other->forks, last.branch, &manifest::Fork::branch);
    if (fork == other->forks.end()) continue;
    kept = std::max(kept, fork->position);
    if (!manifest::is_hidden(other->name) || manifest::tag_name_of(other->name))
      forks.push_back(other);
  }
  if (forks.empty()) return false;
  BRAID_ASSIGN(const bool may_hide, has_commit_of_another(seen, caller, kept, last.position));
  return may_hide && std::ranges::any_of(forks, [&](const manifest::Branch* fork) {
           return history::image_of(seen, root, *fork).filter()->last_withheld() > kept;
         });
}

}  // namespace

Status check_deletion_reveals_nothing(const history::Store& store, const Caller* caller,
                                      std::string_view branch) {
  if (caller == nullptr || caller->rows == nullptr) return Unit{};
  const auto root = store.roots.get();
  const manifest::Branch* const deleted = root->branches.find(branch);
  if (deleted == nullptr) return Unit{};
  const history::Store seen = history::seen_by(store, caller);
  for (const history::CommitPlace last : history::lineage_of(*deleted)) {
    if (last.branch == manifest::kMainIncarnation) break;
    BRAID_ASSIGN(const bool reveals, may_withhold_in_fork(seen, *caller, root, *deleted, last));
    if (reveals) {
      return history::require_all_rows(
          caller, "delete the commits that hide a row in another branch or tag");
    }
  }
  return Unit{};
}

}  // namespace braid::engine
