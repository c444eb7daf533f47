// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/clone/twins.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "base/util/references.h"
#include "braid/review.h"
#include "engine/data/review/request_access.h"
#include "txn/history/history.h"
#include "txn/write/branch_operation.h"

namespace braid::engine {
namespace {

/// The result is absent unless the branch is a twin of the clone with this name.
std::optional<std::uint32_t> twin_number(const manifest::Branch& branch, const std::string& clone) {
  if (branch.role != manifest::Role::kOfClone || !branch.name.starts_with(clone + "/"))
    return std::nullopt;
  return base::parse_number<std::uint32_t>(std::string_view(branch.name).substr(clone.size() + 1));
}

}  // namespace

Result<std::vector<manifest::Branch>> Twins::list() const {
  BRAID_ASSIGN(const auto root, core_.root());
  std::vector<manifest::Branch> twins;
  for (const manifest::Branch* const branch : root->branches.branches_and_tags()) {
    if (twin_number(*branch, request_.name)) twins.push_back(*branch);
  }
  std::ranges::sort(twins, {}, &manifest::Branch::incarnation);
  return twins;
}

Result<std::string> Twins::next_name() const {
  BRAID_ASSIGN(const std::vector<manifest::Branch> twins, list());
  std::uint64_t last = 0;
  for (const manifest::Branch& twin : twins)
    last = std::max<std::uint64_t>(last, twin_number(twin, request_.name).value_or(0));
  return request_.name + "/" + std::to_string(last + 1);
}

Status Twins::create(const std::string& name, const std::string& from,
                     const std::optional<CommitId>& resolved) {
  const BranchOptions options{.from = from, .actor = request_.actor, .resolved = resolved};
  BRAID_TRY(run_write(graph_,
                      {need::on_target(Action::kBranchCreate, from, name, "create_branch"),
                       need::revision(from), need::resolved(resolved)},
                      options, [&](const write::Writer& writer, const BranchOptions& own) {
                        return write::create_branch(writer, name, own, manifest::Role::kOfClone);
                      }));
  return Unit{};
}

Status Twins::remove(const std::string& name) {
  BRAID_TRY(graph_.delete_branch(name, {.actor = request_.actor}));
  return Unit{};
}

Result<std::string> Twins::begin_at(const std::string& from) {
  BRAID_ASSIGN(std::string name, next_name());
  BRAID_TRY(create(name, from));
  return name;
}

Result<std::optional<std::string>> Twins::find(const std::optional<CommitId>& base) {
  BRAID_ASSIGN(const std::vector<manifest::Branch> twins, list());
  for (const manifest::Branch& twin : twins) {
    if (history::info_of(twin).commit != base) continue;
    BRAID_TRY(Permit(graph_).check(need::read(twin.name)));
    return std::optional(twin.name);
  }
  BRAID_ASSIGN(const auto root, core_.root());
  BRAID_ASSIGN(std::string name, next_name());
  Status made = Unit{};
  if (base) {  // a commit that is gone needs no permission
    const Result<manifest::Branch> fork = history::forked_from(core_.store(), *root, *base);
    if (!fork) made = fork.error();
  }
  if (made) made = create(name, request_.branch, base.value_or(CommitId{}));
  if (made) return std::optional(std::move(name));
  const ErrorCode code = made.error().code();
  if (code != ErrorCode::not_found && code != ErrorCode::history_reclaimed) return made.error();
  return std::optional<std::string>();
}

Result<std::optional<CommitId>> Twins::head_of(const std::string& branch) const {
  BRAID_ASSIGN(const auto root, core_.root());
  BRAID_ASSIGN(const manifest::Branch* const found, history::find_branch(*root, branch));
  return history::info_of(*found).commit;
}

Result<bool> Twins::contains(const std::string& branch,
                             const std::optional<CommitId>& commit) const {
  if (!commit) return true;
  BRAID_ASSIGN(const auto root, core_.root());
  BRAID_ASSIGN(const manifest::Branch* const found, history::find_branch(*root, branch));
  const Result<history::Revision> known = history::find_by_prefix(*root, commit->to_string());
  if (!known && known.error().code() == ErrorCode::not_found) return false;
  if (!known) return known.error();
  BRAID_ASSIGN(const history::Revision base,
               history::merge_base(core_.store(), *known, found->head));
  return base == *known;
}

// A pull that was killed leaves a twin with one merge, of the target and the old twin.
Result<bool> Twins::has_nothing_new(const manifest::Branch& other, const std::string& twin) const {
  if (!other.head) return true;
  const auto is_kept = [&](const CommitId& commit) -> Result<bool> {
    BRAID_ASSIGN(const bool is_in_twin, contains(twin, commit));
    return is_in_twin ? Result<bool>(true) : contains(request_.branch, commit);
  };
  BRAID_ASSIGN(const bool has_head, is_kept(other.head->id));
  if (has_head) return true;
  BRAID_ASSIGN(const history::CommitLinks links,
               history::links_at(core_.store(), other.head->position));
  if (links.parents.size() < 2 && !links.is_fast_forward) return false;
  for (const manifest::CommitRef& parent : links.parents) {
    BRAID_ASSIGN(const bool has_parent, is_kept(parent.id));
    if (!has_parent) return false;
  }
  return true;
}

Status Twins::delete_others(const std::string& twin) {
  BRAID_ASSIGN(const std::vector<manifest::Branch> twins, list());
  for (const manifest::Branch& other : twins) {
    if (other.name == twin) continue;
    BRAID_ASSIGN(const bool is_stray, has_nothing_new(other, twin));
    // `cleanup` deletes a twin that its actor may not.
    if (is_stray) static_cast<void>(remove(other.name).ok());
  }
  return Unit{};
}

MergeOptions Twins::merge_options(const std::string& target, MergeStrategy strategy) const {
  MergeOptions options;
  options.branch = target;
  options.actor = request_.actor;
  options.strategy = strategy;
  return options;
}

MergeOptions Twins::deciding_options(const std::string& target) const {
  MergeOptions options = merge_options(target, request_.strategy);
  options.keep_both = request_.keep_both;
  return options;
}

// The idle writes of the source may still restore a row.
Result<bool> Twins::is_merged(const std::string& source, const std::string& target) const {
  BRAID_ASSIGN(const std::optional<CommitId> head, head_of(source));
  BRAID_ASSIGN(const bool has_commits, contains(target, head));
  if (!has_commits) return false;
  BRAID_ASSIGN(const MergeResult plan,
               graph_.plan_merge(source, merge_options(target, MergeStrategy::kFail)));
  return plan.outcome == MergeResult::Outcome::kAlreadyUpToDate;
}

// A resolution can bring out a further conflict, for which there may be a resolution too.
Result<MergeResult> Twins::merge_with_resolutions(const std::string& twin) {
  std::vector<ConflictResolution> waiting = request_.resolutions;
  while (!waiting.empty()) {
    BRAID_ASSIGN(MergeResult tried,
                 graph_.merge(request_.branch, merge_options(twin, MergeStrategy::kManual)));
    if (tried.outcome != MergeResult::Outcome::kConflicts) return tried;
    const auto is_listed = [&](const ConflictResolution& each) {
      return std::ranges::count(tried.conflicts, each.conflict, &MergeConflict::id) > 0;
    };
    std::vector<ConflictResolution> listed;
    std::ranges::copy_if(waiting, std::back_inserter(listed), is_listed);
    if (listed.empty()) {
      return Error(ErrorCode::not_found, "the pull has no conflict with this id")
          .with("conflict", waiting.front().conflict)
          .with("remedy",
                "pull again to list the conflicts; an id changes when one of its values does");
    }
    std::erase_if(waiting, is_listed);
    BRAID_TRY(graph_.resolve_conflicts(listed, merge_options(twin, MergeStrategy::kManual)));
  }
  return graph_.merge(request_.branch, deciding_options(twin));
}

// Merging the twin into a fork of the target stores only the clone's unmerged work again. Conflicts
// are decided in the other direction, so that they are those that a branch would have.
Result<std::optional<std::string>> Twins::pull(const std::string& twin, MergeResult& result) {
  BRAID_ASSIGN(const bool has_everything, is_merged(request_.branch, twin));
  if (has_everything) {  // this only records that the twin has seen the target's idle writes
    BRAID_TRY(graph_.merge(request_.branch, merge_options(twin, MergeStrategy::kFail)));
    return std::optional<std::string>();
  }
  for (const bool is_reversed : {true, false}) {
    BRAID_ASSIGN(std::string next, next_name());
    BRAID_TRY(create(next, is_reversed ? request_.branch : twin));
    Result<MergeResult> merged = is_reversed
                                     ? graph_.merge(twin, merge_options(next, MergeStrategy::kFail))
                                     : merge_with_resolutions(next);
    if (!merged || merged->outcome == MergeResult::Outcome::kConflicts)
      static_cast<void>(remove(next).ok());
    BRAID_ASSIGN(result, std::move(merged));
    if (result.outcome == MergeResult::Outcome::kConflicts) continue;
    if (is_reversed) {
      result.outcome = result.outcome == MergeResult::Outcome::kAlreadyUpToDate
                           ? MergeResult::Outcome::kFastForward
                           : MergeResult::Outcome::kMerged;
      for (CombinedProperty& property : result.combined) {
        for (CombinedProperty::Example& example : property.examples)
          std::swap(example.ours, example.theirs);
      }
      BRAID_ASSIGN(result.source, head_of(request_.branch));
    }
    return std::optional(std::move(next));
  }
  return std::optional<std::string>();
}

Result<std::uint64_t> Twins::open_request() const {
  BRAID_ASSIGN(const auto root, core_.root());
  const manifest::Branch* const source = root->branch(request_.name);
  const manifest::Branch* const target = root->branch(request_.branch);
  if (source == nullptr || target == nullptr) return std::uint64_t{0};
  return domain::read_request_number(
      review_entries(*root), domain::open_request_key(source->incarnation, target->incarnation));
}

Status Twins::push(const std::string& twin, clones::Reply& reply) {
  if (request_.title.empty()) {
    MergeOptions options = deciding_options(request_.branch);
    if (request_.fence.epoch != 0) options.fence = request_.fence;
    BRAID_ASSIGN(reply.merge, graph_.merge(twin, options));
    return Unit{};
  }
  BRAID_ASSIGN(const auto root, core_.root());
  BRAID_ASSIGN(reply.request, open_request());
  const MergeOptions options = deciding_options(request_.name);
  if (reply.request != 0) {
    const Permit permit(graph_);
    BRAID_ASSIGN(const auto request, readable_request(permit, *root, reply.request));
    BRAID_ASSIGN(reply.merge, graph_.merge(twin, options));
    return then_advance(graph_, submit_updated(permit, core_, request, reply.merge, options));
  }
  BRAID_ASSIGN(const bool has_everything, is_merged(twin, request_.branch));
  if (has_everything) return Unit{};
  if (const manifest::Branch* const old = root->branch(request_.name);
      old != nullptr && old->role == manifest::Role::kOfClone)
    BRAID_TRY(remove(request_.name));
  BRAID_TRY(create(request_.name, twin));
  WriteOptions who;
  who.actor = request_.actor;
  BRAID_ASSIGN(const review::ReviewReceipt opened,
               review::open(graph_, {request_.name, request_.branch, request_.title}, who));
  reply.request = opened.number;
  reply.merge.outcome = MergeResult::Outcome::kFastForward;
  return Unit{};
}

}  // namespace braid::engine
