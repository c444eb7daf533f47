// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/branch_change.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "txn/commit/conditions.h"

namespace braid::commit {
namespace {

// The first branch has the first position, and stays.
bool may_go(const manifest::Branch& branch) { return branch.name != manifest::kMainBranch; }

// What a state keeps of fragments that no branch names any more.
void append_forgotten(const table::Layers& before, const table::Layers& after,
                      std::vector<state::StateWrite>& writes) {
  for (const auto& [key, table] : before.tables()) {
    const auto found = after.tables().find(key);
    if (found != after.tables().end() && found->second == table) continue;
    const table::Layers::Table* left =
        found == after.tables().end() ? nullptr : found->second.get();
    for (const auto& pinned : table->pinned) {
      const bool stays = left != nullptr && !left->pinned.empty() &&
                         pinned.position <= left->pinned.back().position;
      if (stays) continue;
      writes.push_back(
          {state::pin_key({key.first, key.second, pinned.position, pinned.ordinal}), {}});
    }
    for (const auto& fold : table->folds) {
      const bool stays =
          left != nullptr && !left->folds.empty() && fold->up_to <= left->folds.back()->up_to;
      if (!stays) writes.push_back({state::fold_key({key.first, key.second, fold->up_to}), {}});
    }
  }
}

std::vector<const table::Layers::Table*> tables_of_branch(const table::Layers& layers,
                                                          BranchIncarnation branch) {
  std::vector<const table::Layers::Table*> found;
  const table::Layers::Tables& all = layers.tables();
  for (auto at = all.begin(); at != all.end();
       at = all.upper_bound({at->first.first, BranchIncarnation{UINT64_MAX}})) {
    if (layers.has(at->first.first, branch)) found.push_back(&layers.of(at->first.first, branch));
  }
  return found;
}

/// Whether the branch or its merge reference reads up to the position. If not, a fork may do so.
bool is_read_directly(const Heads& heads, BranchIncarnation branch, Position up_to) {
  if (heads.branches.find(branch) != nullptr) return true;
  const auto* const merged = heads.branches.find(manifest::merge_reference_name(branch));
  return merged != nullptr && !merged->forks.empty() && merged->forks.front().position >= up_to;
}

bool may_have_unread_files(const Heads& heads, BranchIncarnation branch) {
  return std::ranges::any_of(tables_of_branch(*heads.layers, branch), [&](const auto* files) {
    const Position folded = files->folds.empty() ? Position{} : files->folds.back()->up_to;
    const Position pinned = files->pinned.empty() ? Position{} : files->pinned.back().position;
    return !is_read_directly(heads, branch, std::max(folded, pinned));
  });
}

}  // namespace

Status check_forks(const Heads& heads, const manifest::Branch& branch) {
  if (branch.forks.empty()) return Unit{};
  const manifest::Fork& nearest = branch.forks.front();
  if (heads.branches.find(nearest.branch) != nullptr) return check_history(*heads.layers, branch);
  const table::Readers readers = manifest::readers_of(heads.branches);
  const auto reader = readers.find(nearest.branch);
  if (reader == readers.end() || reader->second < nearest.position) {
    return Error(ErrorCode::not_found, "no branch has this commit any more")
        .with("commit", branch.head ? branch.head->id.to_string() : "");
  }
  return check_history(*heads.layers, branch);
}

Status check_history(const table::Layers& layers, const manifest::Branch& branch) {
  for (const manifest::Fork& fork : branch.forks) {
    for (const table::Layers::Table* const table : tables_of_branch(layers, fork.branch)) {
      if (table->is_readable(fork.position)) continue;
      return Error(ErrorCode::history_reclaimed, "cleanup has removed this version of the graph")
          .with("floor", table->expiry_of(fork.position).value_or(table::Gap{}).until.value);
    }
  }
  return Unit{};
}

Status check_branch_change(const Heads& heads, const BranchChange& change) {
  const manifest::Branch* const found = heads.branches.find(change.branch.name);
  if (change.kind == BranchChange::Kind::created) {
    // Tags and branches share one set of names.
    const std::string name(manifest::tag_name_of(change.branch.name).value_or(change.branch.name));
    if (heads.branches.find(name) != nullptr) {
      return Error(ErrorCode::already_exists, "there is a branch of this name")
          .with("branch", name);
    }
    if (heads.branches.find(manifest::tag_branch_name(name)) != nullptr) {
      return Error(ErrorCode::already_exists, "a tag with this name exists").with("tag", name);
    }
    return check_forks(heads, change.branch);
  }
  if (found != nullptr && found->incarnation == change.branch.incarnation) return Unit{};
  return Error(ErrorCode::not_found, "the branch is not there any more")
      .with("branch", change.branch.name);
}

Status advance_branches(Heads& heads, const BranchRequest& request, Position position,
                        std::vector<state::StateWrite>& writes) {
  const BranchChange& change = request.change;
  const manifest::Branch& branch = change.branch;
  const state::StateWrite answer{idempotency_state_key(request.batch.batch_id),
                                 state::position_value(position)};
  const std::string key = state::branch_key(branch.incarnation);
  const manifest::Branch* const found = heads.branches.find(branch.name);
  if (change.kind == BranchChange::Kind::created) {
    const bool follows = found == nullptr && branch.incarnation.value == position.value &&  // C11
                         (branch.forks.empty() || branch.forks.front().position < position) &&
                         heads.catalogs->has(branch.catalog);
    if (!follows) return does_not_follow(position, "branch");
    heads.branches.put(branch);
    writes.push_back(answer);
    writes.push_back({key, manifest::encode(branch, {})});
    table::append_mark_effects(request.marks, {branch.incarnation, position}, writes);
    return Unit{};
  }
  if (found == nullptr || *found != branch || !may_go(branch)) {
    return does_not_follow(position, "branch");
  }
  if (!check_fence(request.batch, branch)) return does_not_follow(position, "fence");
  writes.push_back(answer);
  erase_branch(heads, branch.incarnation, writes);
  return Unit{};
}

void erase_branch(Heads& heads, BranchIncarnation branch, std::vector<state::StateWrite>& writes) {
  const manifest::Branch erased = *heads.branches.find(branch);
  heads.branches.erase(erased.name);
  writes.push_back({state::branch_key(branch), {}});
  const auto may_lose_files = [&](BranchIncarnation one) {
    return may_have_unread_files(heads, one);
  };
  if (!may_lose_files(branch) &&
      std::ranges::none_of(erased.forks, may_lose_files, &manifest::Fork::branch))
    return;
  const auto layers = heads.layers->read_by(manifest::readers_of(heads.branches));  // C12
  append_forgotten(*heads.layers, *layers, writes);
  heads.layers = layers;
}

Result<BranchOutcome> branch_outcome_at(const log::CommitLog& log, Position position) {
  BRAID_ASSIGN(const log::Record record, log::read_one(log, position));
  BRAID_ASSIGN(BranchRequest recorded, decode_branch_changed(record, log.graph()));
  return BranchOutcome{std::move(recorded), position, true};
}

Status check_layers_change(const Heads& heads, const LayersChange& change,
                           bool includes_ancestors) {
  const auto refuse = [](std::string_view why, BranchIncarnation branch) {
    return Error(ErrorCode::read_set_changed, std::string(why))
        .with("member", fmt::format("branch {}", branch.value));
  };
  table::Readers readers;
  const auto is_there = [&](BranchIncarnation branch, Position up_to) {
    if (is_read_directly(heads, branch, includes_ancestors ? up_to : table::kNoLimit)) return true;
    if (readers.empty()) readers = manifest::readers_of(heads.branches);
    const auto reader = readers.find(branch);
    return reader != readers.end() &&
           reader->second >= (includes_ancestors ? up_to : table::kNoLimit);
  };
  for (const auto& fold : change.folds) {
    if (!is_there(fold->branch, fold->up_to))
      return refuse("the branch is not there any more", fold->branch);
  }
  if (change.floors.empty()) return Unit{};
  std::map<std::pair<BranchIncarnation, Position>, BranchIncarnation> forked_at;
  for (const manifest::Branch* const branch : heads.branches.list()) {
    for (const manifest::Fork& fork : branch->forks)
      forked_at[{fork.branch, fork.position}] = branch->incarnation;
  }
  for (const table::Floor& floor : change.floors) {
    if (!is_there(floor.branch, floor.position))
      return refuse("the branch is not there any more", floor.branch);
    const auto fork = forked_at.upper_bound({floor.branch, floor.after});
    if (fork != forked_at.end() && fork->first < std::pair(floor.branch, floor.position))
      return refuse("a branch was forked from what is to be given up", fork->second);
  }
  return Unit{};
}

}  // namespace braid::commit
