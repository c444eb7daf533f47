// SPDX-License-Identifier: Apache-2.0
// plan_retention(): finds the commits that tags, forks, jobs and later merges need.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_set>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/commit/clone_state.h"
#include "txn/domain/job/job_record.h"
#include "txn/history/ancestry.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/maintenance/kept_versions.h"

namespace braid::maintenance {
namespace {

class RetentionPlanner {
 public:
  RetentionPlanner(std::shared_ptr<CleanupCache> cache, const manifest::Root& root)
      : cache_(*cache), root_(root), expired_(expired_versions(*root.layers)) {
    plan_.position = root.position;
    plan_.cache = std::move(cache);
  }

  Result<RetentionPlan> plan(std::optional<std::uint64_t> count,
                             std::optional<Position> last_old) && {
    BRAID_TRY(find_horizons(count, last_old));
    plan_.kept_after = last_old.value_or(table::kNoLimit);
    // A merge request that was closed later keeps its changes. One commit is only the present.
    const Position closed_since =
        count == 1U ? plan_.kept_after : merged_since_[manifest::kMainIncarnation];
    list_references(closed_since);
    for (const manifest::Branch* const branch : root_.branches.branches_and_tags()) {
      if (const auto tag = manifest::tag_name_of(branch->name)) {
        hold_forks(*branch, Kind::kTag, std::string(*tag), table::kNoLimit);
      } else if (branch->head) {
        const Position horizon = plan_.horizons.at(branch->incarnation);
        hold_forks(*branch, Kind::kBranch, branch->name, horizon);
        add_ends({horizon, branch->head->position});
      }
    }
    BRAID_TRY(hold_merged_commits());
    BRAID_TRY(hold_jobs());
    BRAID_TRY(hold_unmerged_commits());
    BRAID_TRY(hold_merge_bases());
    for (const Reference& reference : references_) {
      if (!reference.is_needed) plan_.unneeded_references.push_back(*reference.branch);
    }
    return std::move(plan_);
  }

 private:
  using Kind = CleanupHolder::Kind;
  /// For each fork point, the commit at which a walk through it has ended; at first itself.
  using Shortcuts = std::map<Position, Position>;

  struct Reference {
    std::uint64_t created = 0;
    const manifest::Branch* branch = nullptr;
    bool is_needed = false;
  };

  void list_references(Position closed_since) {
    for (const manifest::Branch* const branch : root_.branches.unordered()) {
      if (manifest::is_merge_reference(branch->name))
        references_.push_back({branch->incarnation.value, branch});  // C11
    }
    std::ranges::sort(references_, {}, [](const Reference& one) { return one.created; });
    for (Reference& reference : references_) {
      for (const manifest::Fork& fork : reference.branch->forks) {
        if (fork.branch != manifest::kMainIncarnation)
          references_to_.emplace_hint(references_to_.end(), fork.branch.value, &reference);
      }
      reference.is_needed = reference.created > closed_since.value &&
                            reference.branch->name.starts_with(manifest::kClosedReferencePrefix);
      if (reference.is_needed)
        hold_forks(*reference.branch, Kind::kMergedCommit, {}, table::kNoLimit);
    }
  }

  bool is_kept_by_options(BranchIncarnation branch, Span span) const {
    if (branch != manifest::kMainIncarnation) return branch.value > plan_.kept_after.value;  // C11
    return plan_.horizons.begin()->second <= span.first;
  }

  void hold(Kind kind, std::string name, BranchIncarnation branch, Span span) {
    add_ends(span);
    if (name.empty() && is_kept_by_options(branch, span)) return;
    plan_.holds.push_back({kind, std::move(name), branch, span});
  }

  void add_ends(Span span) {
    const auto searched = std::span(ends_).first(searched_);
    if (span.first == span.last && std::ranges::binary_search(searched, span.last)) return;
    if (span.first != Position{} && span.first != span.last) ends_.push_back(span.first);
    ends_.push_back(span.last);
  }

  /// The commit `steps` first parents before `at`, or 0.
  Result<Position> ancestor(Position at, std::uint64_t steps) {
    if (steps >= at.value) return Position{};
    for (; steps > 0 && at != Position{}; --steps) {
      BRAID_ASSIGN(const CleanupCache::Commit links, cache_.commit(at));
      at = links.first_parent;
    }
    return at;
  }

  Status find_horizons(std::optional<std::uint64_t> count, std::optional<Position> last_old) {
    std::vector<const manifest::Branch*> branches = root_.branches.branches_and_tags();
    std::erase_if(branches, [](const auto* branch) { return manifest::is_hidden(branch->name); });
    for (const manifest::Branch* const branch : branches) {
      for (const manifest::Fork& fork : branch->forks) fork_points_[fork.position] = fork.position;
    }
    Shortcuts shortcuts = fork_points_;
    for (const manifest::Branch* const branch : branches) {
      const Position head = branch->head ? branch->head->position : Position{};
      Position horizon = table::kNoLimit;
      if (count) {
        BRAID_ASSIGN(horizon, ancestor(head, *count - 1));
      }
      merged_since_[branch->incarnation] = std::min(horizon, last_old.value_or(table::kNoLimit));
      if (last_old) {
        // The last commit that neither option keeps shows how the graph was then.
        BRAID_ASSIGN(horizon, count ? ancestor(horizon, 1) : Result<Position>(head));
        BRAID_ASSIGN(horizon, walk_back(horizon, *last_old, nullptr, &shortcuts));
      }
      plan_.horizons[branch->incarnation] = horizon;
    }
    return Unit{};
  }

  /// The fork points of a lineage, and its commits from the horizon on.
  void hold_forks(const manifest::Branch& branch, Kind kind, const std::string& name,
                  Position horizon) {
    for (const manifest::Fork& fork : branch.forks)
      hold(kind, name, fork.branch, {std::min(horizon, fork.position), fork.position});
  }

  /// Branches share most of their history. The one that keeps the most of it is walked first.
  Status hold_merged_commits() {
    std::set<std::pair<Position, BranchIncarnation>> order;
    for (const auto& [branch, since] : merged_since_) order.emplace(since, branch);
    Shortcuts shortcuts = fork_points_;
    for (const auto& [since, branch] : order) {
      const std::optional<manifest::CommitRef>& head = root_.branch(branch)->head;
      if (!head) continue;
      std::set<Position> merged;
      BRAID_TRY(walk_back(head->position, plan_.horizons.at(branch), &merged, &shortcuts));
      BRAID_TRY(hold_merged(std::move(merged), since));
    }
    return Unit{};
  }

  /// A deleted branch keeps the versions that were current after `since`. Blame reads them.
  Status hold_merged(std::set<Position> merged, Position since) {
    // The oldest held commit of each deleted branch; the later ones are held too.
    std::map<BranchIncarnation, Position> held_from;
    while (!merged.empty()) {
      const Position commit = merged.extract(*merged.rbegin()).value();
      BRAID_ASSIGN(const CleanupCache::Commit meta, cache_.commit(commit));
      if (held_from.contains(meta.branch) && held_from[meta.branch] <= commit) continue;
      Span span{commit, commit};
      if (root_.branch(meta.branch) == nullptr) {
        const Position created{meta.branch.value};  // C11
        BRAID_ASSIGN(span.first, walk_back(commit, std::max(since, created), &merged));
        held_from[meta.branch] = span.first;
      }
      hold(Kind::kMergedCommit, {}, meta.branch, span);
    }
    return Unit{};
  }

  /// Follows first parents to the first commit up to `limit`, and returns it, or 0. Adds the
  /// commits that the later ones merged, except those that a shortcut skips.
  Result<Position> walk_back(Position at, Position limit, std::set<Position>* merged,
                             Shortcuts* shortcuts = nullptr) const {
    std::vector<Position*> passed;
    while (at > limit) {
      if (shortcuts != nullptr && shortcuts->contains(at)) {
        const Position end = *passed.emplace_back(&shortcuts->at(at));
        if (std::exchange(at, end) != end) continue;
      }
      BRAID_ASSIGN(const CleanupCache::Commit links, cache_.commit(at));
      if (merged != nullptr && links.merged != Position{})
        merged->insert(merged->begin(), links.merged);
      at = links.first_parent;
    }
    for (Position* const end : passed) *end = at;
    return at;
  }

  Status hold_jobs() {
    const commit::DomainView jobs(root_.view(), job::kDomain, root_.position);
    return domain::scan_jobs(jobs, {}, true, [&](const domain::JobRecord& record) {
      plan_.holds.push_back({Kind::kJob,
                             std::to_string(record.id.value),
                             record.pin.branch,
                             {record.pin.position, record.pin.position}});
      return true;
    });
  }

  /// A clone sends or picks these commits, and each needs its parent.
  Status hold_unmerged_commits() {
    BRAID_ASSIGN(const auto clone, commit::read_clone_state(root_));
    const auto& head = root_.branch(manifest::kMainIncarnation)->head;
    if (!clone || !head || clone->merged == head->id) return Unit{};
    BRAID_ASSIGN(const auto merged, history::find_by_prefix(root_, clone->merged.to_string()));
    plan_.holds.push_back({Kind::kClone,
                           "of " + clone->origin,
                           manifest::kMainIncarnation,
                           {merged.value_or(*head).position, head->position}});
    return Unit{};
  }

  /// Without a merge reference, and without a merge outside main, every base is a fork point or a
  /// kept commit. This saves reading main back to the oldest tag or fork.
  Result<bool> may_have_other_bases() const {
    if (!references_.empty()) return true;
    std::set<Position> merged;
    for (const auto& [branch, up_to] : manifest::readers_of(root_.branches)) {
      if (branch == manifest::kMainIncarnation) continue;
      const manifest::Branch* const living = root_.branch(branch);
      if (living != nullptr && !living->head) continue;
      const Position last = living != nullptr ? living->head->position : up_to;
      BRAID_TRY(walk_back(last, Position{branch.value}, &merged));
      if (!merged.empty()) return true;
    }
    return false;
  }

  /// Any kept commit can become the head of a branch, so the bases of all pairs are kept.
  Status hold_merge_bases() {
    // Criss-cross merges need the bases of bases, back to the last merge without crossing.
    BRAID_ASSIGN(const bool has_work, may_have_other_bases());
    std::unordered_set<std::uint64_t> seen;
    while (has_work && ends_.size() > searched_) {
      std::ranges::stable_sort(ends_, {}, &Position::value);
      ends_.erase(std::ranges::unique(ends_).begin(), ends_.end());
      if (std::exchange(searched_, ends_.size()) == ends_.size()) break;
      BRAID_ASSIGN(const auto bases, cache_.meeting_points(ends_));
      for (const manifest::Fork& base : bases) {
        const Span span{base.position, base.position};
        if ((!is_kept_by_options(base.branch, span) && !seen.insert(base.position.value).second) ||
            readable_parts(expired_, base.branch, span).empty())
          continue;
        hold(Kind::kMergeBase, {}, base.branch, span);
        keep_reference_to(base);
      }
    }
    return Unit{};
  }

  /// One reference keeps the commit reachable, whichever branches are deleted later.
  void keep_reference_to(const manifest::Fork& base) {
    if (base.branch == manifest::kMainIncarnation) return;
    Reference* chosen = nullptr;
    for (auto [at, end] = references_to_.equal_range(base.branch.value); at != end; ++at) {
      const std::vector<manifest::Fork>& forks = at->second->branch->forks;
      const auto fork = std::ranges::find(forks, base.branch, &manifest::Fork::branch);
      if (fork->position < base.position) continue;
      if (at->second->is_needed) return;
      if (chosen == nullptr || fork == forks.begin()) chosen = at->second;
    }
    if (chosen == nullptr) return;
    chosen->is_needed = true;
    const manifest::Fork& merged = chosen->branch->forks.front();
    hold(Kind::kMergedCommit, {}, merged.branch, {merged.position, merged.position});
    for (const manifest::Fork& fork : std::span(chosen->branch->forks).subspan(1))
      hold(Kind::kMergeBase, {}, fork.branch, {fork.position, fork.position});
  }

  CleanupCache& cache_;
  const manifest::Root& root_;
  const ExpiredVersions expired_;
  RetentionPlan plan_;
  std::vector<Reference> references_;
  /// By each branch that they read, except main.
  std::multimap<std::uint64_t, Reference*> references_to_;
  Horizons merged_since_;
  Shortcuts fork_points_;
  /// The first and last commit of each kept span. A base of two kept commits is kept itself, or is
  /// a base of two of these.
  std::vector<Position> ends_;
  /// The number of sorted `ends_` whose bases are held.
  std::size_t searched_ = 0;
};

}  // namespace

Result<RetentionPlan> plan_retention(std::shared_ptr<CleanupCache> cache,
                                     const manifest::Root& root, std::optional<std::uint64_t> count,
                                     std::optional<Position> last_old) {
  return RetentionPlanner(std::move(cache), root).plan(count, last_old);
}

}  // namespace braid::maintenance
