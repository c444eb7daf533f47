// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/util/references.h"
#include "base/util/warnings.h"
#include "storage/schema/vector_models.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/history/picks.h"
#include "txn/undo/missed_rows.h"
#include "txn/undo/undo_draft.h"
#include "txn/undo/undo_exactness.h"
#include "txn/undo/undo_losers.h"
#include "txn/undo/undo_reliance.h"

namespace braid::merge::undo {
namespace {

using Outcome = MergeResult::Outcome;

MergePlan no_change() { return {{Outcome::kAlreadyUpToDate}, PlannedCommit()}; }

/// Tells whether the inverse of one commit's change equals the recomputed history.
class InverseCheck {
 public:
  InverseCheck(const Scope& scope, Versions& versions) : scope_(scope), versions_(versions) {}

  Result<bool> run(Position named) {
    const Result<bool> is_exact = examine(named);
    return is_exact || !prevents_recomputing(is_exact.error()) ? is_exact : Result<bool>(false);
  }

 private:
  Result<bool> examine(Position named) {
    CommitGraph& graph = versions_.graph();
    BRAID_ASSIGN(const Divergence sides, graph.diverge({named}, scope_.head()));
    History history(scope_, versions_, false);
    Losers losers(history);
    std::vector<const Commit*> others;
    for (const Position position : sides.brought) {
      BRAID_ASSIGN(const Commit* const commit, graph.at(position));
      if (!commit->is_merge() || !commit->joined.empty()) others.push_back(commit);
      if (const Step* const step = scope_.find(position)) BRAID_TRY(losers.add_merge(*step));
      if (!losers.empty()) return false;
    }
    // A later undo has written nothing where the named commit repeats what it omits.
    const bool has_later_undo = std::ranges::any_of(others, &Commit::is_undo);
    std::vector<const Commit*> own;
    for (const auto& [position, step] : scope_.window()) {
      if (step.is_selected || (step.is_toggled() && !step.commit->is_merge())) {
        own.push_back(step.commit);
      } else if (has_later_undo && step.is_omitted[kBefore] && !step.commit->is_merge()) {
        others.push_back(step.commit);
      }
    }
    // The inverse would drop declarations that the others may use.
    const auto declares = [](const Commit* commit) { return commit->catalog == commit->position; };
    if (!scope_.names_one_commit() && !others.empty() && std::ranges::any_of(own, declares))
      return false;
    BRAID_ASSIGN(const bool is_found, has_finder(own));
    BRAID_ASSIGN(const bool is_wanted, is_found ? Result<bool>(true) : has_missed_row(own));
    return is_wanted ? Result<bool>(false) : are_disjoint(versions_, own, others);
  }

  /// Whether a later write has missed a row that these commits have deleted.
  Result<bool> has_missed_row(const std::vector<const Commit*>& commits) {
    MissedRows missed(scope_, versions_);
    bool is_found = false;
    for (const Commit* const commit : commits) {
      if (missed.empty() || !commit->has_removals) continue;
      const auto visit = [&](const RowKey& key) -> Status {
        if (is_found || key.table == kDeclarations) return Unit{};
        BRAID_ASSIGN(const MaybeRow present, versions_.row(scope_.head(), key));
        BRAID_ASSIGN(const MaybeRow row, present ? MaybeRow() : versions_.row(commit->parent, key));
        if (!row) return Unit{};
        BRAID_ASSIGN(is_found, missed.is_missed(key.table, *row, commit->position));
        return Unit{};
      };
      BRAID_TRY(versions_.visit_changed(commit->parent, commit->position, visit));
    }
    return is_found;
  }

  /// Whether a write that stays has found a row of these commits, or one that goes has.
  Result<bool> has_finder(const std::vector<const Commit*>& commits) {
    const auto has_undo = [](const auto& entry) {
      return entry.second.commit->is_undo() && !entry.second.is_selected;
    };
    bool is_found = false;
    if (scope_.toggles_findings() && std::ranges::any_of(scope_.window(), has_undo)) {
      for (const schema::TypeRef type : schema::types_of(versions_.head().image.schema())) {
        BRAID_ASSIGN(const bool may_have, scope_.may_have_findings(type->id));
        if (may_have) return true;
      }
    }
    for (const Commit* const commit : commits) {
      IdsByTable written;
      for (const TableId table : commit->tables) {
        BRAID_ASSIGN(const bool may_have, scope_.may_have_findings(table));
        if (may_have) written[table];
      }
      BRAID_ASSIGN(const bool is_known, versions_.graph().add_written(*commit, 0, written));
      if (!is_known) return true;
      const auto stays = [&](const Found& found) {
        const bool is_idle = scope_.find(found.origin.position) == nullptr;
        return found.at.position > commit->position && !scope_.omits(kAfter, found.origin) &&
               !(is_idle && found.finding.finder == commit->finder &&
                 found.origin.branch == commit->branch);
      };
      for (auto& ids : written) {
        BRAID_TRY(visit_ids(versions_.graph().store(), ids.second, [&](std::string id) -> Status {
          if (is_found) return Unit{};
          BRAID_ASSIGN(const auto findings, scope_.findings({ids.first, std::move(id)}));
          is_found = std::ranges::any_of(findings, stays);
          return Unit{};
        }));
      }
    }
    return is_found;
  }

  const Scope& scope_;
  Versions& versions_;
};

class UndoPlanner {
 public:
  UndoPlanner(const history::Store& store, CommitGraph& graph, const history::CommitView& target,
              const Request& request, const Scope& scope, const Decisions& decisions,
              const PlanContext& context)
      : graph_(graph),
        store_(store),
        target_(target),
        request_(request),
        scope_(scope),
        decisions_(decisions),
        context_(context),
        versions_(graph, target) {}

  Result<MergePlan> run() {
    if (request_.kind == Undo::Kind::kVersion) return return_to_version();
    if (scope_.changes_nothing()) return without_effect();
    return request_.kind == Undo::Kind::kCommit ? undo_commit() : undo_selected();
  }

  /// BuiltOn::relied.
  const std::vector<CommitId>& relied() const { return relied_; }

 private:
  Status record_omissions(MergePlan& plan) const {
    if (!plan.commit) return Unit{};
    BRAID_ASSIGN(const std::vector<table::Mark> marks, scope_.marks());
    plan.commit->marks.insert(plan.commit->marks.end(), marks.begin(), marks.end());
    plan.result.outcome = Outcome::kMerged;
    return Unit{};
  }

  Result<MergePlan> invert() const {
    return plan_commit_replay(store_, target_, *request_.commit, true, decisions_, context_);
  }

  MergePlan without_effect() const {
    MergePlan plan = no_change();
    if (scope_.window().empty())
      plan.result.warnings.push_back(base::note(
          "nothing_to_do", request_.kind == Undo::Kind::kActor
                               ? "the branch has no commit of this actor since that revision"
                               : "the branch has no commit with this purpose"));
    return plan;
  }

  Result<MergePlan> return_to_version() {
    BRAID_ASSIGN(const history::CommitView version,
                 history::view_of(store_, graph_.root(), request_.commit));
    if (version.branch.content_hash == target_.branch.content_hash &&
        schema::list_changes(target_.image.schema(), version.image.schema()).empty())
      return no_change();
    BRAID_ASSIGN(MergePlan plan,
                 plan_replay(store_, target_, target_, version, {{}, true}, decisions_, context_));
    // With too many omissions to record, it is an ordinary commit.
    if (plan.result.outcome != Outcome::kAlreadyUpToDate && scope_.marks())
      BRAID_TRY(record_omissions(plan));
    return plan;
  }

  Result<MergePlan> recompute(const Landmarks& landmarks) {
    for (const auto& [position, step] : scope_.window()) {
      const table::SchemaVersion& version = *graph_.root().catalogs->at(step.commit->catalog);
      if (step.is_toggled() && !step.commit->is_merge() && version.position == position &&
          changes_types(version) && (scope_.names_one_commit() || !only_adds(version)))
        return Error(ErrorCode::unsupported, "one of the commits changed types or properties");
      const auto is_selected = [this](Position inverted) {
        return scope_.find(inverted) != nullptr && scope_.find(inverted)->is_selected;
      };
      // As after the cherry-pick of a revert. A sum would lose that change twice.
      if (!step.is_skipped(kAfter) && std::ranges::any_of(step.commit->inverts, is_selected))
        return Error(ErrorCode::unsupported, "a later commit has inverted one of the commits");
    }
    if (context_.lock != nullptr) context_.lock->release();
    BRAID_ASSIGN(
        const Changes changes,
        compute_changes(scope_, versions_, decisions_.strategy == MergeStrategy::kWholeRows));
    BRAID_ASSIGN(MergePlan plan, plan_changes(versions_, changes, landmarks, decisions_));
    for (const auto& [position, id] : {std::pair(landmarks.after, &plan.result.base),
                                       std::pair(landmarks.before, &plan.result.source)}) {
      if (position == Position{}) continue;
      BRAID_ASSIGN(const Commit* const commit, graph_.at(position));
      *id = commit->id;
    }
    BRAID_ASSIGN(relied_, find_relying_commits(scope_, versions_, changes));
    BRAID_TRY(record_omissions(plan));
    if (plan.commit) plan.commit->fits_writes = check_of_later_writes(store_, target_, changes);
    return plan;
  }

  /// Added types and properties stay, as declarations do.
  static bool only_adds(const table::SchemaVersion& version) {
    const schema::Schema& before = version.previous->catalog->schema();
    const schema::Schema& after = version.catalog->schema();
    return before.is_schemaless() == after.is_schemaless() &&
           !schema::ends_computation(before, after) &&
           std::ranges::all_of(schema::list_changes(before, after), [](const SchemaChange& change) {
             return change.kind == SchemaChange::Kind::kAdd;
           });
  }

  static bool changes_types(const table::SchemaVersion& version) {
    if (schema::ends_computation(version.previous->catalog->schema(), version.catalog->schema()))
      return true;
    if (version.keeps_types()) return false;
    schema::Document before = version.previous->catalog->schema().document();
    before.named = version.catalog->schema().document().named;
    return schema::without_records(before) !=
           schema::without_records(version.catalog->schema().document());
  }

  Result<MergePlan> undo_selected() {
    Position before = scope_.head();
    while (scope_.find(before) != nullptr && scope_.find(before)->has_selected)
      before = scope_.find(before)->commit->parent;
    Result<MergePlan> plan = recompute({before, scope_.head()});
    if (plan || !prevents_recomputing(plan.error())) return plan;
    return cannot_recompute(plan.error(),
                            request_.kind == Undo::Kind::kActor
                                ? "the actor's commits cannot be undone"
                                : "the commits with this purpose cannot be undone",
                            "name a later revision in <since>, revert the commits one by one, or "
                            "return to a version with <to>"_refs);
  }

  /// An exact inverse streams its rows, and restores the resolutions of earlier undos.
  Result<bool> prefers_inverse(const Commit& commit) {
    const Result<Versions::View> before = versions_.view(commit.parent);
    const Result<Versions::View> after = versions_.view(commit.position);
    if (!before || !after) return false;
    if (selects_undo()) return true;
    return history::WrittenRows::exceed(store_, graph_.root(), **before, **after,
                                        context_.small.rows_max, context_.small.bytes_max);
  }

  // The lock is released for a large change. A merge that lands meanwhile may bring the same rows
  // without writing them.
  Result<MergePlan> invert_exactly() const {
    BRAID_ASSIGN(MergePlan plan, invert());
    if (!plan.commit) return plan;
    BRAID_TRY(record_omissions(plan));
    plan.commit->fits_writes =
        [&store = store_, request = request_](const history::CommitView& head) -> Result<bool> {
      CommitGraph graph(store, *head.root);
      BRAID_ASSIGN(const Scope scope, Scope::of(graph, head.branch, request));
      Versions versions(graph, head);
      BRAID_ASSIGN(const bool is_exact,
                   InverseCheck(scope, versions).run(request.commit->position));
      return is_exact && !scope.changes_nothing();
    };
    return plan;
  }

  bool any_selected(bool (*test)(const Step&)) const {
    return std::ranges::any_of(scope_.window() | std::views::values,
                               [&](const Step& step) { return step.is_selected && test(step); });
  }

  bool selects_undo() const {
    return any_selected([](const Step& step) { return step.commit->is_undo(); });
  }

  Result<MergePlan> undo_commit() {
    const Commit& commit = *scope_.find(request_.commit->position)->commit;
    // The inverse would take back a second time what is omitted already.
    const bool may_invert = !any_selected([](const Step& step) {
      return step.is_omitted[kBefore] && !step.commit->is_merge();
    }) || !has_later_undo(commit);
    BRAID_ASSIGN(const bool is_preferred,
                 may_invert ? prefers_inverse(commit) : Result<bool>(false));
    const auto is_exact = [&] { return InverseCheck(scope_, versions_).run(commit.position); };
    if (is_preferred) {
      BRAID_ASSIGN(const bool inverts, is_exact());
      if (inverts) return invert_exactly();
    }
    Result<MergePlan> whole =
        recompute({commit.parent, commit.position, {commit.branch, commit.position}});
    if (whole || !prevents_recomputing(whole.error())) return whole;
    if (!may_invert) {
      return cannot_recompute(whole.error(),
                              "a part of this merge is undone already, and the rest cannot be",
                              "revert its other commits one by one");
    }
    if (!is_preferred) {
      BRAID_ASSIGN(const bool inverts, is_exact());
      if (inverts) return invert_exactly();
    }
    return cannot_recompute(whole.error(),
                            "other commits may have written the same rows, and the history cannot "
                            "be computed again without this one",
                            "correct the rows with a statement, or give up all later work by "
                            "returning to a version with <to>"_refs);
  }

  /// Whether an undo that the commit does not contain omits one that it brought.
  bool has_later_undo(const Commit& named) const {
    return std::ranges::any_of(scope_.window() | std::views::values, [&](const Step& step) {
      const auto omits_part = [&](const history::CommitSpan& span) {
        for (auto at = std::ranges::upper_bound(scope_.window(), span.after, {},
                                                &Window::value_type::first);
             at != scope_.window().end() && at->first <= std::min(span.up_to, named.position);
             ++at) {
          if (at->second.is_selected && at->second.commit->branch == span.branch) return true;
        }
        return false;
      };
      return !step.is_selected && !step.is_omitted[kBefore] &&
             std::ranges::any_of(step.commit->omits, omits_part);
    });
  }

  CommitGraph& graph_;
  /// The caller's, which outlives the plan.
  const history::Store& store_;
  const history::CommitView& target_;
  const Request& request_;
  const Scope& scope_;
  const Decisions& decisions_;
  const PlanContext& context_;
  Versions versions_;
  std::vector<CommitId> relied_;
};

/// The commit that a cherry-pick has applied, or 0 for another commit.
Result<Position> picked_by(const CommitGraph& graph, Position commit) {
  BRAID_TRY(graph.store().step_commit());
  BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(graph.store(), commit));
  const auto id = history::traced_pick(read.commit.batch.context.trace_id.value_or(""));
  if (!id) return Position{};
  const Result<history::Revision> found =
      history::find_by_prefix(graph.index().root(), id->to_string());
  if (!found && found.error().code() != ErrorCode::not_found) return found.error();
  return found && *found && (*found)->position < commit ? (*found)->position : Position{};
}

/// The branch's newest cherry-pick of a commit that it lacks, or of a pick of that. Without one the
/// revert fails, because equal rows on the branch are the work of others.
Result<manifest::CommitRef> find_pick(CommitGraph& graph, const manifest::Branch& branch,
                                      const manifest::CommitRef& named) {
  BRAID_ASSIGN(const Divergence sides,
               graph.diverge({named.position}, branch.head ? branch.head->position : Position{}));
  for (const Position position : sides.brought) {
    Position picked = position;
    while (picked > named.position) {
      BRAID_ASSIGN(picked, picked_by(graph, picked));
    }
    if (picked != named.position) continue;
    BRAID_ASSIGN(const Commit* const pick, graph.at(position));
    return manifest::CommitRef{pick->id, position};
  }
  return Error(ErrorCode::precondition_failed,
               "the branch has neither this commit nor a recorded cherry-pick of it")
      .with("reason", "not_contained")
      .with("commit", named.id.to_string())
      .with("branch", branch.name)
      .with("remedy",
            "name a commit from this branch's \"<@log>\", or revert on a branch that has it"_refs);
}

}  // namespace

Result<MergePlan> plan_commit_replay(const history::Store& store, const history::CommitView& target,
                                     const manifest::CommitRef& commit, bool is_revert,
                                     const Decisions& decisions, const PlanContext& context) {
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, commit.position));
  BRAID_ASSIGN(const auto before, history::view_of(store, *target.root, links.first_parent()));
  BRAID_ASSIGN(const auto after, history::view_of(store, *target.root, commit));
  return plan_replay(store, target, is_revert ? after : before, is_revert ? before : after,
                     {{links.meta.branch, commit.position}, is_revert}, decisions, context);
}

Result<MergePlan> plan_undo(const history::Store& store, const history::CommitView& target,
                            const Request& request, const Decisions& decisions,
                            const PlanContext& context) {
  CommitGraph graph(store, *target.root);
  BRAID_ASSIGN(const Scope scope, Scope::of(graph, target.branch, request));
  if (request.kind == Undo::Kind::kCommit && scope.window().empty()) {
    BRAID_ASSIGN(const manifest::CommitRef pick, find_pick(graph, target.branch, *request.commit));
    return plan_undo(store, target, {Undo::Kind::kCommit, pick}, decisions, context);
  }
  UndoPlanner planner(store, graph, target, request, scope, decisions, context);
  BRAID_ASSIGN(MergePlan plan, planner.run());
  UndoReport& report = plan.result.undo.emplace();
  BRAID_ASSIGN(report.built_on, scope.built_on());
  report.built_on.relied = planner.relied();
  return plan;
}

}  // namespace braid::merge::undo
