// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/bulk_merge.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "base/env/cap.h"
#include "base/env/random.h"
#include "storage/table/edge_tables.h"
#include "txn/commit/committed_rows.h"
#include "txn/merge/bound_draft.h"
#include "txn/merge/row_merge.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// An allowance for cursors and their pages.
constexpr std::uint64_t kCursorBytes = std::uint64_t{1} << 20;
/// The pins must fit into the commit's record.
constexpr env::Cap kAdoptedPinBytesMax{std::size_t{256} << 10, 200, env::Beyond::kSpills};

// The tags of the sources of a table's ids. Each file of theirs has its own.
constexpr std::size_t kOurIdsTag = 0;
constexpr std::size_t kTheirIdsTag = 1;
constexpr std::size_t kFirstFileTag = 2;

std::uint64_t holder_bytes_max(const history::Store& store) {
  constexpr env::Cap kBytesMax{std::uint64_t{48} << 20U, 200, env::Beyond::kSpills};
  return std::min(kBytesMax(), write::working_bytes(store) / 8);
}

/// The result lists every conflict, which takes several times this memory after the commit.
Status hold_conflicts(Conflicts& conflicts, history::Charge& memory) {
  const std::uint64_t bytes = conflicts.take_new_bytes();
  BRAID_TRY(memory.grow(bytes));
  if (bytes == 0 || memory.bytes() <= env::memory_bytes() / 8) return Unit{};
  return Error(ErrorCode::resource_limit, "the conflicts of the merge do not fit in memory")
      .with("resource", "memory_bytes")
      .with("limit", env::memory_bytes() / 8)
      .with("remedy", "give the process more memory, or merge an earlier commit first");
}

bool has_one_base(const MergeInputs& inputs) {
  return inputs.bases.size() == 1 && inputs.of(kBase).commits().size() == 1;
}

}  // namespace

BulkMerge::BulkMerge(Token, history::Store store, const MergeInputs& inputs, MergedSchema merged,
                     const Conflicts& conflicts, ProgressFunction report)
    : store_(std::move(store)),
      memory_(store_),
      commits_{CommitInput(*inputs.of(kBase).commits().front()),
               CommitInput(*inputs.ours->commits().front()),
               CommitInput(*inputs.theirs->commits().front())},
      inputs_{has_one_base(inputs) ? BaseVersions{&commits_[kBase]} : inputs.bases,
              &commits_[kOurs], &commits_[kTheirs], inputs.facts},
      merged_(std::move(merged)),
      tables_(tables_of_result(merged_, inputs_)),
      changes_(store_, *view(kOurs).root),
      new_holders_(store_.env.random.u64(), holder_bytes_max(store_)),
      holder_memory_(store_),
      rows_(store_, {&view(kBase).image, &view(kOurs).image, &view(kTheirs).image},
            merged_.catalog->schema(), tables_, alignments_, new_holders_, conflicts),
      draft_(store_, rows_),
      progress_(std::move(report)) {
  draft_.limit_memory(env::memory_bytes() / 4);
}

Result<std::shared_ptr<BulkMerge>> BulkMerge::open(const history::Store& store,
                                                   const MergeInputs& inputs,
                                                   const MergedSchema& merged,
                                                   const Conflicts& conflicts,
                                                   ProgressFunction report) {
  if (store.rows != nullptr) return std::shared_ptr<BulkMerge>();
  auto bulk =
      std::make_shared<BulkMerge>(Token{}, store, inputs, merged, conflicts, std::move(report));
  BRAID_TRY(bulk->progress_.begin("comparing"));
  BRAID_TRY(bulk->memory_.grow(kCursorBytes));
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(bulk->written_[side], history::WrittenRows::between(
                                           bulk->store_, *bulk->view(kOurs).root, bulk->view(kBase),
                                           bulk->view(side), written_id_bytes_max(store)));
  }
  const Sides<std::optional<history::WrittenRows>> none;
  bulk->alignments_ = align_tables(bulk->inputs_, bulk->rows_.schema(), bulk->tables_,
                                   has_one_base(inputs) ? bulk->written_ : none);
  return bulk;
}

Status BulkMerge::add_their_sources(schema::TypeRef type, history::IdMerge& ids,
                                    std::vector<std::size_t>& groups) {
  const history::WrittenRows::Written* const written = their_writes().written(type->id);
  if (written == nullptr || !their_writes().hash_change())
    return writes_of(kTheirs).add_ids(rows_, type->id, kTheirIdsTag, ids);
  if (written->in_records != nullptr) ids.add(kTheirIdsTag, written->in_records);
  for (const history::WrittenRows::Files& commit : written->in_files) {
    const std::size_t group = groups.size();  // the files of one commit share no row
    for (const table::Pin& pin : commit.pins) {
      BRAID_TRY(store_.step_commit());
      BRAID_ASSIGN(auto fragment, commit::open_pinned(pin, commit.schema, store_.fragments));
      BRAID_TRY(ids.add(groups.size(), fragment));
      groups.push_back(group);
      const bool is_adoptable =
          commit.is_plain_change &&
          !table::drops_values(*table::type_of(*commit.schema, type->id), type.record);
      files_[type->id].push_back({&pin, &commit, std::move(fragment), is_adoptable});
    }
  }
  return Unit{};
}

Status BulkMerge::merge_shared_rows(const MergedTable& table, Conflicts& conflicts) {
  const schema::TypeRef type = table.type();
  if (!table.slot().types[kTheirs] || their_writes().extent(type->id).rows == 0) return Unit{};
  history::IdMerge ids;
  std::vector<std::size_t> groups{kOurIdsTag, kTheirIdsTag};
  BRAID_TRY(writes_of(kOurs).add_ids(rows_, type->id, kOurIdsTag, ids));
  BRAID_TRY(add_their_sources(type, ids, groups));
  RowVersions versions = rows_.versions(type->id);
  const NewTuple remember = [&](const table::SpillMap::Key& tuple,
                                const std::string& id) -> Status {
    alignments_.at(type->id).has_combined_tuples = true;
    BRAID_TRY(new_holders_.set_text(tuple, id));
    return write::grow_to(holder_memory_, new_holders_.memory_bytes());
  };
  std::vector<std::size_t> tags;
  for (;;) {
    BRAID_ASSIGN(const auto id, ids.next_shared(store_, groups, tags));
    if (!id) return Unit{};
    BRAID_TRY(progress_.step(compared_rows_));
    for (const std::size_t tag : tags) {
      if (tag >= kFirstFileTag) files_[type->id][tag - kFirstFileTag].is_adopted = false;
    }
    if (std::ranges::count(tags, kOurIdsTag) == 0) continue;
    BRAID_TRY(versions.seek(*id));
    if (!versions.is_written(kOurs) || !versions.is_written(kTheirs)) continue;
    BRAID_ASSIGN(const Sides<MaybeRow> sides, versions.rows());
    if (sides[kOurs] == sides[kBase]) continue;
    BRAID_ASSIGN(const MaybeRow row, merge_row(table, *id, sides, {}, conflicts));
    BRAID_TRY(hold_conflicts(conflicts, memory_));
    if (row) BRAID_TRY(check_combined_row(rows_, *type.record, sides, *row, draft_, remember));
  }
}

Result<history::IdMerge> BulkMerge::candidates(const MergedTable& table, bool with_all_ours) {
  const Sides<schema::TypeRef>& types = table.slot().types;
  BRAID_ASSIGN(history::IdMerge ids, changes_.candidates(inputs_, kTheirs, types[kTheirs]));
  for (const Side side : {kOurs, kTheirs}) {
    if (types[side] && (table.needs_rewrite() || (side == kOurs && with_all_ours)))
      BRAID_TRY(history::add_stored_ids(store_, rows_.image(side), types[side]->id, 0, ids));
  }
  return ids;
}

Status BulkMerge::check_changes(const MergedTable& table, ChangeCheck& check,
                                Conflicts& conflicts) {
  const TableAlignment& alignment = rows_.alignment(table.type()->id);
  BRAID_ASSIGN(history::IdMerge ids, candidates(table, alignment.rechecks_rows));
  for (;;) {
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) return Unit{};
    BRAID_TRY(progress_.step(compared_rows_));
    // merge_shared_rows() reports the conflicts of an aligned table.
    BRAID_ASSIGN(const MergedChange change,
                 alignment.is_aligned
                     ? rows_.change(table.type()->id, entry->first)
                     : merge_stored_row(table, rows_.image(kOurs), entry->first, conflicts));
    BRAID_TRY(hold_conflicts(conflicts, memory_));
    if (change.before && change.before->row == change.after && !alignment.rechecks_rows) continue;
    BRAID_TRY(check.check(table.type(), change.before ? &change.before->row : nullptr,
                          change.after ? &*change.after : nullptr));
    BRAID_TRY(write::grow_to(holder_memory_, new_holders_.memory_bytes()));
  }
}

Status BulkMerge::check_all_sources(const schema::EdgeType& type, ChangeCheck& check) {
  return rows_.image(kOurs).uncached().scan(rows_.schema().from_type(type).id,
                                            [&](const table::StoredRow& node) -> Status {
                                              BRAID_TRY(store_.step_row());
                                              return check.check_source(type, node.row.id);
                                            });
}

// If both sides observe the plan, a fault needs a change of each, so the smaller one is enough.
Status BulkMerge::check_bindings() {
  if (draft_.plan() == nullptr) return Unit{};
  Sides<std::uint64_t> written{};
  for (const Side side : {kOurs, kTheirs}) {
    for (const schema::NodeType& type : inputs_.of(side).schema().node_types())
      written[side] += written_[side]->extent(type.id).rows;
  }
  const Side smaller = written[kOurs] <= written[kTheirs] ? kOurs : kTheirs;
  const Sides<bool> is_unbound{false, lacks_bindings(inputs_.ours->schema(), draft_),
                               lacks_bindings(inputs_.theirs->schema(), draft_)};
  for (const Side side : {kOurs, kTheirs}) {
    if (!is_unbound[side] && (side != smaller || is_unbound[opposite(side)])) continue;
    for (const auto& [id, table] : tables_) {
      if (table.type().is_edge) continue;
      BRAID_ASSIGN(auto ids, changes_.candidates(inputs_, side, table.slot().types[side]));
      BRAID_TRY(enter_unbound_rows(draft_, table, side, is_unbound[side], std::move(ids)));
    }
  }
  return Unit{};
}

Result<bool> BulkMerge::breaks_bindings(const MergedRows& merged, const SideWrites& concurrent) {
  Draft suspects(store_, merged);
  if (suspects.plan() == nullptr) return false;
  const bool is_unbound = lacks_bindings(inputs_.ours->schema(), suspects);
  for (const auto& [id, table] : tables_) {
    if (table.type().is_edge) continue;
    history::IdMerge ids;
    BRAID_TRY(concurrent.add_ids(merged, id, 0, ids));
    BRAID_TRY(enter_unbound_rows(suspects, table, kOurs, is_unbound, std::move(ids)));
  }
  return !suspects.empty();
}

Status BulkMerge::choose_adopted_files() {
  std::vector<SourceFile*> adopted;
  for (auto& [table, files] : files_) {
    for (SourceFile& file : files) {
      for (const auto& [id, row] : draft_.rows(table)) {
        if (!file.is_adopted || !file.pin->may_have(id) || !row.is_changed()) continue;
        BRAID_ASSIGN(const auto place, file.fragment->find(id));
        file.is_adopted = !place;
      }
      if (file.is_adopted) adopted.push_back(&file);
    }
  }
  std::ranges::sort(adopted, std::greater<>(),
                    [](const SourceFile* file) { return file->pin->size_bytes; });
  std::size_t pin_bytes = 0;
  for (SourceFile* const file : adopted) {
    pin_bytes += table::encode_pins({*file->pin}).size();
    file->is_adopted = pin_bytes <= kAdoptedPinBytesMax();
  }
  return Unit{};
}

Result<std::optional<Deadlock>> BulkMerge::plan(
    Conflicts& conflicts, const std::function<Result<std::optional<Deadlock>>(Draft&)>& resolve) {
  ChangeCheck check(rows_, draft_, &new_holders_);
  for (const TypeSlot& slot : merged_.slots) {
    if (!slot.merged) continue;
    const TableId table = type_for(rows_.schema(), merged_.slots, slot)->id;
    if (rows_.is_aligned(table)) BRAID_TRY(merge_shared_rows(tables_.at(table), conflicts));
    if (check.concerns(table, their_writes().extent(table).removed))
      BRAID_TRY(check_changes(tables_.at(table), check, conflicts));
    if (rows_.alignment(table).rechecks_sources)
      BRAID_TRY(check_all_sources(*rows_.schema().edge_type(table), check));
  }
  BRAID_TRY(progress_.begin("checking constraints"));
  BRAID_TRY(cross_check(rows_, writes_of(kOurs), writes_of(kTheirs), draft_));
  BRAID_TRY(check_bindings());
  BRAID_ASSIGN(std::optional<Deadlock> deadlock, resolve(draft_));
  BRAID_TRY(choose_adopted_files());
  return deadlock;
}

Result<history::IdMerge> BulkMerge::ids_to_write(TableId table) {
  history::IdMerge ids;
  if (!rows_.is_aligned(table)) {
    BRAID_ASSIGN(ids, candidates(tables_.at(table), !rows_.alignment(table).new_indexes.empty()));
  }
  auto repaired = std::make_shared<history::ChargedIds>(store_);
  for (const auto& [id, row] : draft_.rows(table)) {
    if (row.is_changed()) BRAID_TRY(repaired->insert(id));
  }
  ids.add(0, std::move(repaired));
  if (!rows_.is_aligned(table)) return ids;
  if (files(table).empty()) {
    BRAID_TRY(writes_of(kTheirs).add_ids(rows_, table, 0, ids));
  } else if (const auto& in_records = their_writes().written(table)->in_records) {
    ids.add(0, in_records);
  }
  for (const SourceFile& file : files(table)) {
    if (!file.is_adopted) BRAID_TRY(ids.add(0, file.fragment));
  }
  return ids;
}

bool BulkMerge::only_deletes() const {
  return std::ranges::all_of(tables_, [this](const auto& entry) {
    const history::WrittenRows::Extent extent = their_writes().extent(entry.first);
    return extent.rows == extent.removed && rows_.is_aligned(entry.first);
  });
}

bool BulkMerge::reads_all_rows(const schema::RecordType& ours) const {
  return table::drops_values(ours, table::type_of(rows_.schema(), ours.id)) ||
         rows_.alignment(ours.id).rechecks_rows || tables_.at(ours.id).needs_rewrite();
}

std::vector<TableId> BulkMerge::tables_read() const {
  const schema::Schema& schema = rows_.schema();
  // A repair may have read any table.
  const bool has_repairs = !draft_.empty();
  const auto is_written = [&](TableId table) {
    return has_repairs || !rows_.is_aligned(table) || their_writes().extent(table).rows > 0;
  };
  std::set<TableId> read;
  for (const schema::TypeRef type : schema::types_of(inputs_.ours->schema())) {
    if (reads_all_rows(*type.record)) read.insert(type->id);
  }
  for (const schema::NodeType& nodes : schema.node_types()) {
    if (is_written(nodes.id)) read.insert(nodes.id);
  }
  for (const schema::EdgeType& edges : schema.edge_types()) {
    const TableId from = schema.from_type(edges).id;
    const TableId to = schema.to_type(edges).id;
    if (is_written(from) || is_written(to)) read.insert(edges.id);
    if (!is_written(edges.id)) continue;
    read.insert({from, to});
    for (const schema::EdgeType* const counted : table::tables_with_same_source(schema, edges))
      read.insert(counted->id);
  }
  return {read.begin(), read.end()};
}

Status BulkMerge::enter_suspects(const MergedRows& merged, Draft& draft) {
  for (const schema::TypeRef type : schema::types_of(rows_.schema())) {
    for (const std::string& node : draft_.rechecked_sources(type->id))
      BRAID_TRY(draft.recheck_source(type->id, node));
    for (const auto& [id, planned] : draft_.rows(type->id)) {
      BRAID_ASSIGN(Draft::Row* const row, draft.row(type->id, id));
      if (row->after) BRAID_TRY(check_combined_row(merged, *type.record, {}, *row->after, draft));
    }
  }
  return Unit{};
}

Result<bool> BulkMerge::needs_other_repairs(const history::CommitView& later, Draft& draft) {
  const CommitInput ours(later);
  const MergeInputs inputs{inputs_.bases, &ours, inputs_.theirs};
  const MergedTables tables = tables_of_result(merged_, inputs);
  Conflicts conflicts = rows_.new_conflicts();
  BRAID_ASSIGN(const auto deadlock, resolve_violations(draft, tables, conflicts));
  if (deadlock || !conflicts.are_all_resolved()) return true;
  for (const auto& entry : tables) {
    const Draft::Rows& planned = draft_.rows(entry.first);
    for (const auto& [id, row] : draft.rows(entry.first)) {
      const auto found = planned.find(id);
      if (found == planned.end() ? row.is_changed() : found->second.after != row.after) return true;
    }
  }
  return false;
}

Result<bool> BulkMerge::has_merged_row(const MergedTable& table, const MergedRows& merged,
                                       const SideWrites& concurrent) {
  const TableId id = table.type()->id;
  if (merged.is_aligned(id) && their_writes().extent(id).rows == 0 && draft_.rows(id).empty())
    return false;
  history::IdMerge ids;
  BRAID_TRY(concurrent.add_ids(merged, id, 0, ids));
  RowVersions versions = merged.versions(id);
  OrderedLookup planned(concurrent.earlier, *table.type().record);
  for (;;) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) return false;
    BRAID_TRY(versions.seek(entry->first));
    bool is_merged = versions.is_written(kTheirs);
    if (!merged.is_aligned(id)) {
      BRAID_ASSIGN(const MergedChange change, merged.change(id, entry->first));
      is_merged = change.is_merged;
    }
    if (!is_merged && !draft_.rows(id).contains(entry->first)) continue;
    BRAID_TRY(planned.seek(entry->first));
    if (planned.stamp() != versions.of(kOurs).stamp()) return true;
  }
}

Result<bool> BulkMerge::conflicts_with(const history::CommitView& earlier,
                                       const history::CommitView& later) {
  BRAID_TRY(store_.poll());
  if (earlier.branch.head == later.branch.head) return false;
  BRAID_ASSIGN(const history::WrittenRows written,
               history::WrittenRows::between(store_, *later.root, earlier, later,
                                             written_id_bytes_max(store_)));
  const MergedRows merged = rows_.with_ours(later.image);
  const SideWrites concurrent{kOurs, earlier.image, written};
  for (const schema::TypeRef type : schema::types_of(inputs_.ours->schema())) {
    if (written.extent(type->id).rows == 0) continue;
    if (reads_all_rows(*type.record)) return true;
    BRAID_ASSIGN(const bool is_shared, has_merged_row(tables_.at(type->id), merged, concurrent));
    if (is_shared) return true;
  }
  BRAID_ASSIGN(const bool is_unbound, breaks_bindings(merged, concurrent));
  if (is_unbound) return true;
  Draft violations(store_, merged);
  BRAID_TRY(check_later_writes(merged, concurrent, writes_of(kTheirs), violations));
  if (draft_.empty()) return !violations.empty();
  BRAID_TRY(enter_suspects(merged, violations));
  return needs_other_repairs(later, violations);
}

}  // namespace braid::merge
