// SPDX-License-Identifier: Apache-2.0
// The operators that combine their input with another relation: Join, Apply and Union.
#include <algorithm>

#include "runtime/group_table.h"
#include "runtime/subplan.h"

namespace braid::runtime {
namespace {

class HashJoinStage final : public RowExpander {
 public:
  HashJoinStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        join_(details<algebra::Join>()),
        right_(context, join_.right),
        rows_(context.budget),
        groups_(context.budget) {}

  double rows_ahead(double more_input) const override {
    return join_.left_keys.empty() ? (more_input + rows_left()) * static_cast<double>(rows_.size())
                                   : 0;
  }

 private:
  static constexpr std::uint32_t kEnd = GroupTable::kAbsent;

  Status build() {
    rows_.clear();
    groups_.clear();
    next_row_.clear();
    right_.start({1});
    while (true) {
      BRAID_ASSIGN(Batch batch, right_.next());
      if (batch.size == 0) break;
      BRAID_ASSIGN(const auto keys, context_.evaluator.evaluate(join_.right_keys, batch));
      BRAID_ASSIGN(const Selection groups, groups_.insert(keys, batch.size));
      next_row_.insert(next_row_.end(), groups.begin(), groups.end());
      batch.drop(op_.dropped);
      BRAID_TRY(rows_.append(batch));
    }
    first_row_.assign(groups_.size(), kEnd);
    // Replaces the group of each row by the next row of that group.
    for (auto row = static_cast<std::uint32_t>(next_row_.size()); row-- > 0;) {
      next_row_[row] = std::exchange(first_row_[next_row_[row]], row);
    }
    built_at_ = context_.graph.changes().version;
    return Unit{};
  }

  Status prepare() override {
    matches_.clear();
    if (built_at_ != context_.graph.changes().version) BRAID_TRY(build());
    BRAID_ASSIGN(keys_, context_.evaluator.evaluate(join_.left_keys, input_));
    group_of_ = groups_.find(keys_, input_.size);
    return Unit{};
  }
  Status start(std::size_t row) override {
    const bool has_null = std::any_of(
        keys_.begin(), keys_.end(), [row](const ColumnPointer& key) { return key->is_null(row); });
    match_ = has_null || group_of_[row] == GroupTable::kAbsent ? kEnd : first_row_[group_of_[row]];
    return Unit{};
  }
  Result<std::size_t> produce(std::size_t room) override {
    std::size_t made = 0;
    for (; made < room && match_ != kEnd; ++made) {
      matches_.push_back(match_);
      match_ = next_row_[match_];
    }
    return made;
  }
  void attach(Batch& out) override {
    out.add_columns(rows_.gather(matches_));
    matches_.clear();
  }

  const algebra::Join& join_;
  Pipeline right_;
  /// The table serves all runs of the relation until the statement changes the graph.
  std::optional<std::uint64_t> built_at_;
  RowBuffer rows_;
  GroupTable groups_;
  Selection first_row_;
  Selection next_row_;

  std::vector<ColumnPointer> keys_;
  Selection group_of_;
  std::uint32_t match_ = kEnd;
  Selection matches_;
};

/// The kinds of Apply that return input rows unchanged.
class SemiJoinStage final : public Stage {
 public:
  SemiJoinStage(Context& context, const Operator& op)
      : Stage(context, op), inner_(context, details<algebra::Apply>().inner) {}

  Status push(Batch batch) override {
    input_ = std::move(batch);
    BRAID_ASSIGN(const std::vector<std::uint8_t> found, inner_.exists(input_));
    const algebra::Apply::Kind kind = details<algebra::Apply>().kind;
    if (kind == algebra::Apply::Kind::effect) return Unit{};
    const std::uint8_t rejected = kind == algebra::Apply::Kind::anti ? 1 : 0;
    Selection rows = positions(0, input_.size);
    std::erase_if(rows, [&](std::uint32_t row) { return found[row] == rejected; });
    input_ = extend(rows);
    return Unit{};
  }

 private:
  Subplan inner_;
};

class ApplyStage final : public Stage {
 public:
  ApplyStage(Context& context, const Operator& op)
      : Stage(context, op), inner_(context, details<algebra::Apply>().inner) {}

  Status push(Batch batch) override {
    input_ = std::move(batch);
    inner_.start(input_);
    unmatched_ = 0;
    return Unit{};
  }

  Result<Batch> next() override {
    if (input_.size == 0) return Batch();
    const bool is_optional = details<algebra::Apply>().kind == algebra::Apply::Kind::optional;
    BRAID_ASSIGN(Batch results, inner_.next());
    if (results.size == 0) {
      Batch rest = is_optional ? extend(positions(unmatched_, input_.size)) : Batch();
      input_ = {};
      return rest;
    }
    std::erase_if(results.columns, [&](const auto& entry) { return input_.has(entry.first); });
    if (is_optional) insert_unmatched(results);
    Batch out = extend(results.origins);
    out.add_columns(results);
    return out;
  }

 private:
  /// Inserts a row of nulls for each input row that the results have skipped.
  void insert_unmatched(Batch& results) {
    const auto null_row = static_cast<std::uint32_t>(results.size);
    Selection origins;
    Selection rows;
    for (std::uint32_t row = 0; row < null_row; ++row) {
      for (; unmatched_ < results.origins[row]; ++unmatched_) {
        origins.push_back(unmatched_);
        rows.push_back(null_row);
      }
      origins.push_back(results.origins[row]);
      rows.push_back(row);
      unmatched_ = results.origins[row] + 1;
    }
    if (rows.size() == results.size) return;
    for (auto& [slot, values] : results.columns) {
      Column padded;
      padded.append(*values, results.size);
      padded.push_back({});
      values = datum::share(padded.gather(rows));
    }
    results.size = rows.size();
    results.origins = std::move(origins);
  }

  Subplan inner_;
  /// The first input row that has no output yet.
  std::uint32_t unmatched_ = 0;
};

class UnionStage final : public Stage {
 public:
  UnionStage(Context& context, const Operator& op)
      : Stage(context, op), union_(details<algebra::Union>()) {
    for (const algebra::Union::Branch& branch : union_.branches) {
      branches_.push_back(std::make_unique<Subplan>(context, branch.relation));
    }
  }

  Status push(Batch batch) override {
    input_ = std::move(batch);
    run_ = 0;
    current_ = {};
    return Unit{};
  }

  Result<Batch> next() override {
    for (; run_ < input_.size * branches_.size(); ++run_, current_ = {}) {
      const std::size_t branch = run_ % branches_.size();
      if (current_.size == 0) {
        current_ = input_.row(run_ / branches_.size());
        branches_[branch]->start(current_);
      }
      BRAID_ASSIGN(Batch results, branches_[branch]->next());
      if (results.size == 0) continue;
      Batch out = current_.gather(results.origins);
      results.add_columns(out);
      for (std::size_t i = 0; i < union_.slots.size(); ++i) {
        out.set(union_.slots[i], results.column(union_.branches[branch].slots[i]));
      }
      return out;
    }
    return Batch();
  }

 private:
  const algebra::Union& union_;
  std::vector<std::unique_ptr<Subplan>> branches_;
  /// Counts the pairs of an input row and a branch.
  std::size_t run_ = 0;
  Batch current_;
};

}  // namespace

StagePointer make_join(Context& context, const Operator& op) {
  if (algebra::is<algebra::Join>(op)) return std::make_unique<HashJoinStage>(context, op);
  if (algebra::is<algebra::Union>(op)) return std::make_unique<UnionStage>(context, op);
  if (algebra::as<algebra::Apply>(op)->kind <= algebra::Apply::Kind::optional) {
    return std::make_unique<ApplyStage>(context, op);
  }
  return std::make_unique<SemiJoinStage>(context, op);
}

}  // namespace braid::runtime
