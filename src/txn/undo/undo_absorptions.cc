// SPDX-License-Identifier: Apache-2.0
// The parts of CommitGraph, History and RowSteps that repeat the absorptions of mergeNodes. A
// survivor states what the rows that it has absorbed still state. So it has their creators and
// their finders, and the write that has only united them is no finder.
#include <algorithm>
#include <ranges>
#include <span>
#include <utility>

#include "storage/table/declared_keys.h"
#include "txn/commit/marks_record.h"
#include "txn/merge/draft.h"
#include "txn/undo/undo_history.h"

namespace braid::merge::undo {
namespace {

using AbsorbedRows = std::vector<AbsorbedRow>;

bool has_value_in(const MaybeRow& row, const Cell& cell) {
  return row && !row->values[cell.front().property].is_null();
}

/// The distinct items of some values, as the option `combine` collects them.
struct CombinedItems {
  Value::List items;
  std::set<std::string> keys;
  bool has_list = false;

  void add(const MaybeRow& row, const Cell& cell) {
    if (!has_value_in(row, cell)) return;
    const Value& value = row->values[cell.front().property];
    const auto* const list = value.as<Value::List>();
    has_list = has_list || list != nullptr;
    for (const Value& item : list != nullptr ? std::span(*list) : std::span(&value, 1)) {
      if (keys.insert(table::key_bytes({&item, 1})).second) items.push_back(item);
    }
  }
};

/// One cell of a survivor.
class AbsorbedCell {
 public:
  AbsorbedCell(const Cell& cell, const MaybeRow& before, const MaybeRow& after,
               const AbsorbedRows& absorbed)
      : cell_(cell), after_(after), absorbed_(absorbed) {
    is_changed_ = !keeps_cell(*after, before, cell);
    is_copied_ = is_changed_ && std::ranges::any_of(absorbed, [this](const AbsorbedRow& each) {
                   return has_result(each.recorded);
                 });
    is_combined_ = !is_copied_ && cell.size() == 1 && is_union(before);
  }

  /// Whether the write has changed it otherwise than by absorbing.
  bool is_own() const { return is_changed_ && !is_copied_ && !is_combined_; }

  /// Gives another version of the survivor what the absorbed rows still state.
  void repeat(MaybeRow& onto, bool has_rule) const {
    if (is_combined_) return combine(onto);
    const bool is_open = is_copied_ || !has_value_in(onto, cell_);
    const MaybeRow* source = nullptr;
    for (const AbsorbedRow& each : absorbed_) {
      if (has_result(each.computed) && (is_open || !has_rule)) {
        source = &each.computed;
        break;
      }
      if (is_open && has_value_in(after_, cell_) && has_value_in(each.computed, cell_) &&
          (source == nullptr || is_copied_))
        source = &each.computed;
    }
    if (source != nullptr) copy_cell(**source, *onto, cell_);
  }

 private:
  bool has_result(const MaybeRow& row) const {
    return has_value_in(row, cell_) && same_cell(*row, *after_, cell_);
  }

  bool is_union(const MaybeRow& before) const {
    const auto differs = [this](const AbsorbedRow& each) {
      return has_value_in(each.recorded, cell_) && !has_result(each.recorded);
    };
    if (!after_->values[cell_.front().property].is<Value::List>() ||
        std::ranges::none_of(absorbed_, differs))
      return false;
    CombinedItems result;
    CombinedItems parts;
    result.add(after_, cell_);
    parts.add(before, cell_);
    for (const AbsorbedRow& each : absorbed_) parts.add(each.recorded, cell_);
    return result.keys == parts.keys;
  }

  void combine(MaybeRow& onto) const {
    CombinedItems rest;
    rest.add(onto, cell_);
    for (const AbsorbedRow& each : absorbed_) rest.add(each.computed, cell_);
    if (rest.items.empty()) return;
    onto->values[cell_.front().property] =
        rest.has_list || rest.items.size() > 1 ? Value(std::move(rest.items)) : rest.items.front();
  }

  const Cell& cell_;
  const MaybeRow& after_;
  const AbsorbedRows& absorbed_;
  bool is_changed_ = false;
  bool is_copied_ = false;
  bool is_combined_ = false;
};

}  // namespace

Result<const std::vector<Absorption>*> CommitGraph::absorptions(const Commit& commit) const {
  static const std::vector<Absorption> kNone;
  if (commit.is_merge() || !commit.has_removals) return &kNone;
  if (const auto known = absorptions_.find(commit.position); known != absorptions_.end())
    return &known->second;
  IdsByTable written;
  for (const TableId table : commit.tables) {
    if (table == kDeclarations) continue;
    const auto [has_marks, is_new] = has_successors_.try_emplace(table);
    if (is_new) {
      BRAID_ASSIGN(has_marks->second,
                   index_.has_marks(table::MarkKind::kJoined, table, manifest::kMainIncarnation));
    }
    if (has_marks->second) written[table];
  }
  if (written.empty()) return &kNone;
  BRAID_TRY(store_.step_commit());
  BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, commit.position));
  BRAID_ASSIGN(const std::vector<table::Mark> marks, commit::marks_of(record));
  std::map<std::pair<TableId, std::uint64_t>, table::JoinEnd> successors;
  for (const table::Mark& mark : marks) {
    if (mark.kind != table::MarkKind::kJoined || mark.table == TableId{}) continue;
    table::JoinEnd end = table::JoinEnd::decode(mark.detail);
    if (end.is_absorbed) successors.emplace(std::pair(mark.table, mark.row), std::move(end));
  }
  std::vector<Absorption> found;
  if (!successors.empty()) BRAID_TRY(add_changed(commit, 0, written));
  for (auto& ids : written) {
    BRAID_TRY(visit_ids(store_, ids.second, [&](std::string id) -> Status {
      const auto successor = successors.find({ids.first, hash_of(id)});
      if (successor == successors.end() || successor->second.other_id == id) return Unit{};
      const table::JoinEnd& end = successor->second;
      found.push_back({{ids.first, end.other_id}, {ids.first, std::move(id)}, !end.is_named});
      return memory_.grow(2 * (sizeof(Absorption) + (2 * end.other_id.size())));
    }));
  }
  BRAID_TRY(memory_.grow(4 * sizeof(decltype(found))));
  return &(absorptions_[commit.position] = std::move(found));
}

Status History::find_absorptions() {
  if (std::exchange(knows_absorptions_, true)) return Unit{};
  for (const auto& [position, step] : scope_.window()) {
    if (!step.is_recomputed || (step.is_skipped(kBefore) && step.is_skipped(kAfter))) continue;
    BRAID_ASSIGN(const auto* const found, versions_.graph().absorptions(*step.commit));
    for (const Absorption& each : *found) {
      const RowKey survivor = versions_.last_key(each.survivor);
      const RowKey absorbed = versions_.last_key(each.absorbed);
      if (survivor == absorbed || !versions_.type(survivor.table)) continue;
      Absorptions& own = absorptions_[position];
      own.survivors.emplace(absorbed, survivor);
      own.absorbed.emplace(survivor, absorbed);
      if (each.is_move) own.moved.insert(survivor);
      BRAID_TRY(memory_.grow(8 * sizeof(RowKey)));
    }
  }
  return Unit{};
}

// A survivor may be joined or absorbed in turn.
Status History::affect_survivors() {
  for (bool has_more = !absorptions_.empty(); std::exchange(has_more, false);) {
    const auto pass_on = [&](const std::map<RowKey, RowKey>& successors) -> Status {
      for (const auto& [earlier, later] : successors) {
        const auto own = tracks_.find(earlier);
        if (own == tracks_.end() || !own->second.is_affected) continue;
        BRAID_ASSIGN(Track* const next, track(later));
        has_more = !std::exchange(next->is_affected, true) || has_more;
      }
      return Unit{};
    };
    for (const auto& entry : absorptions_) BRAID_TRY(pass_on(entry.second.survivors));
    for (const auto& entry : joins_) BRAID_TRY(pass_on(entry.second.later));
  }
  return Unit{};
}

Status History::track_absorbed_rows() {
  for (const auto& entry : std::views::reverse(absorptions_)) {
    for (const auto& [absorbed, survivor] : entry.second.survivors) {
      if (tracks_.contains(survivor)) BRAID_TRY(track(absorbed));
    }
  }
  return Unit{};
}

bool History::has_absorbed(Position commit, const RowKey& survivor) const {
  const auto found = absorptions_.find(commit);
  return found != absorptions_.end() && found->second.absorbed.contains(survivor);
}

// The oldest commits come first, so that a long chain of survivors needs no deep recursion.
Status History::compute_absorbed_rows(Stage stage, Position up_to) {
  for (auto at = absorptions_.upper_bound(absorbed_up_to_[stage]);
       at != absorptions_.end() && at->first <= up_to; ++at) {
    const Step& step = *scope_.find(at->first);
    for (const auto& [absorbed, survivor] : at->second.survivors) {
      const auto own = tracks_.find(absorbed);
      if (step.is_skipped(stage) || !tracks_.contains(survivor) || own == tracks_.end() ||
          own->second.steps.empty() || own->second.steps.front() >= at->first)
        continue;
      BRAID_ASSIGN(Sides<MaybeRow> rows, recompute_before(absorbed, stage, *step.commit));
      BRAID_TRY(memory_.grow((2 * sizeof(rows)) + (rows[kOurs] ? 2 * memory_of(*rows[kOurs]) : 0)));
      at->second.computed[stage].emplace(absorbed, std::move(rows));
    }
    absorbed_up_to_[stage] = at->first;
  }
  return Unit{};
}

Result<MaybeRow> History::repeat_absorptions(const Commit& commit, const RowKey& key, Stage stage,
                                             RowSteps& steps, Sides<MaybeRow> rows,
                                             const table::RowUse& use) {
  auto& [before, onto, after] = rows;
  const Absorptions& all = absorptions_.at(commit.position);
  const schema::TypeRef type = versions_.type(key.table);
  // An edge moves with the node at which it is, and so not at all if it is missing.
  for (MaybeRow* const edge : {&before, &onto}) {
    if (!type.is_edge || !*edge || !after) continue;
    for (const auto& [end, id] : {std::pair(state::Direction::kOut, &(*edge)->src),
                                  std::pair(state::Direction::kIn, &(*edge)->dst)}) {
      const TableId nodes = end_table(versions_.head().image.schema(), type, end);
      const auto survivor = all.survivors.find(RowKey{nodes, *id});
      if (survivor != all.survivors.end()) *id = survivor->second.id;
    }
  }
  // The write states a new survivor itself, with values that are not known apart.
  if (!after || !all.absorbed.contains(key) || (!before && !all.moved.contains(key)))
    return steps.apply(std::move(before), std::move(after), std::move(onto), use);
  BRAID_TRY(compute_absorbed_rows(stage, commit.position));
  AbsorbedRows absorbed;
  history::Charge memory(versions_.graph().store());
  for (auto [at, end] = all.absorbed.equal_range(key); at != end; ++at) {
    AbsorbedRow& row = absorbed.emplace_back();
    BRAID_ASSIGN(row.recorded, versions_.row(commit.parent, at->second));
    BRAID_TRY(memory.grow(sizeof(row) + (row.recorded ? 2 * memory_of(*row.recorded) : 0)));
    const auto computed = all.computed[stage].find(at->second);
    if (computed == all.computed[stage].end()) {
      row.computed = row.recorded;
      continue;
    }
    const Sides<MaybeRow>& both = computed->second;
    row.computed = both[both[kOurs] == both[kTheirs] || steps.later_work_wins() ? kOurs : kTheirs];
  }
  return steps.absorb(std::move(before), std::move(after), std::move(onto), std::move(absorbed),
                      use);
}

MaybeRow RowSteps::absorb(MaybeRow before, MaybeRow after, MaybeRow onto,
                          std::vector<AbsorbedRow> absorbed, const table::RowUse& use) {
  const auto is_recorded = [](const AbsorbedRow& each) { return each.recorded == each.computed; };
  const auto exists = [](const AbsorbedRow& each) { return each.computed.has_value(); };
  if (!after || (onto == before && std::ranges::all_of(absorbed, is_recorded))) return after;
  const bool is_stated = std::ranges::any_of(absorbed, exists);
  if (!before && !is_stated) return onto;
  if (!before) before = without_values(type_, *after);
  if (!onto && is_stated) onto = without_values(type_, *after);
  MaybeRow own = after;
  std::vector<MaybeRow*> versions{&before, &after, &onto, &own};
  for (AbsorbedRow& each : absorbed)
    versions.insert(versions.end(), {&each.recorded, &each.computed});
  const RowCells row(type_, versions);
  for (const Cell& cell : row.cells()) {
    if (cell.front().is_endpoint()) continue;
    const AbsorbedCell taken(cell, before, after, absorbed);
    if (taken.is_own()) continue;
    copy_cell(*before, *own, cell);
    if (!onto) continue;
    // The id of a keyed row follows from its key.
    if (!type_->is_schemaless && type_->is_key_member(cell.front().property)) {
      copy_cell(*after, *onto, cell);
    } else {
      taken.repeat(onto, row.rule(cell, type_.record).has_value());
    }
  }
  for (MaybeRow* const version : {&before, &onto, &own}) row.restore(*version);
  return apply(std::move(before), std::move(own), std::move(onto), use);
}

}  // namespace braid::merge::undo
