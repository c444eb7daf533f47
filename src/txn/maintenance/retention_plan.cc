// SPDX-License-Identifier: Apache-2.0
// plan_retention(): finds the commits that tags, forks, jobs and later merges need.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/domain/job/job_record.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/maintenance/kept_versions.h"

namespace braid::maintenance {
namespace {

class RetentionPlanner {
 public:
  RetentionPlanner(const log::CommitLog& log, const manifest::Root& root,
                   const Horizons& merged_since)
      : log_(log),
        root_(root),
        merged_since_(merged_since),
        expired_(expired_versions(*root.layers)) {}

  Result<RetentionPlan> plan(Horizons horizons, Position closed_since) && {
    plan_.position = root_.position;
    plan_.horizons = std::move(horizons);
    for (const manifest::Branch* const branch : root_.branches.list()) {
      if (manifest::is_merge_reference(branch->name)) {
        references_.push_back(branch);
        if (!branch->name.starts_with(manifest::kClosedReferencePrefix) ||
            branch->incarnation.value <= closed_since.value)  // C11
          continue;
        needed_.insert(branch);
        hold_forks(*branch, Kind::kMergedCommit, {}, table::kNoLimit);
      } else if (const auto tag = manifest::tag_name_of(branch->name)) {
        hold_forks(*branch, Kind::kTag, std::string(*tag), table::kNoLimit);
      } else {
        BRAID_TRY(hold_branch(*branch));
      }
    }
    BRAID_TRY(hold_jobs());
    BRAID_TRY(hold_merge_bases());
    for (const manifest::Branch* const reference : references_) {
      if (!needed_.contains(reference)) plan_.unneeded_references.push_back(*reference);
    }
    return std::move(plan_);
  }

 private:
  using Kind = CleanupHolder::Kind;

  void hold(Kind kind, std::string name, BranchIncarnation branch, Span span) {
    plan_.holds.push_back({kind, std::move(name), branch, span});
    if (span.first != Position{}) ends_.insert(span.first);
    ends_.insert(span.last);
  }

  /// The fork points of a lineage, and its commits from the horizon on.
  void hold_forks(const manifest::Branch& branch, Kind kind, const std::string& name,
                  Position horizon) {
    for (const manifest::Fork& fork : branch.forks)
      hold(kind, name, fork.branch, {std::min(horizon, fork.position), fork.position});
  }

  Status hold_branch(const manifest::Branch& branch) {
    if (!branch.head) return Unit{};
    const Position horizon = plan_.horizons.at(branch.incarnation);
    hold_forks(branch, Kind::kBranch, branch.name, horizon);
    ends_.insert(branch.head->position);
    if (horizon != Position{}) ends_.insert(horizon);
    std::set<Position> merged;
    BRAID_TRY(walk_back(branch.head->position, horizon, merged));
    const Position since = merged_since_.at(branch.incarnation);
    // The oldest held commit of each deleted branch; the later ones are held too.
    std::map<BranchIncarnation, Position> held_from;
    while (!merged.empty()) {
      const Position commit = merged.extract(*merged.rbegin()).value();
      BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(log_, commit));
      if (held_from.contains(meta.branch) && held_from[meta.branch] <= commit) continue;
      Span span{commit, commit};
      if (root_.branch(meta.branch) == nullptr) {
        const Position created{meta.branch.value};  // C11
        BRAID_ASSIGN(span.first, walk_back(commit, std::max(since, created), merged));
        held_from[meta.branch] = span.first;
      }
      hold(Kind::kMergedCommit, {}, meta.branch, span);
    }
    return Unit{};
  }

  /// Follows first parents to the first commit up to `limit`, and returns it, or 0. Adds the
  /// commits that the later ones merged.
  Result<Position> walk_back(Position at, Position limit, std::set<Position>& merged) const {
    while (at > limit) {
      BRAID_ASSIGN(const history::CommitLinks links, history::links_at(log_, at));
      const history::Revision parent = links.first_parent();
      if (!links.parents.empty() && parent != links.parents.back())
        merged.insert(links.parents.back().position);
      at = parent ? parent->position : Position{};
    }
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
      BRAID_TRY(walk_back(last, Position{branch.value}, merged));
      if (!merged.empty()) return true;
    }
    return false;
  }

  /// Any kept commit can become the head of a branch, so the bases of all pairs are kept.
  Status hold_merge_bases() {
    // Bases of bases resolve criss-cross merges. A long series of these must not keep all history.
    constexpr int kRoundsMax = 3;
    BRAID_ASSIGN(const bool has_work, may_have_other_bases());
    std::set<Position> seen;
    std::size_t searched = 0;
    for (int round = 0; has_work && round < kRoundsMax && ends_.size() > searched; ++round) {
      searched = ends_.size();
      BRAID_ASSIGN(const auto bases, history::meeting_points(log_, ends_));
      for (const manifest::Fork& base : bases) {
        const Span span{base.position, base.position};
        if (!seen.insert(base.position).second ||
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
    const manifest::Branch* chosen = nullptr;
    for (const manifest::Branch* const reference : references_) {
      const auto fork = std::ranges::find(reference->forks, base.branch, &manifest::Fork::branch);
      if (fork == reference->forks.end() || fork->position < base.position) continue;
      if (needed_.contains(reference)) return;
      if (chosen == nullptr || fork == reference->forks.begin()) chosen = reference;
    }
    if (chosen == nullptr) return;
    needed_.insert(chosen);
    const manifest::Fork& merged = chosen->forks.front();
    hold(Kind::kMergedCommit, {}, merged.branch, {merged.position, merged.position});
    for (const manifest::Fork& fork : std::span(chosen->forks).subspan(1))
      hold(Kind::kMergeBase, {}, fork.branch, {fork.position, fork.position});
  }

  const log::CommitLog& log_;
  const manifest::Root& root_;
  const Horizons& merged_since_;
  const ExpiredVersions expired_;
  RetentionPlan plan_;
  std::vector<const manifest::Branch*> references_;
  std::set<const manifest::Branch*> needed_;
  /// The first and last commit of each kept span. A base of two kept commits is kept itself, or is
  /// a base of two of these.
  std::set<Position> ends_;
};

}  // namespace

Result<RetentionPlan> plan_retention(const log::CommitLog& log, const manifest::Root& root,
                                     Horizons horizons, const Horizons& merged_since,
                                     Position closed_since) {
  return RetentionPlanner(log, root, merged_since).plan(std::move(horizons), closed_since);
}

}  // namespace braid::maintenance
