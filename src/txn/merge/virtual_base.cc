// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/virtual_base.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "txn/merge/joined_inputs.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/row_merge.h"

namespace braid::merge {
namespace {

/// Sets of bases that one merge combines. Branches that keep merging each other have bases of bases
/// all the way back, and the older ones rarely decide anything.
constexpr std::size_t kMergedSetsMax = 16;
/// A sum depends on all of them.
constexpr std::size_t kSummedSetsMax = 256;

/// A merge that computes a row when it is read.
class MergedInput final : public MergeInput {
 public:
  MergedInput(MergeInputs inputs, MergedSchema merged, MergeStrategy strategy)
      : inputs_(std::move(inputs)), merged_(std::move(merged)), strategy_(strategy) {
    for (const TypeSlot& slot : merged_.slots) {
      if (!slot.merged) continue;
      const schema::TypeRef type = type_for(merged_.catalog->schema(), merged_.slots, slot);
      tables_.try_emplace(type->id, slot, type, inputs_);
    }
  }

  const std::shared_ptr<const schema::Catalog>& catalog() const override { return merged_.catalog; }

  Result<MaybeRow> row(TableId table, const std::string& id) const override {
    if (table != last_table_ || id != last_id_) {
      BRAID_ASSIGN(last_row_, compute_row(tables_.at(table), id));
      last_table_ = table;
      last_id_ = id;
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
      if (rows[kOurs] == rows[kTheirs] && !has_sum_rule(*table.type().record))
        return std::move(rows[kOurs]);
    }
    BRAID_ASSIGN(BaseRow base, table.base_row(id));
    rows[kBase] = std::move(base.row);
    if (table.takes_from_base()) BRAID_TRY(read_sides());
    const Resolutions none;
    Conflicts conflicts(strategy_, none);
    return merge_row(table, id, std::move(rows), std::move(base.rivals), conflicts);
  }

  MergeInputs inputs_;
  MergedSchema merged_;
  MergeStrategy strategy_;
  std::map<TableId, MergedTable> tables_;
  // Each later merge asks for the same row, which would otherwise take exponential time.
  mutable TableId last_table_;
  mutable std::string last_id_;
  mutable MaybeRow last_row_;
};

}  // namespace

Result<const MergeInput*> VirtualBases::commit_input(const history::Revision& commit) {
  std::unique_ptr<MergeInput>& input = commits_[commit ? commit->position : Position{}];
  if (input == nullptr) {
    BRAID_ASSIGN(history::CommitView view, history::view_of(store_, root_, commit));
    input = std::make_unique<CommitInput>(std::move(view));
  }
  return static_cast<const MergeInput*>(input.get());
}

Result<const MergeInput*> VirtualBases::merged_input(MergeInputs inputs, Side winner) {
  const MergeStrategy strategy = winner == kOurs ? MergeStrategy::kOurs : MergeStrategy::kTheirs;
  const Resolutions none;
  Conflicts conflicts(strategy, none);
  BRAID_ASSIGN(JoinedInputs joined, follow_joins(store_, inputs));
  inputs = std::move(joined.inputs);
  for (auto& input : joined.owned) merges_.push_back(std::move(input));
  // Nothing is stored under these ids, so it keeps those of the sides wherever it can.
  BRAID_ASSIGN(MergedSchema merged,
               merge_schemas(inputs, changes_, {}, {}, {next_id_, nullptr}, conflicts));
  next_id_ = std::max(next_id_, merged.catalog->next_id());
  merges_.push_back(std::make_unique<MergedInput>(std::move(inputs), std::move(merged), strategy));
  return static_cast<const MergeInput*>(merges_.back().get());
}

Result<BaseVersions> VirtualBases::merge_all(const std::vector<manifest::CommitRef>& commits,
                                             const BaseVersions& inputs) {
  BaseVersions versions{inputs.front()};
  for (std::size_t i = 1; i < commits.size(); ++i) {
    BRAID_ASSIGN(const auto common,
                 history::merge_bases(store_, std::span(commits).first(i), commits[i]));
    BRAID_ASSIGN(const BaseVersions ancestor, of(common));
    BRAID_ASSIGN(const MergeInput* const added,
                 merged_input({ancestor, versions.front(), inputs[i]}, kTheirs));
    for (const MergeInput*& version : versions) {
      BRAID_ASSIGN(version, merged_input({ancestor, version, inputs[i]}, kOurs));
    }
    versions.push_back(added);
  }
  return versions;
}

Result<BaseVersions> VirtualBases::of(const std::vector<manifest::CommitRef>& commits) {
  if (commits.empty()) {
    BRAID_ASSIGN(const MergeInput* const empty, commit_input(std::nullopt));
    return BaseVersions{empty};
  }
  std::vector<Position> key;
  BaseVersions versions;
  for (const manifest::CommitRef& commit : commits) {
    key.push_back(commit.position);
    BRAID_ASSIGN(versions.emplace_back(), commit_input(commit));
  }
  if (const auto found = known_.find(key); found != known_.end()) return found->second;
  // Bases from before the rule were merged without it.
  const bool must_be_exact = has_sums_ && std::ranges::any_of(versions, [](const MergeInput* base) {
                               return has_sum_rule(base->schema());
                             });
  bool is_exact = commits.size() == 1;
  if (!is_exact && ++merged_count_ <= (must_be_exact ? kSummedSetsMax : kMergedSetsMax)) {
    Result<BaseVersions> merged = merge_all(commits, versions);
    is_exact = merged.ok();
    if (merged) {
      versions = *std::move(merged);
    } else if (merged.error().code() != ErrorCode::history_reclaimed &&
               merged.error().code() != ErrorCode::schema_conflict) {
      return merged.error();
    }
  }
  if (must_be_exact && !is_exact) {
    return Error(ErrorCode::unsupported,
                 "the branches have merged each other, and the rule `sum` needs earlier merge "
                 "bases that have expired or are too many")
        .with("remedy", "drop the rule on both branches, merge, and correct the sums");
  }
  known_.emplace(std::move(key), versions);
  return versions;
}

}  // namespace braid::merge
