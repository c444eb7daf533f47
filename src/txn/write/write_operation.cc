// SPDX-License-Identifier: Apache-2.0
#include "txn/write/write_operation.h"

#include <algorithm>

#include "braid/caller.h"
#include "storage/schema/evolution.h"
#include "storage/table/effects.h"
#include "storage/table/piece_writer.h"
#include "txn/commit/conditions.h"
#include "txn/history/branches.h"
#include "txn/write/embedded_write.h"
#include "txn/write/rehearsal.h"
#include "txn/write/restricted_write.h"
#include "txn/write/staged_write.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

/// A build that took at most so long may be repeated in the sequencer.
constexpr std::int64_t kCheapBuildNs = 1'000'000;
/// The time limit of a statement there.
constexpr std::uint64_t kSequencerRunMs = 3;

/// Puts the rows of a change that was built into fragments, which the change pins then.
Status stage(const Writer& writer, commit::PreparedChange& change, const table::Image& image,
             const Ulid& operation, const env::Crew& crew, const Retry* statement) {
  const schema::Schema& schema = change.schema(image);
  std::vector<table::TableChanges>& tables = change.built.changes.tables;
  commit::StagedRows rows(change.built.changes, change.token.branch);
  const auto written = [&](std::size_t i) {
    rows.note(i);
    const schema::RecordType* type = table::type_of(schema, tables[i].table);
    if (table::has_index_effects(*type)) return;  // the committer needs its rows
    std::vector<table::RowChange>().swap(tables[i].rows);
  };
  const auto may_go_on = [statement]() -> Status {
    return statement == nullptr ? Unit{} : statement->check_while("its rows were being stored");
  };
  const auto stored_bytes = [&image](TableId id) { return table::table_bytes(image, id); };
  BRAID_ASSIGN(auto pins,
               writer.fragments().stage(operation, tables, schema,
                                        {crew.for_files(), stored_bytes, written, may_go_on}));
  commit::prepare_staged(change, std::move(pins), rows.counts(), rows.keys(), schema,
                         writer.env().random);
  return Unit{};
}

Result<commit::Outcome> commit_staged(const Gateway& gateway, commit::PreparedChange& change,
                                      const table::Image& image, const env::Crew& crew,
                                      const Retry* statement) {
  const Writer& writer = gateway.writer();
  StagedWrite staged(gateway);
  BRAID_ASSIGN(auto answered, staged.arm(change.batch));
  if (answered) return *std::move(answered);
  BRAID_TRY(writer.check_open());  // whoever opens the graph next waits for this call
  BRAID_TRY(stage(writer, change, image, staged.id(), crew, statement));
  return staged.commit(change);
}

commit::BuildFunction foreseen_build(commit::BuildFunction build, Rehearsal& rehearsal) {
  return [inner = std::move(build),
          &rehearsal](const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(table::BuiltChanges built, inner(image));
    BRAID_TRY(rehearsal.foresee(facts_of(built.counts)));
    return built;
  };
}

/// Whether the operations delete data, or let cleanup delete it.
bool only_delete(std::span<const DomainRequest> operations) {
  return std::ranges::all_of(operations, [](const DomainRequest& request) {
    constexpr std::string_view kDeleting[] = {"ack",  "cancel", "delete", "discard",
                                              "drop", "purge",  "unref",  "unsubscribe"};
    return std::ranges::count(kDeleting, std::string_view(request.operation)) > 0;
  });
}

bool only_deletes(const commit::PreparedChange& change) {
  const table::RowCounts& counts = change.built.counts;
  return counts.nodes_inserted + counts.nodes_updated + counts.edges_inserted +
                 counts.edges_updated ==
             0 &&
         only_delete(change.operations);
}

/// It is not yet known whether the write only deletes, so a new actor's name may use the reserve.
Status remember_actor(const Writer& writer, std::string_view principal, std::string_view actor) {
  Status stored = writer.store().names.remember(principal, actor);
  if (stored || stored.error().code() != ErrorCode::no_space) return stored;
  const auto loan = writer.borrow_space();
  return loan == nullptr ? stored : writer.store().names.remember(principal, actor);
}

bool is_schema_conflict(const Error& error) {
  const std::string* const member = error.detail("member");
  return member != nullptr && *member == commit::kSchemaMember;
}

/// A load cannot read its input again, so it keeps the catalog that it began with. The sequencer
/// tells whether the declarations since then concern it. False if more than those has changed.
bool adopt_catalog(commit::PreparedChange& change, const manifest::Root& root,
                   const schema::Catalog* catalog) {
  const table::SchemaVersion* version = root.catalogs->at(change.token.catalog).get();
  while (version->catalog.get() != catalog && version->keeps_types())
    version = version->previous.get();
  change.token.catalog = version->position;
  return version->catalog.get() == catalog &&
         !commit::has_stale_schema(change, root.branches, *root.catalogs);
}

Status check_without_branch(std::span<const DomainRequest> operations,
                            const WriteOptions& options) {
  if (operations.empty()) {
    return Error(ErrorCode::bad_request, "the transaction has no operation and no mutation");
  }
  const bool is_default = options.branch == manifest::kMainBranch ||
                          (options.caller != nullptr && !options.branch.empty() &&
                           options.branch == options.caller->home_branch);
  if (!is_default || options.if_commit) {
    return Error(ErrorCode::bad_request,
                 "domain data is shared by all branches; a branch or head commit can be given only "
                 "with a graph mutation")
        .with("field", options.if_commit ? "if_commit" : "branch");
  }
  const auto is_in_first_scope = [&](const DomainRequest& request) {
    return request.domain == operations.front().domain && request.scope == operations.front().scope;
  };
  if (!options.if_version || std::ranges::all_of(operations, is_in_first_scope)) return Unit{};
  return Error(ErrorCode::bad_request,
               "an expected version is ambiguous: the operations address several scopes")
      .with("field", "if_version");
}

}  // namespace

commit::PreparedChange begin_change(commit::MutationBatch&& batch, const CommitId& commit,
                                    const WriteOptions& options, const manifest::Root& root,
                                    const manifest::Branch& branch, int attempt) {
  commit::PreparedChange change;
  change.batch = std::move(batch);
  change.commit_id = commit;
  change.token = {root.position, branch.incarnation,
                  branch.head ? std::optional(branch.head->id) : std::nullopt, branch.catalog};
  change.if_commit = options.if_commit;
  change.key_is_callers = !options.key.empty();
  // A chosen key was looked up in the first root or a later one; one that was drawn is new. Of a
  // later attempt, nobody looked it up.
  change.key_unused_at = attempt == 1 ? root.position : Position{};
  return change;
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
  receipt.results = stored.results;
  receipt.vectors_missing = stored.counts.vector_gaps.missing;
  return receipt;
}

Result<commit::Outcome> commit_built(const Gateway& gateway, commit::PreparedChange& change,
                                     const table::Image& image, WhenTouched when_touched,
                                     const env::Crew& crew, const Retry* statement) {
  const Writer& writer = gateway.writer();
  env::Env& env = writer.env();
  if (image.is_restricted())
    change.build = restricted_build(std::move(change.build), image.filter());
  if (gateway.rehearsal() != nullptr && gateway.method() == Method::mutate)
    change.build = foreseen_build(std::move(change.build), *gateway.rehearsal());
  const std::int64_t began_ns = env.clock.steady_ns();
  BRAID_ASSIGN(const bool is_inline,
               commit::prepare_inline(change, image, env.random, writer.options().inline_budget));
  BRAID_TRY(record_models(writer, change.built.counts.vector_gaps, change));
  if (gateway.is_rehearsing()) return gateway.commit(std::move(change));
  BRAID_ASSIGN(const RecordedEntries::Pending entries,
               writer.recorded_entries().filter(change, *writer.store().roots.get()));
  change.is_build_measured = true;
  if (when_touched != WhenTouched::kPreparedAgain || image.is_restricted() ||
      env.clock.steady_ns() - began_ns > kCheapBuildNs)
    change.build = nullptr;
  const auto* const request = dynamic_cast<const Retry*>(change.patience);
  if (request != nullptr) BRAID_TRY(request->claim(change, change.schema(image)));
  BRAID_ASSIGN(const auto loan, writer.claim_space(only_deletes(change)));
  auto outcome = is_inline ? gateway.commit(std::move(change))
                           : commit_staged(gateway, change, image, crew, statement);
  if (request != nullptr) request->note_commit(outcome);
  if (outcome) writer.recorded_entries().add(entries, *outcome);
  return outcome;
}

Status set_catalog(commit::PreparedChange& change, const schema::Catalog& catalog,
                   const schema::Catalog& previous) {
  change.revision.catalog = schema::encode(catalog, previous);
  // The commit uses exactly the catalog that recovery will read.
  BRAID_ASSIGN(schema::Catalog stored, schema::decode_catalog(*change.revision.catalog, &previous));
  change.catalog = std::make_shared<const schema::Catalog>(std::move(stored));
  return Unit{};
}

bool has_same_tables(const manifest::Root& root, BranchIncarnation branch,
                     const schema::Catalog& catalog) {
  const manifest::Branch* const found = root.branch(branch);
  if (found == nullptr) return false;
  const schema::Schema& present = root.catalogs->schema_at(found->catalog);
  constexpr auto kTable = &schema::TypeRef::record;
  return std::ranges::equal(schema::types_of(present), schema::types_of(catalog.schema()), {},
                            kTable, kTable);
}

Result<commit::Outcome> commit_attempts(const Gateway& gateway, commit::MutationBatch& batch,
                                        const WriteOptions& options,
                                        std::shared_ptr<const manifest::Root> root,
                                        const Attempts& attempts) {
  const Writer& writer = gateway.writer();
  const CommitId commit{env::make_ulid(writer.env().clock, writer.env().random)};
  std::optional<Retry> own;
  Retry& retry = attempts.retry != nullptr ? *attempts.retry : own.emplace(gateway, options);
  for (int attempt = 1;; ++attempt) {
    const manifest::Branch* branch = root->branch(batch.scope.branch);  // C11
    if (branch == nullptr) {
      return Error(ErrorCode::not_found, "the branch is not there any more")
          .with("branch", batch.scope.name);
    }
    if (attempt > 1) BRAID_TRY(commit::check_conditions(batch, options.if_commit, *branch));
    commit::PreparedChange change =
        begin_change(std::move(batch), commit, options, *root, *branch, attempt);
    change.patience = &retry;
    std::optional<manifest::Branch> earlier;
    if (root->catalogs->at(branch->catalog)->catalog.get() != attempts.catalog &&
        (attempts.retry != nullptr ||
         !has_same_tables(*root, branch->incarnation, *attempts.catalog))) {
      if (attempts.retry != nullptr || !adopt_catalog(change, *root, attempts.catalog)) {
        batch = std::move(change.batch);
        return commit::read_set_changed(change, commit::kSchemaMember, root->position);
      }
      branch = &earlier.emplace(*branch);
      earlier->catalog = change.token.catalog;
    }
    const Result<table::Image> image =
        attempts.image
            ? attempts.image(root, *branch)
            : history::image_seen_by(writer.store(), options.caller.get(), root, *branch);
    if (!image) {
      batch = std::move(change.batch);
      return image.error();
    }
    auto outcome = attempts.commit(change, *image);
    const bool is_conflict = !outcome && outcome.error().code() == ErrorCode::read_set_changed;
    if (is_conflict) {
      retry.note_conflict(change, conflict_place(outcome.error()));
      outcome = with_conflicting_type(outcome.error(), *image);
    }
    batch = std::move(change.batch);
    if (!is_conflict || attempts.when_touched == WhenTouched::kRefused || !retry.may_repeat())
      return outcome;
    if (attempts.retry == nullptr && is_schema_conflict(outcome.error()) &&
        !has_same_tables(*writer.store().roots.get(), batch.scope.branch, *attempts.catalog))
      return outcome;
    BRAID_TRY(retry.wait());
    BRAID_ASSIGN(root, writer.root());
    // Nobody held the key meanwhile. Whoever used it has written the rows that are to be built now:
    // they would be in the way.
    BRAID_ASSIGN(auto answered, gateway.stored_answer(batch));
    if (answered) return *std::move(answered);
  }
}

namespace {

/// One run of a plan's build, on the caller's thread or in the sequencer.
struct PlannedBuild {
  const WriteRequest::Plan& plan;
  embedding::VectorTable* vectors;
  const Retry& retry;
  env::Random& random;

  Result<table::BuiltChanges> operator()(commit::PreparedChange& change,
                                         const table::Image& image) const {
    auto built = run(change, image);
    if (!built || !plan.returned) return built;
    change.returned.reset();
    if (std::string rows = plan.returned(); !rows.empty())
      change.returned = commit::make_section(state::SectionTag::returned, std::move(rows), random);
    return built;
  }

  Result<table::BuiltChanges> run(const commit::PreparedChange& change,
                                  const table::Image& image) const {
    if (plan.allowance != nullptr) {
      plan.allowance->is_in_sequencer = change.built_in_group;
      plan.allowance->run_ms_max = change.built_in_group ? kSequencerRunMs : retry.time_left_ms();
    }
    if (!change.built_in_group) {
      auto built = build_fetching(plan.build, image, vectors);
      const bool is_late = !built && built.error().code() == ErrorCode::deadline_exceeded;
      if (is_late && retry.time_left_ms() != 0) BRAID_TRY(retry.check());  // names the whole limit
      return built;
    }
    if (vectors != nullptr) vectors->begin_pass();
    auto built = plan.build(image);
    if (built && (vectors == nullptr || !vectors->has_misses())) return built;
    // It may lack only time or vectors. A real error comes again on the caller's thread.
    return commit::read_set_changed(change, "rows", change.token.based_on.next());
  }
};

/// Plans the request for the schema that its branch has at `root`, and commits it.
Result<commit::Outcome> commit_planned(const Gateway& gateway, const WriteRequest& request,
                                       const WriteOptions& options, commit::MutationBatch& batch,
                                       std::shared_ptr<const manifest::Root> root, Retry& retry) {
  const Writer& writer = gateway.writer();
  BRAID_ASSIGN(const manifest::Branch* branch, history::find_branch(*root, options.branch));
  BRAID_TRY(commit::check_conditions(batch, options.if_commit, *branch));
  const auto catalog = root->catalogs->at(branch->catalog)->catalog;
  BRAID_ASSIGN(const WriteRequest::Plan plan, request.plan(catalog));
  if (plan.allowance != nullptr) retry.observe(*plan.allowance);
  BRAID_TRY(remember_actor(writer, batch.context.principal, options.actor));
  const PlannedBuild build{plan, request.vectors.get(), retry, writer.env().random};
  const auto commit = [&](commit::PreparedChange& change, const table::Image& image) {
    change.build = [&build, &change](const table::Image& on) { return build(change, on); };
    change.domain_reads = plan.domain_reads;
    change.operations = request.operations;
    change.promises = request.promises;
    return commit_built(gateway, change, image, plan.when_touched,
                        env::Crew(writer.env().workers, 0),
                        plan.allowance != nullptr ? &retry : nullptr);
  };
  // A copy of the function would be allocated.
  auto outcome = commit_attempts(gateway, batch, options, std::move(root),
                                 {plan.when_touched, std::cref(commit), catalog.get(), &retry});
  if (!outcome) return with_embedding_remedy(outcome.error(), catalog->schema(), writer);
  return outcome;
}

}  // namespace

Result<Receipt> commit_request(const Writer& writer, const WriteRequest& request,
                               const WriteOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(request.method, options, request.operations));
  BRAID_ASSIGN(auto root, writer.root());
  if (request.snapshot != nullptr) root = request.snapshot;
  BRAID_ASSIGN(
      commit::MutationBatch batch,
      gateway.make_batch(request.method, history::branch_or_name(*root, options.branch), options));
  batch.request_digest = request.digest;
  if (!request.operations.empty()) BRAID_TRY(gateway.add_operations(batch, request.operations));
  if (request.digest_covers_operations) batch.request_digest = request.digest;
  if (!options.key.empty()) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(batch));
    if (answered) return to_receipt(*answered, options.key);
  }
  // Each further attempt follows a schema commit, and an application may create dozens of indexes
  // while it writes.
  constexpr int kSchemaAttemptsMax = 256;
  Retry own(gateway, options);
  Retry& retry = request.retry != nullptr ? *request.retry : own;
  for (int attempt = 1;; ++attempt) {
    auto outcome = commit_planned(gateway, request, options, batch, std::move(root), retry);
    if (outcome) return to_receipt(*outcome, batch.idempotency_key);
    if (!is_schema_conflict(outcome.error()) || attempt == kSchemaAttemptsMax ||
        request.snapshot != nullptr)
      return std::move(outcome).error();
    BRAID_ASSIGN(root, writer.root());
    BRAID_ASSIGN(const auto answered, gateway.stored_answer(batch));
    if (answered) return to_receipt(*answered, batch.idempotency_key);
  }
}

Result<Receipt> commit_operations(const Writer& writer, std::span<const DomainRequest> operations,
                                  const WriteOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::commit, options, operations));
  return commit_operations(gateway, operations, options);
}

namespace {

/// Fills in the batch of a transaction without a mutation. Returns the receipt of a known key.
Result<std::optional<Receipt>> begin_operations(const Gateway& gateway,
                                                std::span<const DomainRequest> operations,
                                                const WriteOptions& options,
                                                commit::PreparedChange& change) {
  BRAID_TRY(check_without_branch(operations, options));
  manifest::Branch scope;
  scope.name = operations.front().domain;
  BRAID_ASSIGN(change.batch, gateway.make_batch(Method::commit, scope, options));
  BRAID_TRY(gateway.add_operations(change.batch, operations));
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  change.key_unused_at = root->position;
  change.key_is_callers = !options.key.empty();
  if (change.key_is_callers) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(change.batch));
    if (answered) return std::optional(to_receipt(*answered, options.key));
  }
  return std::optional<Receipt>();
}

Result<Receipt> finish_operations(const Gateway& gateway, std::span<const DomainRequest> operations,
                                  const WriteOptions& options, commit::PreparedChange& change) {
  const Writer& writer = gateway.writer();
  BRAID_ASSIGN(const auto loan, writer.claim_space(only_delete(operations)));
  BRAID_TRY(writer.store().names.remember(change.batch.context.principal, options.actor));
  change.commit_id = CommitId{env::make_ulid(writer.env().clock, writer.env().random)};
  change.operations = operations;
  const std::string key = change.batch.idempotency_key;
  BRAID_ASSIGN(const commit::Outcome outcome, gateway.commit(std::move(change)));
  return to_receipt(outcome, key);
}

}  // namespace

Result<Receipt> commit_operations(const Gateway& gateway, std::span<const DomainRequest> operations,
                                  const WriteOptions& options) {
  commit::PreparedChange change;
  BRAID_ASSIGN(auto stored, begin_operations(gateway, operations, options, change));
  if (stored) return *std::move(stored);
  return finish_operations(gateway, operations, options, change);
}

Result<std::optional<Receipt>> commit_resolved(const Writer& writer, const DomainRequest& request,
                                               const WriteOptions& options,
                                               const ResolveOperation& resolve, Method method) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(method, options, {&request, 1}));
  commit::PreparedChange change;
  BRAID_ASSIGN(auto stored, begin_operations(gateway, {&request, 1}, options, change));
  if (stored) return stored;
  const Result<std::optional<DomainRequest>> resolved = resolve();
  if (resolved && *resolved) {
    BRAID_ASSIGN(Receipt receipt, finish_operations(gateway, {&**resolved, 1}, options, change));
    return std::optional(std::move(receipt));
  }
  // `resolve` may have seen the effect of a concurrent call with the same key.
  BRAID_ASSIGN(const auto answered, gateway.stored_answer(change.batch));
  if (answered) return std::optional(to_receipt(*answered, options.key));
  if (!resolved) return resolved.error();
  return std::optional<Receipt>();
}

}  // namespace braid::write
