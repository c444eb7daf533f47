// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/revision_commit.h"

#include <utility>

#include "braid/caller.h"
#include "storage/schema/evolution.h"
#include "txn/commit/conditions.h"
#include "txn/write/callers_function.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

/// Fills in what the change writes, and commits it.
Result<commit::Outcome> commit_plan(const write::Gateway& gateway, commit::PreparedChange& change,
                                    PlannedCommit& planned, const history::CommitView& target,
                                    std::span<const DomainRequest> requested) {
  if (!planned.operations.empty()) {
    // They follow from the graph's state, and are not part of what the caller sent.
    const base::Digest request = change.batch.request_digest;
    BRAID_TRY(gateway.add_operations(change.batch, planned.operations));
    change.batch.request_digest = request;
  }
  planned.operations.insert(planned.operations.begin(), requested.begin(), requested.end());
  change.operations = planned.operations;
  change.catalog = planned.catalog;
  change.newest_catalog = target.root->catalogs->newest();
  if (planned.catalog != nullptr) change.revision.catalog = schema::encode(*planned.catalog);
  change.revision.merge = planned.merge;
  change.revision.moved_edges = std::move(planned.rows.moved_edges);
  // Called once: with kRefused the sequencer does not build again.
  change.build = [&](const table::Image&) -> Result<table::BuiltChanges> {
    return std::move(planned.rows.built);
  };
  return write::commit_built(gateway, change, target.image, write::WhenTouched::kRefused,
                             env::Crew(gateway.writer().env().workers, 0));
}

Status check_callers_schema(const Caller* caller, const schema::Catalog& before,
                            const schema::Catalog& after) {
  if (caller == nullptr || !caller->check_schema) return Unit{};
  const SchemaTransition transition{before.text(), after.text(),
                                    schema::list_changes(before.schema(), after.schema())};
  return write::call_out("check_schema", [&] { return caller->check_schema(transition); });
}

}  // namespace

Result<history::CommitView> head_view(const history::Store& store,
                                      std::shared_ptr<const manifest::Root> root,
                                      std::string_view branch) {
  BRAID_ASSIGN(const manifest::Branch* const found, history::find_branch(*root, branch));
  table::Image image = history::image_of(store, root, *found);
  return history::CommitView{std::move(root), *found, std::move(image)};
}

Result<std::optional<Receipt>> commit_revision(const write::Gateway& gateway,
                                               const base::Digest& request,
                                               const WriteOptions& options, const Planner& plan,
                                               std::span<const DomainRequest> operations) {
  const write::Writer& writer = gateway.writer();
  BRAID_ASSIGN(auto root, writer.root());
  BRAID_ASSIGN(commit::MutationBatch batch,
               gateway.make_batch(gateway.method(), history::branch_or_name(*root, options.branch),
                                  options));
  batch.request_digest = request;
  if (!operations.empty()) BRAID_TRY(gateway.add_operations(batch, operations));
  const CommitId id{env::make_ulid(writer.env().clock, writer.env().random)};
  write::Retry retry(gateway, options, write::kAttemptsMax);
  for (int attempt = 1;; ++attempt) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(batch));
    if (answered) return std::optional(write::to_receipt(*answered, batch.idempotency_key));
    BRAID_ASSIGN(const history::CommitView target, head_view(writer.store(), root, options.branch));
    if (target.branch.incarnation != batch.scope.branch)
      return history::no_branch(*root, options.branch);
    BRAID_TRY(commit::check_conditions(batch, options.if_commit, target.branch));
    BRAID_ASSIGN(std::optional<PlannedCommit> planned, plan(target));
    if (!planned) return std::optional<Receipt>();
    if (planned->catalog != nullptr && gateway.method() != write::Method::apply_schema)
      BRAID_TRY(writer.authorise(write::Method::apply_schema, options));
    if (planned->catalog != nullptr) {
      BRAID_TRY(
          check_callers_schema(options.caller.get(), *target.version().catalog, *planned->catalog));
    }
    BRAID_TRY(writer.store().names.remember(batch.context.principal, options.actor));
    commit::PreparedChange change = write::begin_change(commit::MutationBatch(batch), id, options,
                                                        *root, target.branch, attempt);
    change.patience = &retry;
    const Result<commit::Outcome> outcome =
        commit_plan(gateway, change, *planned, target, operations);
    if (outcome) return std::optional(write::to_receipt(*outcome, batch.idempotency_key));
    if (outcome.error().code() != ErrorCode::read_set_changed) return outcome.error();
    retry.note_conflict(change);
    if (!retry.may_repeat()) return outcome.error();
    BRAID_TRY(retry.wait());
    BRAID_ASSIGN(root, writer.root());
  }
}

}  // namespace braid::merge
