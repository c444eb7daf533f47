// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/virtual_base.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "base/env/cap.h"
#include "txn/history/earlier_marks.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/row_facts.h"
#include "txn/merge/row_merge.h"

namespace braid::merge {
namespace {

/// A commit that stands for the merge of its parents.
class StoredMerge final : public MergeInput {
 public:
  StoredMerge(const MergeInput& merge, const BaseVersions& parents) : merge_(merge) {
    for (const MergeInput* const parent : parents) parents_.push_back(parent->commits().front());
  }

  const std::shared_ptr<const schema::Catalog>& catalog() const override {
    return merge_.catalog();
  }
  Result<MaybeRow> row(TableId table, const std::string& id) const override {
    return merge_.row(table, id);
  }
  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override {
    return merge_.edges_from(table, node);
  }
  Result<std::vector<std::string>> edges_to(TableId table, const std::string& node) const override {
    return merge_.edges_to(table, node);
  }
  std::vector<const history::CommitView*> commits() const override { return parents_; }

 private:
  const MergeInput& merge_;
  std::vector<const history::CommitView*> parents_;
};

/// A merge that computes a row when it is read.
class MergedInput final : public MergeInput {
 public:
  MergedInput(MergeInputs inputs, MergedSchema merged, MergeStrategy strategy,
              VirtualBases::Evaluation& evaluation, const history::AncestryIndex& index)
      : index_(index),
        inputs_(std::move(inputs)),
        merged_(std::move(merged)),
        strategy_(strategy),
        evaluation_(evaluation) {
    for (const TypeSlot& slot : merged_.slots) {
      if (!slot.merged) continue;
      const schema::TypeRef type = type_for(merged_.catalog->schema(), merged_.slots, slot);
      tables_.try_emplace(type->id, slot, type, inputs_);
    }
  }

  const std::shared_ptr<const schema::Catalog>& catalog() const override { return merged_.catalog; }

  Result<MaybeRow> row(TableId table, const std::string& id) const override {
    if (table == last_table_ && id == last_id_) return last_row_;
    if (evaluation_.depth > 0) return nested_row(table, id);
    // The bases can be thousands deep. Those that the stack cannot reach are computed first.
    auto& postponed = evaluation_.postponed;
    for (postponed = {{this, table}}; !postponed.empty();) {
      const std::size_t count = postponed.size();
      const auto [input, its_table] = postponed.back();
      ++evaluation_.depth;
      const Result<MaybeRow> computed = input->row(its_table, id);
      --evaluation_.depth;
      if (computed) postponed.pop_back();
      if (!computed && postponed.size() == count) return computed.error();
    }
    return last_row_;
  }

  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override {
    std::set<std::string> either;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(const auto of_side, tables_.at(table).edges_from(side, node));
      either.insert(of_side.begin(), of_side.end());
    }
    std::vector<std::string> ids;
    for (const std::string& id : either) {
      BRAID_ASSIGN(const MaybeRow edge, row(table, id));
      if (edge && edge->src == node) ids.push_back(id);
    }
    return ids;
  }

  std::vector<const history::CommitView*> commits() const override {
    std::vector<const history::CommitView*> all = inputs_.ours->commits();
    for (const history::CommitView* const commit : inputs_.theirs->commits()) all.push_back(commit);
    return all;
  }

 private:
  Result<MaybeRow> nested_row(TableId table, const std::string& id) const {
    constexpr env::Cap kDepthMax{32, 1, env::Beyond::kSpills};
    if (evaluation_.depth > kDepthMax()) {
      evaluation_.postponed.emplace_back(this, table);
      return Error(ErrorCode::cancelled, "the row of an earlier merge base is needed first");
    }
    ++evaluation_.depth;
    Result<MaybeRow> computed = compute_row(tables_.at(table), id);
    --evaluation_.depth;
    BRAID_ASSIGN(last_row_, std::move(computed));
    last_table_ = table;
    last_id_ = id;
    return last_row_;
  }

  Result<MaybeRow> compute_row(const MergedTable& table, const std::string& id) const {
    Sides<MaybeRow> rows;
    const auto read_sides = [&]() -> Status {
      for (const Side side : {kOurs, kTheirs}) {
        BRAID_ASSIGN(rows[side], table.row(side, id, rows[kBase]));
      }
      return Unit{};
    };
    // Most rows are equal, and need none of the older bases.
    if (!table.takes_from_base()) {
      BRAID_TRY(read_sides());
      if (rows[kOurs] == rows[kTheirs] && !has_additive_rule(*table.type().record))
        return std::move(rows[kOurs]);
    }
    BRAID_ASSIGN(BaseRow base, table.base_row(id));
    rows[kBase] = std::move(base.row);
    if (table.takes_from_base()) BRAID_TRY(read_sides());
    RowFacts facts;
    if (rows[kBase] && rows[kOurs] && rows[kTheirs] && rows[kOurs] != rows[kBase] &&
        rows[kTheirs] != rows[kBase] && is_shared(table) &&
        history::may_return(*table.type().record, id)) {
      BRAID_ASSIGN(facts.is_recreated, has_deleted(table, kOurs, id));
    }
    if (facts.is_recreated) {
      BRAID_ASSIGN(facts.is_recreated, has_deleted(table, kTheirs, id));
    }
    const Resolutions none;
    Conflicts conflicts(strategy_, none);
    return merge_row_by({&facts, table.type().record}, table, id, std::move(rows),
                        std::move(base.rivals), conflicts);
  }

  Result<bool> has_deleted(const MergedTable& table, Side side, const std::string& id) const {
    if (marks_[side].empty()) {
      std::vector<history::Lineage> bases;
      for (const history::CommitView* const base : inputs_.of(kBase).commits())
        bases.push_back(history::lineage_of(base->branch));
      for (const history::CommitView* const commit : inputs_.of(side).commits()) {
        BRAID_ASSIGN(history::SideMarks marks,
                     history::SideMarks::of(index_, history::lineage_of(commit->branch), bases));
        marks_[side].push_back(std::move(marks));
      }
    }
    for (const history::SideMarks& marks : marks_[side]) {
      BRAID_ASSIGN(const bool is_deleted, marks.has_deleted(table.slot().types[side]->id, id));
      if (is_deleted) return true;
    }
    return false;
  }

  const history::AncestryIndex& index_;
  /// For each commit of a side. They are opened when first needed.
  mutable Sides<std::vector<history::SideMarks>> marks_;
  MergeInputs inputs_;
  MergedSchema merged_;
  MergeStrategy strategy_;
  VirtualBases::Evaluation& evaluation_;
  std::map<TableId, MergedTable> tables_;
  // Each later merge asks for the same row, which would otherwise take exponential time.
  mutable TableId last_table_;
  mutable std::string last_id_;
  mutable MaybeRow last_row_;
};

}  // namespace

Result<const MergeInput*> VirtualBases::commit_input(const history::Revision& commit) {
  const Position position = commit ? commit->position : Position{};
  if (!commits_.contains(position)) {
    BRAID_ASSIGN(history::CommitView view, history::view_of(index_.store(), index_.root(), commit));
    commits_[position] = std::make_unique<CommitInput>(std::move(view));
  }
  return static_cast<const MergeInput*>(commits_[position].get());
}

VirtualBases::Key VirtualBases::add_set(std::vector<manifest::CommitRef> commits) {
  Key key;
  for (const manifest::CommitRef& commit : commits) key.push_back(commit.position);
  sets_.try_emplace(key, BaseSet{std::move(commits)});
  return key;
}

Result<Position> VirtualBases::find_merge_of(const BaseSet& set) {
  for (std::size_t i = 0; set.commits.size() == 2 && i < 2; ++i) {
    const manifest::CommitRef& own = set.commits[i];
    const BranchIncarnation branch =
        history::lineage_of(commits_.at(own.position)->commits().front()->branch).front().branch;
    BRAID_ASSIGN(const auto merges,
                 index_.merges_in({branch, own.position, index_.root().position}));
    if (merges.empty()) continue;
    const history::MergeFacts& next = merges.back();
    if (!next.is_clean || next.first_parent != own.position ||
        next.source.position != set.commits[1 - i].position)
      continue;
    BRAID_ASSIGN(const auto links, history::links_at(index_.store(), next.merge.position));
    if (links.first_parent() != own) continue;  // a commit landed while the merge was planned
    const auto input = commit_input(manifest::CommitRef{links.meta.id, next.merge.position});
    if (input) return next.merge.position;
    if (input.error().code() != ErrorCode::history_reclaimed) return input.error();
  }
  return Position{};
}

Status VirtualBases::open_set(BaseSet& set) {
  BaseVersions inputs;
  if (set.commits.empty()) {
    BRAID_ASSIGN(inputs.emplace_back(), commit_input(std::nullopt));
  }
  for (const manifest::CommitRef& commit : set.commits) {
    BRAID_ASSIGN(inputs.emplace_back(), commit_input(commit));
  }
  set.versions = std::move(inputs);
  BRAID_ASSIGN(set.merged_by, find_merge_of(set));
  for (std::size_t i = 1; set.merged_by == Position{} && i < set.commits.size(); ++i) {
    BRAID_ASSIGN(auto common, history::merge_bases(index_.store(), std::span(set.commits).first(i),
                                                   set.commits[i]));
    set.ancestors.push_back(add_set(std::move(common)));
  }
  return Unit{};
}

Result<BaseVersions> VirtualBases::open(const std::vector<manifest::CommitRef>& commits) {
  BaseSet& newest = sets_.at(add_set(commits));
  BRAID_TRY(open_set(newest));
  for (auto set = std::prev(sets_.end()); set != sets_.begin();) {
    BRAID_TRY(index_.store().step_commit());
    const Status opened = open_set((--set)->second);
    if (!opened && opened.error().code() != ErrorCode::history_reclaimed) return opened.error();
  }
  if (commits.size() > 1) BRAID_TRY(history::index_commits_after(index_, commits_.begin()->first));
  return newest.versions.value_or(BaseVersions());
}

Result<const MergeInput*> VirtualBases::renamed_input(Position commit, JoinedInputs& joined) {
  const MergeInput*& input = renamed_[commit];
  if (input == nullptr) {
    BRAID_ASSIGN(input, joined.rename(*commits_.at(commit), kBase));
  }
  return input;
}

Result<const MergeInput*> VirtualBases::merged_input(MergeInputs inputs, Side winner) {
  const MergeStrategy strategy = winner == kOurs ? MergeStrategy::kOurs : MergeStrategy::kTheirs;
  const Resolutions none;
  Conflicts conflicts(strategy, none);
  // Nothing is stored under these ids, so it keeps those of the sides wherever it can.
  BRAID_ASSIGN(MergedSchema merged,
               merge_schemas(inputs, changes_, {}, {}, {next_id_, nullptr}, conflicts));
  next_id_ = std::max(next_id_, merged.catalog->next_id());
  merges_.push_back(std::make_unique<MergedInput>(std::move(inputs), std::move(merged), strategy,
                                                  evaluation_, index_));
  return static_cast<const MergeInput*>(merges_.back().get());
}

Result<BaseVersions> VirtualBases::merge_all(const BaseSet& set, const BaseVersions& inputs) {
  BaseVersions versions{inputs.front()};
  for (std::size_t i = 1; i < inputs.size(); ++i) {
    const std::optional<BaseVersions>& earlier = sets_.at(set.ancestors[i - 1]).versions;
    if (!earlier) return Error(ErrorCode::history_reclaimed, "an earlier merge base has expired");
    const BaseVersions& ancestor = *earlier;
    BRAID_ASSIGN(const MergeInput* const added,
                 merged_input({ancestor, versions.front(), inputs[i]}, kTheirs));
    for (const MergeInput*& version : versions) {
      BRAID_ASSIGN(version, merged_input({ancestor, version, inputs[i]}, kOurs));
    }
    versions.push_back(added);
  }
  return versions;
}

Result<BaseVersions> VirtualBases::versions_of(const BaseSet& set, JoinedInputs& joined) {
  BaseVersions inputs;
  if (set.commits.empty()) return BaseVersions{commits_.at({}).get()};
  for (const manifest::CommitRef& commit : set.commits) {
    BRAID_ASSIGN(inputs.emplace_back(), renamed_input(commit.position, joined));
  }
  if (set.merged_by != Position{}) {
    BRAID_ASSIGN(const MergeInput* const stored, renamed_input(set.merged_by, joined));
    return BaseVersions{merges_.emplace_back(std::make_unique<StoredMerge>(*stored, inputs)).get()};
  }
  Result<BaseVersions> merged = merge_all(set, inputs);
  if (merged || (merged.error().code() != ErrorCode::history_reclaimed &&
                 merged.error().code() != ErrorCode::schema_conflict))
    return merged;
  // Bases from before the rule were merged without it.
  const auto has_sums = [](const MergeInput* base) { return has_additive_rule(base->schema()); };
  if (!has_sums_ || std::ranges::none_of(inputs, has_sums)) return inputs;
  return Error(ErrorCode::unsupported,
               "the branches have merged each other, and the rule `sum` needs earlier merge bases "
               "that have expired or cannot be merged")
      .with("remedy", "drop the rule on both branches, merge, and correct the sums");
}

Result<BaseVersions> VirtualBases::merge(JoinedInputs& joined) {
  for (auto& [key, set] : sets_) {
    BRAID_TRY(index_.store().step_commit());
    if (!set.versions) continue;
    BRAID_ASSIGN(set.versions, versions_of(set, joined));
  }
  return sets_.rbegin()->second.versions.value_or(BaseVersions());
}

}  // namespace braid::merge
