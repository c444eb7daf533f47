// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/revision_commit.h"

#include <utility>

#include "braid/caller.h"
#include "storage/schema/evolution.h"
#include "storage/schema/vector_models.h"
#include "txn/commit/clone_state.h"
#include "txn/commit/conditions.h"
#include "txn/history/ancestry_index.h"
#include "txn/merge/bulk_writer.h"
#include "txn/merge/request_endings.h"
#include "txn/merge/stored_result.h"
#include "txn/write/callers_function.h"
#include "txn/write/rehearsal.h"
#include "txn/write/sorted_uniques.h"
#include "txn/write/staged_write.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

/// The present head of the change's branch. `read_set_changed` if the branch was deleted, its
/// schema changed, or rows were erased.
Result<history::CommitView> present_head(const write::Writer& writer,
                                         const commit::PreparedChange& change) {
  BRAID_ASSIGN(auto root, writer.root());
  const manifest::Branch* const branch = root->branch(change.token.branch);
  if (branch == nullptr || branch->catalog != change.token.catalog ||
      root->layers->erased_at() > change.token.based_on)
    return commit::read_set_changed(change, commit::kSchemaMember, root->position);
  return head_view(writer.store(), std::move(root), branch->name);
}

/// Takes the lock again if it was released, and checks that no merge has invalidated the plan.
Status relock(const write::Writer& writer, RevisionLock* lock, const commit::PreparedChange& change,
              const PlannedCommit& planned) {
  if (lock == nullptr || !lock->reacquire() || !planned.fits_head) return Unit{};
  BRAID_ASSIGN(const history::CommitView head, present_head(writer, change));
  BRAID_ASSIGN(const bool fits, planned.fits_head(head));
  if (fits) return Unit{};
  return commit::read_set_changed(change, "merge base", head.root->position);
}

/// Checks the plan against the footprints that have reached the branch since
/// PreparedChange::writes_seen, and advances that. Returns whether there were any.
Result<bool> check_later_writes(const write::Writer& writer, commit::PreparedChange& change,
                                const PlannedCommit& planned) {
  if (!change.writes_seen) return false;
  BRAID_ASSIGN(const history::CommitView head, present_head(writer, change));
  const history::CommitSpan later{change.token.branch, *change.writes_seen, head.root->position};
  BRAID_ASSIGN(const auto found, history::AncestryIndex(writer.store(), *head.root)
                                     .marks(table::MarkKind::kFootprint, {}, 0, later, 1));
  const bool has_any =
      !found.empty() || (head.branch.head && head.branch.head->position > later.after);
  BRAID_ASSIGN(const bool fits, has_any ? planned.fits_writes(head) : Result<bool>(true));
  if (!fits) return commit::read_set_changed(change, commit::kWritesMember, later.up_to);
  change.writes_seen = later.up_to;
  return has_any;
}

/// The same for the last time. If others write to the branch, the result holds them back.
Result<std::unique_ptr<commit::Sequencer::Barrier>> hold_later_writes(
    const write::Gateway& gateway, commit::PreparedChange& change, const PlannedCommit& planned) {
  std::unique_ptr<commit::Sequencer::Barrier> barrier;
  BRAID_ASSIGN(const bool is_busy, check_later_writes(gateway.writer(), change, planned));
  if (!is_busy && !(change.writes_seen && change.intent)) return barrier;
  barrier = gateway->hold(change, {.is_whole_branch = true});
  if (barrier == nullptr) return commit::Sequencer::why_given_up(change);
  BRAID_TRY(check_later_writes(gateway.writer(), change, planned));
  return barrier;
}

/// Validates a bulk merge against the commits after `validated`, and advances that to the head.
Status validate_to_head(const write::Writer& writer, commit::PreparedChange& change,
                        BulkMerge& bulk, history::CommitView& validated) {
  BRAID_ASSIGN(history::CommitView head, present_head(writer, change));
  BRAID_ASSIGN(const bool conflicts, bulk.conflicts_with(validated, head));
  if (conflicts) return commit::read_set_changed(change, "rows", head.root->position);
  commit::note_untouched(change, head.root->position);
  validated = std::move(head);
  return Unit{};
}

/// A merge repeats the footprints of its source, and a migration changes no value by intent.
bool has_own_footprint(const PlannedCommit& planned) {
  return !planned.merge && !planned.received &&
         (planned.migration == nullptr || planned.catalog == nullptr);
}

/// For a change that is prepared already. Its files count as changes of any row.
void add_marks(const write::Writer& writer, const PlannedCommit& planned,
               const history::CommitView& target, commit::PreparedChange& change) {
  using table::RowUse;
  change.built.marks = planned.marks;
  if (!has_own_footprint(planned)) return;
  change.built.uses = table::FootprintBuilder(writer.hash_salt());
  for (const table::Pin& pin : change.pins)
    change.built.uses.add_any_row(pin.table, {RowUse::kChangedAll | RowUse::kDeleted});
  commit::finish_footprint(change, target.image);
}

/// Moves the files into the change, with their unique entries. There may be none.
Status prepare_files(const write::Writer& writer, const history::Store& store,
                     const std::shared_ptr<const schema::Catalog>& catalog, WrittenMerge& written,
                     const history::CommitView& target, commit::PreparedChange& change) {
  change.revision.moved_edges = std::move(written.rows.moved_edges);
  if (written.pins.empty()) {
    change.build = [&](const table::Image&) -> Result<table::BuiltChanges> {
      return std::move(written.rows.built);
    };
    BRAID_TRY(commit::prepare_inline(change, target.image, writer.env().random));
    change.build = nullptr;
    return Unit{};
  }
  BRAID_ASSIGN(
      change.unique_entries,
      write::sort_unique_entries(store, written.pins, {catalog, &catalog->schema()},
                                 change.token.branch, [&writer] { return writer.check_open(); }));
  change.built = std::move(written.rows.built);
  commit::prepare_staged(change, std::move(written.pins), std::move(written.tables), nullptr,
                         catalog->schema(), writer.env().random);
  return Unit{};
}

Result<commit::Outcome> commit_migration(const write::Gateway& gateway,
                                         commit::PreparedChange& change,
                                         const PlannedCommit& planned,
                                         const history::CommitView& target, table::Footprint reads,
                                         RevisionLock* lock) {
  StreamedRows& migration = *planned.migration;
  const write::Writer& writer = gateway.writer();
  if (gateway.is_rehearsing()) {
    BRAID_ASSIGN(const FinishedRows counted, migration.count());
    return write::rehearse_counted(gateway, change, counted.built.counts);
  }
  BRAID_ASSIGN(const auto loan, writer.claim_space(false));
  write::StagedWrite staged(gateway);
  BRAID_ASSIGN(auto answered, staged.arm(change.batch));
  if (answered) return *std::move(answered);
  BRAID_TRY(present_head(writer, change));
  BRAID_ASSIGN(WrittenMerge written, migration.write_files(writer, staged.id()));
  BRAID_TRY(prepare_files(writer, migration.store(), migration.catalog(), written, target, change));
  change.built.footprint = std::move(reads);
  add_marks(writer, planned, target, change);
  BRAID_TRY(relock(writer, lock, change, planned));
  change.intent = commit::IntentHolder{staged.id()};
  BRAID_ASSIGN(const auto barrier, hold_later_writes(gateway, change, planned));
  return staged.commit(change);
}

/// Counts the rows of a bulk merge, and writes no files.
Result<commit::Outcome> rehearse_bulk(const write::Gateway& gateway, commit::PreparedChange& change,
                                      const PlannedCommit& planned) {
  BRAID_ASSIGN(std::vector<TypeChange> totals, count_merge(*planned.bulk));
  const table::RowCounts counts = write::counts_of(totals);
  BRAID_TRY(gateway.rehearsal()->foresee(write::facts_of(counts)));
  if (planned.result != nullptr) planned.result->changes = std::move(totals);
  return write::rehearse_counted(gateway, change, counts);
}

// The read set names whole tables. The sequencer finds no write to them, because the commits up to
// the barrier are validated here, row by row, and the barrier holds back later ones.
Result<commit::Outcome> commit_bulk(const write::Gateway& gateway, commit::PreparedChange& change,
                                    const PlannedCommit& planned, const history::CommitView& target,
                                    RevisionLock* lock) {
  constexpr int kValidationsBeforeBarrier = 3;
  const write::Writer& writer = gateway.writer();
  BulkMerge& bulk = *planned.bulk;
  BRAID_ASSIGN(const auto loan,
               writer.claim_space(bulk.only_deletes() && change.operations.empty()));
  write::StagedWrite staged(gateway);
  BRAID_ASSIGN(auto answered, staged.arm(change.batch));
  if (answered) return *std::move(answered);
  BRAID_TRY(present_head(writer, change));  // from here on, the intent keeps erasures out
  BRAID_ASSIGN(WrittenMerge written, write_merge(bulk, writer, staged.id()));
  if (write::Rehearsal* const rehearsal = gateway.rehearsal())
    BRAID_TRY(rehearsal->foresee(write::facts_of(write::counts_of(written.rows.totals))));
  if (planned.result != nullptr) planned.result->changes = std::move(written.rows.totals);
  BRAID_TRY(prepare_files(writer, bulk.store(), bulk.catalog(), written, target, change));
  change.built.footprint.tables = bulk.tables_read();
  add_marks(writer, planned, target, change);
  history::CommitView validated = target;
  for (int i = 0; i < kValidationsBeforeBarrier; ++i) {
    if (i + 1 == kValidationsBeforeBarrier) BRAID_TRY(relock(writer, lock, change, planned));
    BRAID_TRY(validate_to_head(writer, change, bulk, validated));
    BRAID_TRY(check_later_writes(writer, change, planned));
  }
  const auto barrier = gateway->hold(change, {.is_whole_branch = change.writes_seen.has_value()});
  if (barrier == nullptr) return commit::Sequencer::why_given_up(change);
  BRAID_TRY(check_later_writes(writer, change, planned));
  BRAID_TRY(validate_to_head(writer, change, bulk, validated));
  return staged.commit(change);
}

void adopt_identity(const ReceivedWrite& received, commit::PreparedChange& change) {
  change.is_always_commit = received.id.has_value();
  change.commit_id = received.id.value_or(change.commit_id);
  change.batch.operations.front().surface = received.surface;
  change.batch.created_at_ms = received.authored_ms;
  if (!received.author.empty()) commit::set_claimed_author(change.batch, received.author);
}

/// Fills in what the change writes, and commits it.
Result<commit::Outcome> commit_plan(const write::Gateway& gateway, commit::PreparedChange& change,
                                    PlannedCommit& planned, const history::CommitView& target,
                                    std::span<const DomainRequest> requested, RevisionLock* lock) {
  if (!planned.operations.empty()) {
    // They follow from the graph's state, and are not part of what the caller sent.
    const base::Digest request = change.batch.request_digest;
    BRAID_TRY(gateway.add_operations(change.batch, planned.operations));
    change.batch.request_digest = request;
  }
  planned.operations.insert(planned.operations.begin(), requested.begin(), requested.end());
  change.operations = planned.operations;
  if (planned.received) adopt_identity(*planned.received, change);
  if (planned.trace) change.batch.context.trace_id = planned.trace;
  change.newest_catalog = target.root->catalogs->newest();
  if (planned.catalog != nullptr)
    BRAID_TRY(write::set_catalog(change, *planned.catalog, *target.version().catalog));
  if (planned.result != nullptr && change.key_is_callers) {
    std::string stored = stored_result(gateway.writer().store(), *planned.result,
                                       planned.merge && planned.merge->fork.head);
    if (!stored.empty()) {
      change.returned = commit::make_section(state::SectionTag::returned, std::move(stored),
                                             gateway.writer().env().random);
    }
  }
  if (planned.fits_writes && !gateway.is_rehearsing()) change.writes_seen = target.root->position;
  change.revision.merge = planned.merge;
  change.revision.joined = std::move(planned.joined);
  if (planned.bulk != nullptr && gateway.is_rehearsing())
    return rehearse_bulk(gateway, change, planned);
  if (planned.bulk != nullptr) return commit_bulk(gateway, change, planned, target, lock);
  if (planned.migration != nullptr) {
    table::Footprint reads{{}, planned.migration->tables_read()};
    reads.add(std::move(planned.rows.built.footprint));
    if (!planned.migration->fits(gateway.writer().options().inline_budget))
      return commit_migration(gateway, change, planned, target, std::move(reads), lock);
    BRAID_ASSIGN(planned.rows, planned.migration->build());
    planned.rows.built.footprint = std::move(reads);
  }
  BRAID_TRY(relock(gateway.writer(), lock, change, planned));
  BRAID_ASSIGN(const auto barrier, hold_later_writes(gateway, change, planned));
  if (has_own_footprint(planned))
    planned.rows.built.uses = table::FootprintBuilder(gateway.writer().hash_salt());
  change.revision.moved_edges = std::move(planned.rows.moved_edges);
  planned.rows.built.marks = std::move(planned.marks);
  // Called once: with kRefused the sequencer does not build again.
  change.build = [&](const table::Image&) -> Result<table::BuiltChanges> {
    return std::move(planned.rows.built);
  };
  return write::commit_built(gateway, change, target.image, write::WhenTouched::kRefused,
                             env::Crew(gateway.writer().env().workers, 0));
}

/// Waits for the transactions that have claimed the plan's rows, without the lock, which all other
/// merges need. Returns whether it has, and so must plan again. It does not wait if the lock is
/// kept.
Result<bool> await_claims(const write::Retry& retry, write::Claimant& claims, RevisionLock& lock,
                          const PlannedCommit& planned, const history::CommitView& target) {
  const table::BuiltChanges& built = planned.rows.built;
  if (built.changes.empty() || retry.has_barrier()) return false;
  const schema::Schema& types = planned.catalog ? planned.catalog->schema() : target.image.schema();
  if (!claims.claim(write::terms_of_write(built, types, target.branch.incarnation))) return false;
  lock.release();
  if (!lock.reacquire()) {
    claims.skip_wait();
    return false;
  }
  lock.release();
  const Status waited = retry.wait_for(claims);
  lock.reacquire();
  BRAID_TRY(waited);
  return true;
}

}  // namespace

Status check_callers_schema(const Caller* caller, const schema::Catalog& before,
                            const schema::Catalog& after) {
  if (caller == nullptr || !caller->check_schema) return Unit{};
  if (caller->checks_only_types && before.schema().shares_types_with(after.schema())) return Unit{};
  const SchemaTransition transition{before.text(), after.text(),
                                    schema::list_changes(before.schema(), after.schema())};
  return write::call_out("check_schema", [&] { return caller->check_schema(transition); });
}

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
                                               RevisionLock* lock,
                                               std::span<const DomainRequest> operations) {
  const write::Writer& writer = gateway.writer();
  BRAID_ASSIGN(auto root, writer.root());
  BRAID_ASSIGN(commit::MutationBatch batch,
               gateway.make_batch(gateway.method(), history::branch_or_name(*root, options.branch),
                                  options));
  batch.request_digest = request;
  if (!operations.empty()) BRAID_TRY(gateway.add_operations(batch, operations));
  const CommitId id{env::make_ulid(writer.env().clock, writer.env().random)};
  write::Claimant claims(writer.claims(), write::Claimant::Kind::kRequest);
  write::Retry retry(gateway, options, write::kAttemptsMax);
  retry.use_claims(claims);
  for (int attempt = 1;; ++attempt) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(batch));
    if (answered) return std::optional(write::to_receipt(*answered, batch.idempotency_key));
    BRAID_ASSIGN(const history::CommitView target, head_view(writer.store(), root, options.branch));
    if (target.branch.incarnation != batch.scope.branch)
      return history::no_branch(*root, options.branch);
    BRAID_TRY(commit::check_conditions(batch, options.if_commit, target.branch));
    // The next holder of the lock could wait at the barrier, which would be a deadlock.
    if (lock != nullptr && retry.has_barrier()) lock->keep();
    Result<std::optional<PlannedCommit>> made = plan(target);
    if (lock != nullptr &&
        writer.store().roots.get()->layers->erased_at() != root->layers->erased_at()) {
      lock->keep();  // an erasure has changed what the planner was reading
      BRAID_ASSIGN(root, writer.root());
      continue;
    }
    BRAID_ASSIGN(std::optional<PlannedCommit> planned, std::move(made));
    if (!planned) return std::optional<Receipt>();
    if (planned->catalog != nullptr && !planned->inherits_schema &&
        gateway.method() != write::Method::apply_schema &&
        !schema::differ_only_in_records(target.image.schema(), planned->catalog->schema()))
      BRAID_TRY(writer.authorise(write::Method::apply_schema, options));
    if (planned->catalog != nullptr) {
      BRAID_TRY(
          check_callers_schema(options.caller.get(), *target.version().catalog, *planned->catalog));
    }
    if (lock != nullptr && attempt < write::kAttemptsMax && !gateway.is_rehearsing()) {
      BRAID_ASSIGN(const bool has_waited, await_claims(retry, claims, *lock, *planned, target));
      if (has_waited) {
        BRAID_ASSIGN(root, writer.root());
        continue;
      }
    }
    BRAID_TRY(writer.store().names.remember(batch.context.principal, options.actor));
    commit::PreparedChange change = write::begin_change(commit::MutationBatch(batch), id, options,
                                                        *root, target.branch, attempt);
    change.patience = &retry;
    const manifest::Branch* const deleted =
        planned->merge ? root->branch(planned->merge->deleted) : nullptr;
    if (deleted != nullptr)
      BRAID_TRY(append_closes(gateway, *root, *deleted, options, planned->operations));
    const Result<commit::Outcome> outcome =
        commit_plan(gateway, change, *planned, target, operations, lock);
    if (outcome) writer.recorded_entries().forget_all();
    if (outcome && deleted != nullptr) close_late_requests(gateway, *deleted, options);
    if (outcome) return std::optional(write::to_receipt(*outcome, batch.idempotency_key));
    if (outcome.error().code() != ErrorCode::read_set_changed) return outcome.error();
    retry.note_conflict(change);
    if (!retry.may_repeat()) return outcome.error();
    if (lock != nullptr) lock->reacquire();
    BRAID_TRY(retry.wait());
    BRAID_ASSIGN(root, writer.root());
  }
}

}  // namespace braid::merge
