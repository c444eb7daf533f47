// SPDX-License-Identifier: Apache-2.0
#include "engine/write_operation.h"

#include <fmt/format.h>

#include "base/similar_name.h"
#include "base/utf8.h"
#include "commit/conditions.h"
#include "engine/graph_core.h"
#include "engine/intent_recovery.h"
#include "engine/snapshot_core.h"
#include "engine/staged_write.h"
#include "table/effects.h"

namespace braid::engine {
namespace {

// They go into JSON and onto terminals one day.
Status check_utf8(std::string_view name, std::string_view text) {
  const std::size_t end = base::utf8_end(text);
  if (end == text.size()) return Unit{};
  return Error(ErrorCode::bad_request, fmt::format("the {} is not UTF-8", name))
      .with("field", std::string(name))
      .with("byte", end);
}

/// Puts the rows of a change that was built into fragments, which the change pins then.
Status stage(GraphCore& core, commit::PreparedChange& change, const schema::Schema& schema,
             const Ulid& operation, const env::Crew& crew) {
  std::vector<table::TableChanges>& tables = change.built.changes.tables;
  commit::StagedRows rows(change.built.changes, change.token.branch);
  const auto written = [&](std::size_t i) {
    rows.note(i);
    const schema::RecordType* type = table::type_of(schema, tables[i].table);
    if (table::has_index_effects(*type)) return;  // the committer needs its rows
    std::vector<table::RowChange>().swap(tables[i].rows);
  };
  BRAID_ASSIGN(auto pins,
               core.fragments().stage(operation, tables, schema, {crew.for_files(), 0, written}));
  commit::prepare_staged(change, std::move(pins), rows.counts(), rows.keys(), schema,
                         core.env().random);
  return Unit{};
}

}  // namespace

commit::MutationBatch make_batch(GraphCore& core, Method method, const manifest::Branch& branch,
                                 const WriteOptions& options) {
  env::Env& env = core.env();
  commit::MutationBatch batch;
  batch.context.request_id = env::make_ulid(env.clock, env.random).to_string();
  batch.context.principal = core.mutable_names().principal_of(core.graph(), options.actor);
  if (!options.purpose.empty()) batch.context.purpose = options.purpose;
  batch.scope.name = branch.name;
  batch.scope.incarnation = core.graph_text();
  batch.scope.branch = branch.incarnation;
  batch.idempotency_key =
      options.key.empty() ? env::make_ulid(env.clock, env.random).to_string() : options.key;
  batch.batch_id =
      commit::batch_id_of(core.graph(), batch.context.principal, batch.idempotency_key);
  if (options.fence) {
    batch.placement_epoch = options.fence->epoch;
    batch.fencing_token = std::to_string(options.fence->token);
  }
  if (options.if_version) {
    batch.expected_version = {commit::ExpectedVersion::Kind::graph, options.if_version->value};
  }
  const bool has_rows = writes_of(method) == Writes::rows;
  batch.operations.push_back({0, std::string(surface_of(method)),
                              has_rows ? commit::Domain::graph_rows : commit::Domain::lifecycle});
  if (has_rows) batch.outbox.emplace_back(commit::kProjectionRebuild);
  batch.created_at_ms = env.clock.now_ms();
  return batch;
}

Receipt to_receipt(const commit::Outcome& outcome, const std::string& key) {
  const commit::StoredReceipt& stored = outcome.receipt;
  Receipt receipt;
  receipt.commit = stored.commit;
  receipt.version = stored.version;
  receipt.position = stored.position;
  receipt.sequence = stored.sequence;
  receipt.nodes_inserted = stored.counts.nodes_inserted;
  receipt.nodes_updated = stored.counts.nodes_updated;
  receipt.edges_inserted = stored.counts.edges_inserted;
  receipt.edges_updated = stored.counts.edges_updated;
  receipt.nodes_deleted = stored.counts.nodes_deleted;
  receipt.edges_deleted = stored.counts.edges_deleted;
  receipt.key = key;
  receipt.key_valid_until_ms = stored.key_valid_until_ms;
  receipt.replayed = outcome.replayed;
  return receipt;
}

Status check_options(const WriteOptions& options) {
  BRAID_TRY(check_utf8("key", options.key));
  BRAID_TRY(check_utf8("actor", options.actor));
  BRAID_TRY(check_utf8("purpose", options.purpose));
  if (options.fence && options.fence->epoch == 0) {
    return Error(ErrorCode::bad_request, "the epoch of a fence counts from 1")
        .with("field", "fence");
  }
  constexpr std::size_t kKeyBytesMax = 1024;
  if (options.key.size() <= kKeyBytesMax) return Unit{};
  return Error(ErrorCode::resource_limit, "the idempotency key is too long")
      .with("resource", "idempotency_key_bytes")
      .with("limit", kKeyBytesMax)
      .with("actual", options.key.size());
}

Error no_branch(const manifest::Root& root, std::string_view name) {
  const Error error =
      Error(ErrorCode::not_found, "there is no such branch").with("branch", std::string(name));
  return base::suggesting(error, name, root.branches.list(), [](const manifest::Branch* branch) {
    return std::string_view(branch->name);
  });
}

Result<const manifest::Branch*> find_branch(const manifest::Root& root, std::string_view name) {
  const manifest::Branch* branch = root.branch(name);
  if (branch != nullptr) return branch;
  return no_branch(root, name);
}

manifest::Branch branch_or_name(const manifest::Root& root, std::string_view name) {
  if (const manifest::Branch* const branch = root.branch(name)) return *branch;
  manifest::Branch gone;
  gone.name = name;
  return gone;
}

commit::PreparedChange begin_change(commit::MutationBatch&& batch, const CommitId& commit,
                                    const WriteOptions& options, const manifest::Root& root,
                                    const manifest::Branch& branch, int attempt) {
  commit::PreparedChange change;
  change.batch = std::move(batch);
  change.commit_id = commit;
  change.token = {root.position, branch.incarnation,
                  branch.head ? std::optional(branch.head->id) : std::nullopt,
                  root.counters.catalog};
  change.if_commit = options.if_commit;
  change.key_is_callers = !options.key.empty();
  // A chosen key was looked up in the first root or a later one; one that was drawn is new. Of a
  // later attempt, nobody looked it up.
  change.key_unused_at = attempt == 1 ? root.position : Position{};
  return change;
}

Result<commit::Outcome> commit_built(GraphCore& core, const Gateway& gateway,
                                     commit::PreparedChange& change, const table::Image& image,
                                     WhenTouched when_touched, const env::Crew& crew) {
  env::Env& env = core.env();
  BRAID_ASSIGN(const bool is_inline,
               commit::prepare_inline(change, image, env.random, core.options().inline_budget));
  if (when_touched == WhenTouched::kRefused) change.build = nullptr;
  if (is_inline) return gateway->commit(std::move(change));
  StagedWrite staged(core, gateway);
  BRAID_ASSIGN(auto answered, staged.arm(change.batch));
  if (answered) return *std::move(answered);
  BRAID_TRY(stage(core, change, image.schema(), staged.id(), crew));
  return staged.commit(change);
}

Result<Receipt> GraphCore::write(const WriteRequest& request, const WriteOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, enter(request.method));
  BRAID_TRY(check_options(options));
  BRAID_ASSIGN(auto root, this->root());
  commit::MutationBatch batch =
      make_batch(*this, request.method, branch_or_name(*root, options.branch), options);
  batch.request_digest = request.digest;
  BRAID_TRY(commit::validate_fields(batch));
  if (!options.key.empty()) {
    BRAID_TRY(intents_->free_key(batch.batch_id));
    BRAID_ASSIGN(const auto answered, gateway->replayed(batch));
    if (answered) return to_receipt(*answered, options.key);
  }
  BRAID_ASSIGN(const manifest::Branch* branch, find_branch(*root, options.branch));
  BRAID_TRY(commit::check_conditions(batch, options.if_commit, *branch));
  BRAID_ASSIGN(const WriteRequest::Plan plan, request.plan(root->catalog));
  BRAID_TRY(names_->remember(batch.context.principal, options.actor));
  const CommitId commit{env::make_ulid(env_.clock, env_.random)};
  std::unique_ptr<commit::Sequencer::Barrier> barrier;
  for (int attempt = 1;; ++attempt) {
    branch = root->branch(batch.scope.branch);  // C11
    if (branch == nullptr) {
      return Error(ErrorCode::not_found, "the branch is not there any more")
          .with("branch", options.branch);
    }
    commit::PreparedChange change =
        begin_change(std::move(batch), commit, options, *root, *branch, attempt);
    change.build = plan.build;
    const auto outcome = commit_built(*this, gateway, change, image_of(*this, root, *branch),
                                      plan.when_touched, env::Crew(env_.workers, 0));
    if (outcome) return to_receipt(*outcome, change.batch.idempotency_key);
    const bool is_touched = outcome.error().code() == ErrorCode::read_set_changed &&
                            plan.when_touched == WhenTouched::kPreparedAgain;
    if (!is_touched || attempt == kAttemptsMax) return outcome.error();
    if (attempt == kAttemptsBesideOthers) barrier = gateway->hold(change);
    batch = std::move(change.batch);
    BRAID_ASSIGN(root, this->root());
    BRAID_ASSIGN(const auto answered, gateway->replayed(batch));  // as in LoadAttempts
    if (answered) return to_receipt(*answered, batch.idempotency_key);
  }
}

}  // namespace braid::engine
