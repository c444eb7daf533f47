// SPDX-License-Identifier: Apache-2.0
// Tells the procedures `gds.*` whose projections a statement sees.
#include "engine/core/graph_core.h"
#include "engine/core/projected_graphs.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/stored_rows.h"
#include "query/gds/procedures.h"
#include "storage/table/row_filter.h"
#include "txn/commit/branch_change.h"
#include "txn/history/ancestry.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

/// The head that the branch had at this position.
Result<Value> commit_up_to(const history::Store& store, const history::Revision& head,
                           Position position) {
  if (!head) return Value();
  if (head->position <= position) return Value(head->id.to_string());
  history::AncestorWalk walk(store, /*has_all_parents=*/false);
  walk.start_at(head);
  while (true) {
    BRAID_ASSIGN(const auto next, walk.next());
    const history::Revision parent = next ? next->links.first_parent() : history::Revision();
    if (!parent) return Value();
    if (parent->position <= position) return Value(parent->id.to_string());
  }
}

/// Whether no statement can reach the branch or commit of the projection any more. A later
/// statement may have made it on a branch that is newer than `latest`.
bool is_unreachable(const manifest::Root& latest, const gds::Owner& owner,
                    const gds::Projection& projection) {
  const auto is_deleted = [&latest](BranchIncarnation branch) {
    return branch.value <= latest.position.value && latest.branch(branch) == nullptr;
  };
  if (owner.branch) return is_deleted(*owner.branch);
  manifest::Branch past;
  for (const auto& [branch, position] : projection.lineage) {
    if (branch != BranchIncarnation{}) past.forks.push_back({branch, position});
  }
  if (past.forks.empty()) return false;
  const manifest::Fork& own = past.forks.front();
  return !commit::check_history(*latest.layers, past) ||
         (is_deleted(own.branch) &&
          manifest::readers_of(latest.branches)[own.branch] < own.position);
}

/// Whether a row that the caller could see when it made the projection may be hidden from it now.
Result<bool> may_hold_hidden_row(const history::Store& seen, const manifest::Root& latest,
                                 const gds::Projection& projection) {
  const auto* const id = projection.commit.as<std::string>();
  if (id == nullptr) return false;
  const Result<history::Revision> commit = history::find_by_prefix(latest, *id);
  const Result<history::CommitView> view =
      commit ? history::view_of(seen, latest, *commit) : commit.error();
  if (view) return view->image.filter()->last_withheld() > projection.last_withheld;
  const ErrorCode code = view.error().code();
  if (code == ErrorCode::history_reclaimed || code == ErrorCode::not_found) return true;
  return view.error();
}

/// An algorithm's result cannot be traced to its rows, so such a projection ends as a whole.
Status drop_with_hidden_rows(const history::Store& seen, const manifest::Root& latest,
                             const gds::Scope& scope) {
  for (const auto& entry : scope.catalog->entries()) {
    const gds::Projection& made = *entry.second;
    if (entry.first.first.actor != scope.owner.actor || made.rules != scope.rules) continue;
    BRAID_ASSIGN(const bool is_hidden, may_hold_hidden_row(seen, latest, made));
    BRAID_TRY(seen.poll());
    if (!is_hidden) continue;
    scope.catalog->drop_if([&made](const gds::Catalog::Key& /*key*/, const gds::Projection& each) {
      return each.nodes == made.nodes;
    });
  }
  return Unit{};
}

/// The route of a statement does not declare these actions, so they are probes.
Result<bool> may_probe(const StatementOrigin& origin, Action action, std::string_view branch = {}) {
  return Permit(origin.graph)
      .allows(need::action({.action = action, .branch = branch, .is_probe = true}));
}

Result<std::optional<std::string>> database_of_owner(const StatementOrigin& origin, GraphCore& core,
                                                     const gds::Owner& owner) {
  StatementOrigin place = origin;
  place.branch.clear();
  if (!owner.branch) {
    const bool is_readable = Permit(origin.graph).check(need::revision(owner.commit)).ok();
    return is_readable ? std::optional(database_name(place) + '@' + owner.commit) : std::nullopt;
  }
  BRAID_ASSIGN(const auto latest, core.root());
  const manifest::Branch* const branch = latest->branch(*owner.branch);
  if (branch == nullptr) return std::optional<std::string>();
  place.branch = branch->name;
  BRAID_ASSIGN(const bool is_readable, may_probe(origin, Action::kRead, branch->name));
  return is_readable ? std::optional(database_name(place)) : std::nullopt;
}

Result<gds::Scope> scope_of_statement(runtime::Context& context) {
  if (!context.source.origin)
    return Error(ErrorCode::unsupported, "only a statement can call the routines gds.*");
  BRAID_ASSIGN(const StatementOrigin origin, context.source.origin());
  const Permit permit(origin.graph);
  // A query has been authorised for its snapshot, but a write need not have read.
  BRAID_ASSIGN(GraphCore* const core,
               permit.core({need::read(origin.branch).only_if(origin.root == nullptr)}));
  BRAID_ASSIGN(const auto latest, core->root());
  const Caller* const caller = permit.caller().get();
  gds::Scope scope{.catalog = core->slot<ProjectedGraphs>().catalog,
                   .owner = {caller != nullptr ? caller->actor : std::string()},
                   .rules = digest_of_row_rules(caller),
                   .erased_at = context.source.image.erased_at(),
                   .commit = nullptr,
                   .database = database_name(origin),
                   .is_own_database = [origin](std::string_view name) {
                     return origin.branch.empty() || names_own_database(origin, name);
                   }};
  if (!scope.rules.empty() && scope.rules.size() != sizeof(base::Digest))
    return Error(ErrorCode::unsupported, "the parameters of the row rules nest too deeply");
  history::Revision head = origin.head;
  Position position = latest->position;
  if (origin.root == nullptr) {
    const table::LineageStep step = committed_step(context.source.image, *latest);
    const manifest::Branch* const branch = latest->branch(step.branch);
    if (branch == nullptr) return Error(ErrorCode::not_found, "the statement's branch was deleted");
    scope.owner.branch = step.branch;
    head = branch->head;
    position = step.up_to;
  } else if (origin.merged || origin.root->branch(origin.branch) == nullptr) {
    for (const history::Revision& commit : {origin.head, origin.merged})
      scope.owner.commit += commit ? commit->id.to_string() : "";
    for (const table::LineageStep& step : context.source.image.lineage())
      scope.lineage.emplace_back(step.branch, step.up_to);
  } else {
    scope.owner.branch = origin.root->branch(origin.branch)->incarnation;
  }
  scope.commit = [core, head, position] { return commit_up_to(core->store(), head, position); };
  scope.catalog->note_erasure(latest->layers->erased_at());
  scope.is_administrator = [origin] { return may_probe(origin, Action::kAdmin); };
  scope.database_of = [origin, core](const gds::Owner& owner) {
    return database_of_owner(origin, *core, owner);
  };
  scope.catalog->drop_if([&latest](const gds::Catalog::Key& key, const gds::Projection& each) {
    return is_unreachable(*latest, key.first, each);
  });
  if (context.source.image.is_restricted()) {
    scope.last_withheld = context.source.image.filter()->last_withheld();
    BRAID_TRY(drop_with_hidden_rows(history::seen_by(core->store(), caller), *latest, scope));
  }
  return scope;
}

}  // namespace

apoc::Procedures gds_procedures() {
  return gds::procedures(scope_of_statement, built_in_procedures);
}

}  // namespace braid::engine
