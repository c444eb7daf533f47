// SPDX-License-Identifier: Apache-2.0
// Sequencer::rehearse(): decides a change in a private group, which is never appended.
#include <utility>

#include "txn/commit/conditions.h"
#include "txn/commit/group_decision.h"

namespace braid::commit {

Result<Outcome> GroupDecision::rehearse(const PreparedChange& change, bool decides_operations) {
  const table::RowCounts& counts = change.built.counts;
  // A bulk write has only counted its rows.
  const bool is_commit =
      is_graph_commit(change) || counts.nodes_inserted + counts.nodes_updated +
                                         counts.nodes_deleted + counts.edges_inserted +
                                         counts.edges_updated + counts.edges_deleted >
                                     0;
  BRAID_TRY(check_fence_limits(change.batch));
  if (has_branch(change)) {
    BRAID_TRY(check_conditions(change, heads_.branches));
    if (change.revision.merge) BRAID_TRY(check_merge(heads_, *change.revision.merge, change.batch));
    BRAID_TRY(check_protection(change, is_commit));
  }
  Outcome outcome;
  StoredReceipt& receipt = outcome.receipt;
  receipt.version = Version{kUnassigned};
  receipt.position = Position{kUnassigned};
  if (is_commit) {
    receipt.commit = change.commit_id;
    receipt.sequence = Sequence{kUnassigned};
    receipt.counts = counts;
  }
  if (!decides_operations) {
    BRAID_TRY(check_scopes(parts_.domains, change.batch, change.operations,
                           {domain_state(), last().next(), time_.now_ms, parts_.env.random}));
  } else if (!change.operations.empty()) {
    BRAID_ASSIGN(BoundDomains bound, bind_domains(change, true));
    if (bound.decision.part.has_effect()) receipt.commit = change.commit_id;
    receipt.results = std::move(bound.decision.results);
    for (DomainResult& result : receipt.results) result.scope_version = kUnassigned;
  }
  return outcome;
}

Result<Outcome> Sequencer::rehearse(const PreparedChange& change, bool decides_operations) const {
  auto root = parts_.roots.get();
  RecentWrites recent(root->position);
  return GroupDecision(parts_, options_, recent, std::move(root), nullptr)
      .rehearse(change, decides_operations);
}

Result<BranchOutcome> Sequencer::rehearse(BranchRequest request) const {
  auto root = parts_.roots.get();
  RecentWrites recent(root->position);
  recent.set_may_have_hold(false);  // it may have ended by the commit
  GroupDecision group(parts_, options_, recent, std::move(root), nullptr);
  BRAID_ASSIGN(const auto verdict, group.decide(request));
  if (verdict && verdict->outcome.replayed)
    return branch_outcome_at(parts_.log, verdict->outcome.receipt.position);
  return BranchOutcome{std::move(request), Position{kUnassigned}, false};
}

}  // namespace braid::commit
