// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_history.h"

#include <algorithm>
#include <utility>

#include "txn/merge/draft.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/side_footprints.h"

namespace braid::merge::undo {

/// One row. It reads each recorded version once.
class History::RowHistory {
 public:
  RowHistory(History& history, const RowKey& key)
      : history_(history), key_(key), memory_(history.versions_.graph().store()) {}

  Result<MaybeRow> run(const Track& track, Stage stage, RowSteps& steps, bool may_release,
                       const Commits& commits) {
    computed_.clear();
    steps_ = &steps;
    stage_ = stage;
    select_findings(track);
    for (const Position position : track.steps) {
      if (commits.empty() || position > commits.front()) break;
      const Step& step = *history_.scope_.find(position);
      if (step.is_skipped(stage) && findings_.empty()) continue;
      BRAID_ASSIGN(MaybeRow row,
                   result_of(step, may_release && track.released[stage].contains(position)));
      BRAID_TRY(hold(row));
      computed_[{step.commit->branch, position}] = std::move(row);
    }
    if (commits.size() != 1) return merged(commits, &RowHistory::computed);
    const Position head = history_.scope_.head();
    if (commits.front() != head) return computed(commits.front());
    BRAID_ASSIGN(MaybeRow row, inherited(head, history_.scope_.branch()));
    return with_findings(std::move(row), {history_.scope_.branch(), head, table::kNoLimit}, head);
  }

  /// The row that a commit would have seen.
  Result<MaybeRow> run_before(const Track& track, Stage stage, RowSteps& steps,
                              const Commit& commit) {
    BRAID_TRY(run(track, stage, steps, true, {commit.parent}));
    return seen_by(commit);
  }

  Result<MaybeRow> recorded_in(const Commits& commits) {
    return merged(commits, &RowHistory::recorded);
  }

  Result<Sides<MaybeRow>> recorded_inputs(const Step& merge) {
    Sides<MaybeRow> inputs;
    BRAID_ASSIGN(inputs[kBase], recorded_in(merge.bases));
    BRAID_ASSIGN(inputs[kOurs], recorded(merge.commit->parent));
    BRAID_ASSIGN(inputs[kTheirs], recorded(merge.commit->source));
    return inputs;
  }

  Result<RecordedMerge> recorded_merge(const Step& merge) {
    RecordedMerge found;
    BRAID_ASSIGN(found.inputs, recorded_inputs(merge));
    RowSteps steps(history_.versions_, key_.table, kOurs);
    BRAID_TRY(history_.follow_joins(merge, key_, std::nullopt, steps, found.inputs));
    BRAID_ASSIGN(found.result, recorded(merge.commit->position));
    return found;
  }

 private:
  using Reader = Result<MaybeRow> (RowHistory::*)(Position);

  Status hold(const MaybeRow& row) {
    return memory_.grow(2 * sizeof(MaybeRow) + (row ? memory_of(*row) : 0));
  }

  Result<MaybeRow> recorded(Position commit) {
    if (const auto known = recorded_.find(commit); known != recorded_.end()) return known->second;
    BRAID_ASSIGN(MaybeRow row, history_.versions_.row(commit, key_));
    BRAID_TRY(hold(row));
    return recorded_[commit] = std::move(row);
  }

  /// An idle write that repeats an omitted commit of its branch, actor and purpose is omitted with
  /// it. A write does not find a value by copying it from a row that it absorbs.
  void select_findings(const Track& track) {
    const Scope& scope = history_.scope_;
    std::map<std::pair<BranchIncarnation, std::uint32_t>, Position> retracted;
    findings_.clear();
    for (std::size_t i = 0; !track.findings.empty() && i < track.steps.size(); ++i) {
      const Step& step = *scope.find(track.steps[i]);
      if (step.is_omitted[stage_] && !step.commit->is_merge())
        retracted.try_emplace({step.commit->branch, step.commit->finder}, track.steps[i]);
    }
    for (const Found& found : track.findings) {
      const auto same = retracted.find({found.origin.branch, found.finding.finder});
      const bool is_repetition = scope.find(found.origin.position) == nullptr &&
                                 same != retracted.end() && same->second < found.origin.position;
      const bool is_copy = !found.finding.use.has(table::RowUse::kFound) &&
                           history_.has_absorbed(found.origin.position, key_);
      if (!is_repetition && !is_copy && !scope.omits(stage_, found.origin))
        findings_.emplace(found.at, &found);
    }
  }

  /// Applies the findings in a span, which have seen the row as `version` has it.
  Result<MaybeRow> with_findings(MaybeRow row, const history::CommitSpan& span, Position version,
                                 bool is_idle_only = false) {
    std::set<std::pair<table::RowUse, bool>> applied;
    for (auto at = findings_.upper_bound({span.branch, span.after});
         at != findings_.end() && at->first <= table::CommitPlace{span.branch, span.up_to}; ++at) {
      const Found& found = *at->second;
      if ((is_idle_only && history_.scope_.find(found.at.position) != nullptr) ||
          !applied.emplace(found.finding.use, found.is_certain).second)
        continue;
      BRAID_ASSIGN(MaybeRow seen, recorded(version));
      BRAID_ASSIGN(const table::RowUse use, still_found(found, seen));
      row = steps_->find(std::move(seen), std::move(row), use, found.is_certain);
    }
    return row;
  }

  /// What a write has found, as far as `row` has it too.
  Result<table::RowUse> still_found(const Found& found, const MaybeRow& row) {
    table::RowUse use = found.finding.use;
    if (found.seen == Position{} || !row) return use;
    BRAID_ASSIGN(const MaybeRow seen, recorded(found.seen));
    if (!seen) return table::RowUse();
    const table::RowNaming names(history_.versions_.type(key_.table));
    std::erase_if(use.cells, [&](const table::RowUse::Cell& cell) {
      return !names.has_same(*seen, *row, cell.name);
    });
    return use;
  }

  /// The result of the newest step among the commit and its first-parent ancestors, with the
  /// findings since.
  Result<MaybeRow> computed(Position commit) {
    const Step* const step = history_.scope_.find(commit);
    if (step == nullptr || !step->is_recomputed) return recorded(commit);
    const BranchIncarnation branch = step->commit->branch;
    const auto next = computed_.upper_bound({branch, commit});
    if (next != computed_.begin() && std::prev(next)->first.branch == branch) {
      return with_findings(std::prev(next)->second,
                           {branch, std::prev(next)->first.position, commit}, commit);
    }
    BRAID_ASSIGN(MaybeRow row, inherited(step->fork, branch));
    return with_findings(std::move(row), {branch, step->fork, commit}, commit);
  }

  /// The same for a child on `branch`, which has the idle writes that preceded its fork.
  Result<MaybeRow> inherited(Position parent, BranchIncarnation branch) {
    BRAID_ASSIGN(MaybeRow row, computed(parent));
    const Step* const step = history_.scope_.find(parent);
    if (step == nullptr || step->commit->branch == branch) return row;
    return with_findings(std::move(row), {step->commit->branch, parent, Position{branch.value}},
                         parent, true);
  }

  Result<MaybeRow> seen_by(const Commit& commit) {
    const Position previous{commit.position.value - 1};
    BRAID_ASSIGN(MaybeRow row, inherited(commit.parent, commit.branch));
    return with_findings(std::move(row), {commit.branch, commit.parent, previous}, commit.parent);
  }

  Result<MaybeRow> result_of(const Step& step, bool is_released) {
    const Commit& commit = *step.commit;
    const Position previous{commit.position.value - 1};
    BRAID_ASSIGN(MaybeRow row, seen_by(commit));
    if (commit.is_merge()) {
      if (!step.is_skipped(stage_)) {
        BRAID_ASSIGN(row, repeat(step, std::move(row), is_released));
      }
      return with_findings(std::move(row), {commit.branch, previous, commit.position},
                           commit.position);
    }
    const bool is_missing = !row;
    BRAID_ASSIGN(row, with_findings(std::move(row), {commit.branch, previous, commit.position},
                                    commit.parent));
    if (step.is_skipped(stage_)) return row;
    BRAID_ASSIGN(MaybeRow before, recorded(commit.parent));
    BRAID_ASSIGN(MaybeRow after, recorded(commit.position));
    const table::RowUse use =
        commit.use_of(key_.table, history_.versions_.graph().hash_of(key_.id));
    if (key_.table != kDeclarations && history_.absorptions_.contains(commit.position)) {
      return history_.repeat_absorptions(commit, key_, stage_, *steps_,
                                         {std::move(before), std::move(row), std::move(after)},
                                         use);
    }
    const std::size_t wins = steps_->wins();
    row = steps_->apply(std::move(before), std::move(after), std::move(row), use);
    // A load that loses its values does not create its row without them.
    if (is_missing && use.has(table::RowUse::kLoaded) && steps_->wins() > wins) row.reset();
    return row;
  }

  Result<MaybeRow> repeat(const Step& merge, MaybeRow ours, bool is_released) {
    Sides<MaybeRow> inputs;
    inputs[kOurs] = std::move(ours);
    BRAID_ASSIGN(inputs[kBase], merged(merge.bases, &RowHistory::computed));
    BRAID_ASSIGN(inputs[kTheirs], computed(merge.commit->source));
    BRAID_TRY(history_.follow_joins(merge, key_, stage_, *steps_, inputs));
    if (merge.commit->is_clean && inputs[kTheirs] == inputs[kBase]) return std::move(inputs[kOurs]);
    if (merge.commit->is_clean && inputs[kOurs] == inputs[kBase]) return std::move(inputs[kTheirs]);
    BRAID_ASSIGN(RecordedMerge then, recorded_merge(merge));
    BRAID_ASSIGN(const RowFacts facts, inputs == then.inputs || !inputs[kBase]
                                           ? Result<RowFacts>(RowFacts())
                                           : history_.facts_in(merge, key_, stage_));
    return steps_->repeat(std::move(inputs), std::move(then),
                          {&facts, history_.type_at(*merge.commit, key_.table)}, is_released);
  }

  /// The row in the merge of several bases, whose own bases may be several again.
  Result<MaybeRow> merged(const Commits& bases, Reader read) {
    const schema::TypeRef type = history_.versions_.type(key_.table);
    const bool has_sum = type && has_additive_rule(*type.record);
    std::map<Commits, MaybeRow> known{{Commits(), MaybeRow()}};
    std::vector<Commits> open{bases};
    const auto needs = [&](const Commits& part) {
      if (!known.contains(part)) open.push_back(part);
      return !known.contains(part);
    };
    while (!known.contains(bases)) {
      BRAID_TRY(history_.versions_.graph().store().step_row());
      const Commits all = open.back();
      if (all.size() == 1) {
        BRAID_ASSIGN(known[all], (this->*read)(all.front()));
      } else {
        const Commits first(all.begin(), all.end() - 1);
        const Commits last{all.back()};
        if (needs(first) || needs(last)) continue;
        if (known[first] == known[last] && !(has_sum && known[last])) {
          known[all] = known[last];
        } else {
          BRAID_ASSIGN(const Commits* const below, history_.bases_among(all));
          if (needs(*below)) continue;
          bool is_disputed = false;
          known[all] =
              RowSteps(history_.versions_, key_.table, kOurs)
                  .merge({known[*below], known[first], known[last]}, type.record, is_disputed);
        }
      }
      open.pop_back();
    }
    return std::move(known[bases]);
  }

  History& history_;
  const RowKey& key_;
  // These three are those of the present run.
  RowSteps* steps_ = nullptr;
  Stage stage_ = kAfter;
  std::multimap<table::CommitPlace, const Found*> findings_;
  std::map<Position, MaybeRow> recorded_;
  std::map<table::CommitPlace, MaybeRow> computed_;
  history::Charge memory_;
};

Result<const Commits*> History::bases_among(const Commits& commits) {
  if (const auto known = bases_.find(commits); known != bases_.end()) return &known->second;
  BRAID_ASSIGN(Divergence sides,
               versions_.graph().diverge({commits.begin(), commits.end() - 1}, commits.back()));
  return &(bases_[commits] = std::move(sides.bases));
}

const schema::RecordType* History::type_at(const Commit& commit, TableId table) const {
  return Versions::type_in(versions_.graph().root().catalogs->schema_at(commit.catalog), table)
      .record;
}

Result<Sides<MaybeRow>> History::recompute(const RowKey& key, Stage stage, const Commits& commits) {
  Track& track = tracks_.at(key);
  RowHistory row(*this, key);
  Sides<MaybeRow> results;
  RowSteps later(versions_, key.table, kOurs, has_whole_rows_);
  const bool is_contested = stage == kAfter && track.is_release_contested;
  BRAID_ASSIGN(results[kOurs], row.run(track, stage, later, !is_contested, commits));
  results[kTheirs] = results[kOurs];
  track.doubts[stage] = later.doubts();
  if (!later.is_contested() && !is_contested) return results;
  RowSteps undone(versions_, key.table, kTheirs, has_whole_rows_);
  BRAID_ASSIGN(results[kTheirs], row.run(track, stage, undone, true, commits));
  return results;
}

Result<Sides<MaybeRow>> History::recompute_before(const RowKey& key, Stage stage,
                                                  const Commit& commit) {
  RowHistory row(*this, key);
  Sides<MaybeRow> results;
  RowSteps later(versions_, key.table, kOurs, has_whole_rows_);
  BRAID_ASSIGN(results[kOurs], row.run_before(tracks_.at(key), stage, later, commit));
  results[kTheirs] = results[kOurs];
  if (!later.is_contested()) return results;
  RowSteps undone(versions_, key.table, kTheirs, has_whole_rows_);
  BRAID_ASSIGN(results[kTheirs], row.run_before(tracks_.at(key), stage, undone, commit));
  return results;
}

Result<Sides<MaybeRow>> History::versions_at(const Step& merge, const RowKey& key,
                                             std::optional<Stage> stage, RowSteps& steps) {
  RowHistory row(*this, key);
  const auto track = tracks_.find(key);
  if (!stage || track == tracks_.end()) return row.recorded_inputs(merge);
  const Sides<Commits> commits{merge.bases, Commits{merge.commit->parent},
                               Commits{merge.commit->source}};
  Sides<MaybeRow> rows;
  for (const Side side : {kBase, kOurs, kTheirs}) {
    BRAID_ASSIGN(rows[side], row.run(track->second, *stage, steps, true, commits[side]));
  }
  return rows;
}

Result<RowFacts> History::facts_in(const Step& merge, const RowKey& key, Stage stage) {
  RowFacts facts;
  const schema::RecordType* const type = type_at(*merge.commit, key.table);
  if (type == nullptr || !type->has_greatest_rule) return facts;
  CellNames times;
  for (const auto& rule : type->named) {
    if (rule->is_greatest_rule()) times.insert(table::property_cell(rule->properties.front()));
  }
  CommitGraph& graph = versions_.graph();
  const auto [own, is_new] = own_commits_.try_emplace(merge.commit->position);
  if (is_new) {
    BRAID_ASSIGN(Divergence sides, graph.diverge({merge.commit->parent}, merge.commit->source, {}));
    own->second = std::move(sides.own);
    BRAID_TRY(memory_.grow(own->second.size() * sizeof(Position)));
  }
  const std::uint64_t row = graph.hash_of(key.id);
  for (const Side side : {kOurs, kTheirs}) {
    std::set<std::string> items;
    for (const Position position : side == kOurs ? own->second : merge.brought) {
      BRAID_ASSIGN(const Commit* const commit, graph.at(position));
      if (!scope_.omits(stage, {commit->branch, position}))
        items.insert(confirmed_by(commit->use_of(key.table, row), times));
    }
    for (const std::string& each : items) facts.confirmed[side] += each;
  }
  return facts;
}

Result<MaybeRow> History::recorded(const RowKey& key, const Commits& commits) {
  return RowHistory(*this, key).recorded_in(commits);
}

Result<RecordedMerge> History::recorded_merge(const RowKey& key, const Step& merge) {
  return RowHistory(*this, key).recorded_merge(merge);
}

Result<Track*> History::track(const RowKey& key) {
  const auto [found, is_new] = tracks_.try_emplace(key);
  if (!is_new) return &found->second;
  for (std::string& id : versions_.ids_of(key)) {
    BRAID_TRY(memory_.grow(sizeof(*found) + 4 * sizeof(RowKey) + 2 * id.size()));
    by_stored_id_[{key.table, std::move(id)}] = &found->second;
  }
  tables_.insert(key.table);
  return &found->second;
}

Status History::add_affected(const RowKey& key, Position writer) {
  BRAID_ASSIGN(Track* const row, track(key));
  row->is_affected = true;
  row->toggled.push_back(writer);
  return memory_.grow(sizeof(writer));
}

Status History::find_affected() {
  /// Consecutive toggled commits of one branch. Their ends can stand for expired ones in between.
  struct Run {
    Position from;
    bool is_expired = false;
  };
  std::map<Position, Run> runs;  // by their last commits
  CommitGraph& graph = versions_.graph();
  for (const auto& [position, step] : scope_.window()) {
    if (step.commit->is_merge() || step.is_skipped(kBefore) || step.is_skipped(kAfter)) continue;
    for (const commit::JoinedRow& row : step.commit->joined) versions_.add_join(row);
  }
  for (const auto& entry : scope_.window()) {
    if (!entry.second.is_toggled()) continue;
    const Commit& commit = *entry.second.commit;
    IdsByTable written;
    for (const TableId table : commit.tables) {
      BRAID_TRY(versions_.check_ids(commit.catalog, table));
      if (table == kDeclarations || versions_.type(table)) written[table];
    }
    BRAID_ASSIGN(const bool is_known, graph.add_written(commit, 0, written));
    for (auto& ids : written) {
      BRAID_TRY(visit_ids(graph.store(), ids.second, [&](std::string id) {
        return add_affected(versions_.last_key({ids.first, std::move(id)}), commit.position);
      }));
    }
    Run run{commit.parent};
    const auto earlier = runs.find(commit.parent);
    if (earlier != runs.end() && scope_.find(commit.parent)->commit->branch == commit.branch)
      run = runs.extract(earlier).mapped();
    runs[commit.position] = {run.from, run.is_expired || !is_known};
  }
  for (const auto& run : runs) {
    if (!run.second.is_expired) continue;
    BRAID_TRY(versions_.visit_changed(run.second.from, run.first, [&](const RowKey& key) {
      return add_affected(key, run.first);
    }));
  }
  if (scope_.toggles_findings()) BRAID_TRY(find_retracted());
  BRAID_TRY(find_absorptions());
  BRAID_TRY(affect_survivors());
  BRAID_TRY(find_joins());
  return affect_survivors();
}

Status History::find_retracted() {
  CommitGraph& graph = versions_.graph();
  const auto is_toggled = [this](const Found& found) {
    return scope_.omits(kBefore, found.origin) != scope_.omits(kAfter, found.origin);
  };
  const auto add_if_found = [&](const RowKey& key) -> Status {
    BRAID_ASSIGN(const std::vector<Found> findings, scope_.findings(key));
    if (std::ranges::none_of(findings, is_toggled)) return Unit{};
    BRAID_ASSIGN(Track* const row, track(key));
    row->is_affected = true;
    return Unit{};
  };
  for (const auto& [position, step] : scope_.window()) {
    if (step.commit->is_merge() || !step.is_omitted[kBefore] || step.is_toggled()) continue;
    IdsByTable written;
    for (const TableId table : step.commit->tables) {
      BRAID_ASSIGN(const bool may_have, scope_.may_have_findings(table));
      if (may_have && versions_.type(table)) written[table];
    }
    BRAID_ASSIGN(const bool is_known, graph.add_written(*step.commit, 0, written));
    if (!is_known) BRAID_TRY(versions_.visit_changed(step.commit->parent, position, add_if_found));
    for (auto& ids : written) {
      BRAID_TRY(visit_ids(graph.store(), ids.second, [&](std::string id) {
        return add_if_found(versions_.last_key({ids.first, std::move(id)}));
      }));
    }
  }
  return Unit{};
}

Result<std::vector<Track*>> History::find_written(const Commit& commit) {
  for (const TableId table : tables_) BRAID_TRY(versions_.check_ids(commit.catalog, table));
  std::vector<Track*> found;
  BRAID_ASSIGN(const auto* const absorptions, versions_.graph().absorptions(commit));
  if (commit.rows && commit.catalog != commit.position && absorptions->empty()) {
    for (const RowKey::Listed& row : commit.rows->ids) {
      const auto tracked = by_stored_id_.find(row);
      if (tracked != by_stored_id_.end()) found.push_back(tracked->second);
    }
    return found;
  }
  IdsByTable written;
  for (const TableId table : tables_) {
    if (std::ranges::count(commit.tables, table) > 0) written[table];
  }
  BRAID_ASSIGN(const bool is_known, versions_.graph().add_written(commit, 0, written));
  for (auto& [table, ids] : written) {
    auto at = by_stored_id_.lower_bound(RowKey{table, {}});
    while (at != by_stored_id_.end() && at->first.table == table) {
      BRAID_TRY(versions_.graph().store().step_row());
      if (is_known || table == kDeclarations) {
        BRAID_TRY(ids.skip_to(at->first.id));
        BRAID_ASSIGN(const auto next, ids.next());
        if (!next) break;
        const RowKey key{table, next->first};
        at = by_stored_id_.lower_bound(key);
        if (at == by_stored_id_.end() || at->first != key) continue;
      }
      found.push_back(at++->second);
    }
  }
  return found;
}

Status History::find_steps() {
  BRAID_TRY(find_absorptions());
  BRAID_TRY(track_joined_rows());
  for (const auto& [key, row] : by_stored_id_) {
    BRAID_ASSIGN(std::vector<Found> found, scope_.findings(key));
    BRAID_TRY(memory_.grow(found.size() * 2 * sizeof(Found)));
    std::ranges::move(found, std::back_inserter(row->findings));
  }
  // Several merges can bring one commit. Its rows are kept unless its outline lists them.
  std::map<Position, std::vector<Track*>> written;
  const auto add_step = [&](const Commit& writer, Position step) -> Result<std::vector<Track*>> {
    const auto known = written.find(writer.position);
    BRAID_ASSIGN(std::vector<Track*> rows, known != written.end()
                                               ? Result<std::vector<Track*>>(known->second)
                                               : find_written(writer));
    if (!writer.rows && written.emplace(writer.position, rows).second)
      BRAID_TRY(memory_.grow((4 * sizeof(std::vector<Track*>)) + (rows.size() * sizeof(void*))));
    for (Track* const row : rows) {
      if (!row->steps.empty() && row->steps.back() == step) continue;
      row->steps.push_back(step);
      BRAID_TRY(memory_.grow(2 * sizeof(step)));
    }
    return rows;
  };
  for (const auto& [position, step] : scope_.window()) {
    if (!step.is_recomputed) continue;
    BRAID_ASSIGN(const std::vector<Track*> own, add_step(*step.commit, position));
    for (const Position brought : step.brought) {
      BRAID_ASSIGN(const Commit* const commit, versions_.graph().at(brought));
      BRAID_TRY(add_step(*commit, position));
    }
    if (const auto joins = joins_.find(position); joins != joins_.end()) {
      for (const auto& [earlier, later] : joins->second.later) {
        for (const RowKey& key : {earlier, later}) {
          const auto row = tracks_.find(key);
          if (row != tracks_.end() &&
              (row->second.steps.empty() || row->second.steps.back() != position))
            row->second.steps.push_back(position);
        }
      }
    }
    if (!step.is_skipped(kAfter) || step.is_toggled()) continue;
    for (Track* const row : own) row->has_earlier_undo = true;
  }
  return Unit{};
}

}  // namespace braid::merge::undo
