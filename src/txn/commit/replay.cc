// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/replay.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/effects.h"
#include "txn/commit/branch_change.h"
#include "txn/commit/checkpoint.h"
#include "txn/commit/clone_state.h"
#include "txn/commit/conditions.h"
#include "txn/commit/erasure.h"
#include "txn/commit/event_index.h"
#include "txn/commit/fences.h"
#include "txn/commit/fragment_uniques.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/marks_record.h"

namespace braid::commit {
namespace {

using state::RecordType;
using state::SectionTag;

using manifest::kMainIncarnation;

// The commit's first event names the last one of its branch.
Status check_event_link(const Heads& heads, const CommitRecord& commit, Position position) {
  const manifest::Branch* const branch = heads.branches.find(commit.meta->branch);
  // advance() reports a branch that is not there.
  if (branch == nullptr || commit.outbox.front().previous == branch->last_sequence) return Unit{};
  return does_not_follow(position, "outbox event");
}

struct ReplayedCommit {
  CommitRecord commit;
  table::ChangeSet changes;
  table::EncodedChangeSet encoded;
};

// Moves branches and counters over a commit, receipt or transaction.
Result<ReplayedCommit> advance_over(Heads& heads, const log::Record& record, const GraphId& graph,
                                    std::vector<state::StateWrite>& writes) {
  ReplayedCommit out;
  BRAID_ASSIGN(out.commit, decode_commit(record, graph));
  const CommitRecord& commit = out.commit;
  const RevisionChange* const revision =
      commit.transaction ? &commit.transaction->revision : nullptr;
  if (commit.meta) {
    const table::RecordPlace place{commit.meta->branch, record.position};
    if (heads.branches.find(place.branch) == nullptr)
      return does_not_follow(place.position, "branch");
    if (revision != nullptr && revision->catalog) {
      const auto& previous = heads.catalogs->at(heads.branches.find(place.branch)->catalog);
      BRAID_ASSIGN(schema::Catalog catalog,
                   schema::decode_catalog(*revision->catalog, previous->catalog.get()));
      advance_catalogs(heads, std::make_shared<const schema::Catalog>(std::move(catalog)),
                       *revision->catalog, place, writes);
    }
    if (!heads.catalogs->has(commit.meta->catalog))
      return does_not_follow(place.position, "schema");
    const schema::Schema& schema = heads.catalogs->schema_at(commit.meta->catalog);
    BRAID_ASSIGN(const std::string* body,
                 section_of(record, state::number_of(SectionTag::changes)));
    BRAID_ASSIGN(out.changes, table::decode_change_set(*body, schema));
    out.encoded = table::encode(out.changes, schema);
    BRAID_TRY(check_event_link(heads, commit, record.position));
    if (out.encoded.bytes != *body) return does_not_follow(record.position, "encoding");
    if (!commit.pins.empty() && !out.changes.tables.empty()) {
      return does_not_follow(record.position, "change set");
    }
    BRAID_TRY(
        advance(heads, *commit.meta, record.position, out.changes, commit.outbox.size(), revision));
    if (revision != nullptr) append_moved_edges(revision->moved_edges, place, writes);
    const std::vector<JoinedRow> none;
    append_commit_marks(commit.marks, revision != nullptr ? revision->joined : none, schema, graph,
                        {place.branch, place.position}, writes);
    if (revision != nullptr && revision->merge) {
      if (!check_merge(heads, *revision->merge, commit.batch))
        return does_not_follow(record.position, "merge");
      advance_merge(heads, *revision->merge, record.position, writes);
    }
  }
  if (!commit.meta)
    table::append_mark_effects(commit.marks, {commit.batch.scope.branch, record.position}, writes);
  if (!advance_fence(heads.branches, commit.batch))
    return does_not_follow(record.position, "fence");
  if (!commit.transaction) return out;
  BRAID_ASSIGN(const FenceClear clear, fence_clear_of(*commit.transaction));
  if (!clear.branch.empty() && !clear_branch_fence(heads.branches, clear.incarnation))
    return does_not_follow(record.position, "cleared fence");
  return out;
}

}  // namespace

Error does_not_follow(Position position, std::string_view what) {
  return Error(ErrorCode::corrupt,
               fmt::format("record {}: its {} does not go on from what came before", position.value,
                           what))
      .with("position", position.value);
}

Status advance(Heads& heads, const manifest::CommitMeta& meta, Position position,
               const table::ChangeSet& changes, std::size_t outbox_events,
               const RevisionChange* revision) {
  const manifest::Branch* const branch = heads.branches.find(meta.branch);
  if (branch == nullptr) return does_not_follow(position, "branch");
  if (meta.parents != parents_for(*branch, revision))
    return does_not_follow(position, "parent");  // M2
  if (meta.version != heads.counters.version.next()) return does_not_follow(position, "version");
  if (meta.sequence != heads.counters.sequence.next()) {
    return does_not_follow(position, "outbox sequence");
  }
  if (meta.committed_ms < branch->committed_ms) return does_not_follow(position, "time");
  const bool has_catalog = revision != nullptr && revision->catalog;
  if (meta.catalog != (has_catalog ? position : branch->catalog))
    return does_not_follow(position, "schema");
  base::Hash128 content = branch->content_hash;
  content += changes.hash_delta();
  if (meta.content_hash != content) return does_not_follow(position, "content hash");
  heads.counters.version = meta.version;
  heads.counters.sequence.value += outbox_events;
  manifest::Branch next = *branch;
  next.head = manifest::CommitRef{meta.id, position};
  next.version = meta.version;
  next.catalog = meta.catalog;
  next.content_hash = content;
  next.committed_ms = meta.committed_ms;
  next.last_sequence = heads.counters.sequence;
  heads.branches.put(std::move(next));
  return Unit{};
}

manifest::TableCounts count_of(const table::TableChanges& changes) {
  manifest::TableCounts counts;
  counts.table = changes.table;
  for (const table::RowChange& row : changes.rows) {
    switch (row.kind) {
      case table::ChangeKind::insert: counts.inserted += 1; break;
      case table::ChangeKind::update: counts.updated += 1; break;
      case table::ChangeKind::remove: counts.removed += 1; break;
    }
  }
  return counts;
}

std::vector<manifest::TableCounts> counts_of(const table::ChangeSet& changes) {
  std::vector<manifest::TableCounts> out;
  for (const table::TableChanges& table : changes.tables) out.push_back(count_of(table));
  return out;
}

Result<std::optional<Outcome>> find_outcome(const manifest::Root& root, const log::CommitLog& log,
                                            const MutationBatch& batch) {
  BRAID_ASSIGN(const auto value, root.view().get(idempotency_state_key(batch.batch_id)));
  if (!value) return std::optional<Outcome>();
  BRAID_ASSIGN(const Position position, state::decode_position_value(*value));
  BRAID_ASSIGN(const log::Record record, log::read_one(log, position));
  CommitRecord stored;
  if (state::record_type_of(record.type) == RecordType::branch_changed) {
    BRAID_ASSIGN(BranchRequest request, decode_branch_changed(record, log.graph()));
    stored.batch = std::move(request.batch);
    stored.receipt.position = position;
  } else {
    BRAID_ASSIGN(stored, decode_commit(record, log.graph()));
  }
  if (stored.batch.batch_id != batch.batch_id) {
    return Error(ErrorCode::corrupt, "the state names the wrong record for an idempotency key")
        .with("position", position.value);
  }
  BRAID_TRY(check_replay_identity(stored.batch, batch));
  if (is_reduced(record, SectionTag::receipt)) {
    return Error(ErrorCode::key_expired,
                 "this request was committed, but its key has expired and cleanup has removed its "
                 "result")
        .with("position", position.value);
  }
  return std::optional(Outcome{std::move(stored.receipt), true, 1});
}

std::string idempotency_state_key(const base::Digest& batch_id) {
  state::BatchIdPrefix prefix{};
  for (std::size_t i = 0; i < prefix.size(); ++i) prefix[i] = batch_id[i];
  return state::idempotency_key(prefix);
}

void append_commit_effects(const EffectSource& commit, Position position,
                           const table::ChangeSet& changes, const table::EncodedChangeSet& encoded,
                           const schema::Schema& schema, std::vector<state::StateWrite>& writes) {
  writes.push_back({idempotency_state_key(commit.batch_id), state::position_value(position)});
  if (commit.meta == nullptr) return;
  writes.push_back({state::commit_key(commit.meta->id), state::position_value(position)});
  index_graph_events(*commit.meta, position, writes);
  for (std::uint32_t ordinal = 0; ordinal < commit.pins.size(); ++ordinal) {
    const table::Pin& pin = commit.pins[ordinal];
    writes.push_back({state::pin_key({pin.table, commit.meta->branch, position, ordinal}),
                      table::encode_pins({pin})});
  }
  table::append_effects(changes, encoded, schema, {commit.meta->branch, position}, writes);
}

void append_staged_row_effects(const table::ChangeSet& changes, const schema::Schema& schema,
                               table::RecordPlace place, std::vector<state::StateWrite>& writes) {
  for (const table::TableChanges& table : changes.tables) {
    const schema::RecordType* type = table::type_of(schema, table.table);
    BRAID_ASSERT(type != nullptr);
    if (!table::has_index_effects(*type)) continue;
    for (const table::RowChange& change : table.rows) {
      const bool is_live = change.kind != table::ChangeKind::remove;
      table::append_index_effects(change.row, is_live, *type, place, writes);
    }
  }
}

namespace {

Status advance_fold(Heads& heads, const std::shared_ptr<const table::Fold>& fold, Position position,
                    std::vector<state::StateWrite>& writes) {
  if (!manifest::branch_or_ancestor(heads.branches, fold->branch))
    return does_not_follow(position, "branch");
  const table::Layers::Table& table = heads.layers->of(fold->table, fold->branch);
  if (fold->up_to >= position || !table.is_readable(fold->up_to))
    return does_not_follow(position, "fold");
  for (const auto& later : table.folds) {
    if (later->up_to > fold->up_to && !table.expiry_of(later->up_to))
      writes.push_back({state::fold_key({fold->table, fold->branch, later->up_to}), {}});
  }
  writes.push_back(
      {state::fold_key({fold->table, fold->branch, fold->up_to}), table.stored(fold).encode()});
  heads.layers = heads.layers->with(fold);
  return Unit{};
}

Status advance_floor(Heads& heads, const table::Floor& floor, Position position,
                     std::vector<state::StateWrite>& writes) {
  const table::Layers::Table& table = heads.layers->of(floor.table, floor.branch);
  const bool has_start =
      floor.after == Position{} || (floor.after < floor.position && table.is_readable(floor.after));
  if (!has_start || !heads.layers->can_raise(floor)) return does_not_follow(position, "floor");
  for (const table::PinnedFragment& pinned : table.pinned) {
    if (pinned.position <= floor.after) continue;
    if (pinned.position > floor.position) break;
    writes.push_back(
        {state::pin_key({floor.table, floor.branch, pinned.position, pinned.ordinal}), {}});
  }
  for (const auto& fold : table.folds) {
    if (fold->up_to <= floor.after) continue;
    if (fold->up_to > floor.position) break;
    const std::string key = state::fold_key({floor.table, floor.branch, fold->up_to});
    if (fold->up_to < floor.position) {
      writes.push_back({key, {}});
    } else {
      writes.push_back({key, table::stored_fold(fold, true, floor.after)});
    }
  }
  heads.layers = heads.layers->above(floor);
  return Unit{};
}

}  // namespace

Status advance_layers(Heads& heads, const LayersChange& change, Position position,
                      std::vector<state::StateWrite>& writes) {
  for (const auto& fold : change.folds) BRAID_TRY(advance_fold(heads, fold, position, writes));
  for (const auto& floor : change.floors) BRAID_TRY(advance_floor(heads, floor, position, writes));
  return Unit{};
}

Heads heads_of(const manifest::Root& root) {
  return {root.counters, root.catalogs, root.branches, root.layers, root.intents};
}

namespace {

state::StateWrite branch_record(const manifest::Branch& branch,
                                const manifest::Counters& counters) {
  const bool is_main = branch.incarnation == kMainIncarnation;
  return {state::branch_key(branch.incarnation),
          manifest::encode(branch, is_main ? counters : manifest::Counters{})};
}

}  // namespace

void append_branch_effects(const Heads& heads, std::vector<state::StateWrite>& writes) {
  for (const manifest::Branch* const branch : heads.branches.list()) {
    writes.push_back(branch_record(*branch, heads.counters));
  }
}

void append_branch_effects(const manifest::BranchMap& branches, const manifest::Counters& counters,
                           std::span<const BranchIncarnation> moved,
                           std::vector<state::StateWrite>& writes) {
  const auto append = [&](BranchIncarnation incarnation) {
    const manifest::Branch* const branch = branches.find(incarnation);
    if (branch != nullptr) writes.push_back(branch_record(*branch, counters));
  };
  append(kMainIncarnation);  // it carries the counters
  for (const BranchIncarnation incarnation : moved) {
    if (incarnation != kMainIncarnation) append(incarnation);
  }
}

Status Replay::apply(const log::Record& record, std::vector<state::StateWrite>& writes) {
  const auto type = state::record_type_of(record.type);
  if (!type) return unknown_record_type(record);
  for (const log::Section& section : record.sections) {
    if (section.reduced || section.replaced) return reduced_record(record.position);
  }
  const bool may_be_first = type == RecordType::graph_created || type == RecordType::checkpoint;
  if (heads_.catalogs == nullptr && !may_be_first) return does_not_follow(record.position, "type");
  switch (*type) {
    case RecordType::graph_created: return apply_created(record);
    case RecordType::commit:
    case RecordType::staged_commit:
    case RecordType::receipt_only:
    case RecordType::transaction: return apply_commit(record, writes);
    case RecordType::branch_changed: {
      BRAID_ASSIGN(const BranchRequest request, decode_branch_changed(record, graph_));
      BRAID_TRY(advance_branches(heads_, request, record.position, writes));
      forget_unnamed();
      return Unit{};
    }
    case RecordType::fold:
    case RecordType::floor_raised: return apply_layers(record, writes);
    case RecordType::intent_armed:
    case RecordType::intent_confirmed:
    case RecordType::intent_moved: return apply_intent(record, graph_, heads_, writes);
    case RecordType::erasure: return check_erasure_applied(record, *heads_.layers);
    case RecordType::marks: {
      BRAID_TRY(expect_sections(record, {SectionTag::marks}));
      BRAID_ASSIGN(const std::vector<table::Mark> marks, marks_of(record));
      table::append_mark_effects(marks, {}, writes);
      return Unit{};
    }
    case RecordType::truncation: return expect_sections(record, {SectionTag::archive});
    case RecordType::checkpoint: BRAID_TRY(checkpoint_of(record)); return Unit{};
  }
  return unknown_record_type(record);
}

Status Replay::apply_created(const log::Record& record) {
  if (record.position != Position{1}) return does_not_follow(record.position, "type");
  BRAID_ASSIGN(GraphCreated created, decode_graph_created(record, graph_));
  heads_.catalogs = std::make_shared<const manifest::Catalogs>(std::move(created.catalog));
  heads_.counters.catalog = record.position;
  manifest::Branch main;
  main.incarnation = kMainIncarnation;
  main.role = role_of_creation(created.batch);
  main.name = manifest::kMainBranch;
  heads_.branches.put(std::move(main));
  return Unit{};
}

// C3: of the record and the heads only. C4: advance() and append_commit_effects() are what the
// committer calls.
Status Replay::apply_commit(const log::Record& record, std::vector<state::StateWrite>& writes) {
  BRAID_ASSIGN(const ReplayedCommit replayed, advance_over(heads_, record, graph_, writes));
  const CommitRecord& commit = replayed.commit;
  append_commit_effects(
      {commit.batch.batch_id, commit.meta ? &*commit.meta : nullptr, commit.pins}, record.position,
      replayed.changes, replayed.encoded,
      heads_.catalogs->schema_at(commit.meta ? commit.meta->catalog : manifest::kFirstCatalog),
      writes);
  if (commit.transaction) {
    const Status applied =
        append_domain_effects(domains_, *commit.transaction, commit.batch, record.position, writes);
    if (!applied) return applied.error().with("position", record.position.value);
  }
  retire_intent(heads_, commit.batch.batch_id, record.position, writes);
  return commit.pins.empty() ? Status(Unit{}) : apply_pins(commit, record.position, writes);
}

Status Replay::apply_pins(const CommitRecord& commit, Position position,
                          std::vector<state::StateWrite>& writes) {
  const BranchIncarnation branch = commit.meta->branch;
  heads_.layers = heads_.layers->with(position, branch, commit.pins);
  for (const table::Pin& pin : commit.pins) {
    BRAID_TRY(append_fragment_effects(pin, {branch, position}, writes));
  }
  return Unit{};
}

Status Replay::apply_layers(const log::Record& record, std::vector<state::StateWrite>& writes) {
  BRAID_ASSIGN(const LayersChange change, decode_layers_change(record));
  BRAID_TRY(advance_layers(heads_, change, record.position, writes));
  for (const auto& fold : change.folds) {
    const bool lacks_rows = std::any_of(unread_.begin(), unread_.end(), [&](const auto& entry) {
      return entry.second.branch == fold->branch && entry.second.table == fold->table;
    });
    if (!lacks_rows) continue;
    for (const table::PinnedFragment& fragment : fold->fragments) {
      if (fragment.position.value <= fold->branch.value) continue;  // all of it is the parent's
      BRAID_TRY(append_fragment_effects(*fragment.pin, {fold->branch, fragment.position}, writes));
    }
  }
  forget_unnamed();
  return Unit{};
}

// Whichever branch a fragment was missed for: others may have named it for longer.
void Replay::forget_unnamed() {
  if (unread_.empty()) return;
  const std::vector<table::PinnedFragment> fragments = heads_.layers->all();
  std::set<std::string_view> named;
  for (const table::PinnedFragment& fragment : fragments) named.insert(fragment.pin->object);
  std::erase_if(unread_, [&](const auto& entry) { return !named.contains(entry.first); });
}

Status Replay::finish() const {
  return unread_.empty() ? Status(Unit{}) : Status(unread_.begin()->second.error);
}

Status Replay::append_fragment_effects(const table::Pin& pin, table::RecordPlace place,
                                       std::vector<state::StateWrite>& writes) {
  const auto branch = manifest::branch_or_ancestor(heads_.branches, place.branch);
  if (!branch) return does_not_follow(place.position, "branch");
  const auto schema = heads_.catalogs->at(branch->catalog)->as_of(place.position).schema();
  const std::shared_ptr<const schema::RecordType> type(schema, table::type_of(*schema, pin.table));
  if (type == nullptr) return does_not_follow(place.position, "pin");
  if (!table::has_index_effects(*type)) return Unit{};
  const bool is_edge = schema->edge_type(pin.table) != nullptr;
  auto fragment = fragments_.uncached_fragment(pin, type, is_edge);
  if (!fragment) {
    // Perhaps nobody needs it any more: a later record says so, or it is missed.
    unread_.emplace(pin.object, Unread{place.branch, pin.table, fragment.error()});
    return Unit{};
  }
  constexpr std::uint64_t kBulkRowsMin = 1'024;
  constexpr std::uint64_t kBulkBytesMin = std::uint64_t{1} << 20U;
  const state::BulkWrite entries{
      place.position, std::make_shared<FragmentUniques>(*std::move(fragment), *type, place.branch)};
  if (bulk_ != nullptr && (pin.summary.rows >= kBulkRowsMin || pin.size_bytes >= kBulkBytesMin)) {
    bulk_->push_back(entries);
    return Unit{};
  }
  return entries.for_each_batch([&](std::vector<state::StateWrite> batch) -> Status {
    std::ranges::move(batch, std::back_inserter(writes));
    return Unit{};
  });
}

Result<Followed> follow(const log::CommitLog& log, const manifest::Root& root,
                        const table::FragmentSource& fragments, const DomainSet& domains) {
  const log::LogTail tail = log.tail();
  Followed followed;
  followed.root = std::make_shared<manifest::Root>(root);
  if (tail.last <= root.position) return followed;
  Replay replay(log.graph(), heads_of(root), fragments, domains);
  replay.collect_bulk_writes(followed.bulk);
  BRAID_TRY(log.read(root.position.next(), tail.last, [&](const log::Record& record) {
    ++followed.records;
    return replay.apply(record, followed.writes);
  }));
  BRAID_TRY(replay.finish());
  manifest::Root& next = *followed.root;
  next.position = tail.last;
  next.hash = tail.hash;
  next.counters = replay.heads().counters;
  next.catalogs = replay.heads().catalogs;
  next.branches = replay.heads().branches;
  next.layers = replay.heads().layers;
  next.intents = replay.heads().intents;
  next.overlay =
      root.overlay->with({root.position.next(), tail.last}, followed.writes, followed.bulk);
  return followed;
}

}  // namespace braid::commit
