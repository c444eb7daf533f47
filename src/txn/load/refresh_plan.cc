// SPDX-License-Identifier: Apache-2.0
#include "txn/load/refresh_plan.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/references.h"
#include "base/util/utf8.h"

namespace braid::merge {

Result<MergePlan> plan_refresh(const history::Store& store, const history::CommitView& target,
                               const RefreshedVersions& versions, Decisions decisions,
                               const PlanContext& context) {
  BRAID_ASSIGN(const auto from, history::view_of(store, *target.root, versions.before));
  BRAID_ASSIGN(const auto to, history::view_of(store, *target.root, versions.after));
  return plan_refresh(store, target, from, to, decisions, context);
}

Result<MergePlan> plan_refresh(const history::Store& store, const history::CommitView& target,
                               const history::CommitView& from, const history::CommitView& to,
                               Decisions decisions, const PlanContext& context) {
  decisions.is_refresh = true;
  BRAID_ASSIGN(MergePlan made, plan_replay(store, target, from, to, {}, decisions, context));
  made.result.base.reset();
  made.result.source.reset();
  // The source branch lacks the target's constraints, so `theirs` would remove a broken one.
  for (MergeConflict& conflict : made.result.conflicts) {
    if (conflict.kind != MergeConflict::Kind::kSchemaConflict || !conflict.resolution ||
        conflict.resolution->choice != ConflictResolution::Choice::kTheirs)
      continue;
    conflict.resolution.reset();
    made.result.outcome = MergeResult::Outcome::kConflicts;
    made.commit.reset();
  }
  if (!made.commit) {
    made.result.changes.clear();
    made.result.schema.clear();
  }
  return made;
}

MergeSession refresh_session(const RefreshedVersions& versions, std::vector<std::string> names) {
  const auto id_of = [](const history::Revision& commit) {
    return commit ? commit->id.to_string() : std::string();
  };
  std::ranges::sort(names);
  return {
      .source = id_of(versions.before) + ' ' + id_of(versions.after),
      .replay = ReplayKind{.refreshed = base::well_formed(fmt::to_string(fmt::join(names, ", ")))}};
}

Result<MergePlan> plan_pending_refresh(const history::Store& store,
                                       const history::CommitView& target,
                                       const MergeSession& session) {
  const auto plan = [&]() -> Result<MergePlan> {
    const std::size_t space = session.source.find(' ');
    RefreshedVersions versions;
    if (space > 0) {
      BRAID_ASSIGN(versions.before,
                   history::find_by_prefix(*target.root, session.source.substr(0, space)));
    }
    BRAID_ASSIGN(versions.after,
                 history::find_by_prefix(*target.root, session.source.substr(space + 1)));
    return plan_refresh(store, target, versions, {MergeStrategy::kManual, &session.resolutions},
                        {});
  };
  Result<MergePlan> made = plan();
  if (made || (made.error().code() != ErrorCode::history_reclaimed &&
               made.error().code() != ErrorCode::not_found))
    return made;
  return Error(ErrorCode::history_reclaimed, "what the pending refresh has read is no longer kept")
      .with("remedy", "repeat the refresh, which keeps the answers so far"_refs);
}

}  // namespace braid::merge
