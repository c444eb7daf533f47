// SPDX-License-Identifier: Apache-2.0
// The operators that combine their input with another relation: Join, Apply and Union.
#include <algorithm>

#include "query/runtime/join_table.h"
#include "query/runtime/subplan.h"

namespace braid::runtime {
namespace {

class HashJoinStage final : public RowExpander {
 public:
  HashJoinStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        join_(details<algebra::Join>()),
        table_(context.join_tables[&op]) {}

  double rows_ahead(double more_input) const override {
    if (table_ == nullptr || !join_.left_keys.empty()) return 0;
    return (more_input + rows_left()) * static_cast<double>(table_->rows().size());
  }

 private:
  Status build() {
    table_.reset();
    auto table = std::make_shared<JoinTable>(context_.budget);
    Pipeline right(context_, join_.right, /*runs_once=*/true);
    right.start({1});
    while (true) {
      BRAID_ASSIGN(Batch batch, right.next());
      if (batch.size == 0) break;
      BRAID_ASSIGN(const auto keys, context_.evaluator.evaluate(join_.right_keys, batch));
      batch.drop(op_.dropped);
      BRAID_TRY(table->add(batch, keys));
    }
    table->seal();
    table_ = std::move(table);
    built_at_ = context_.graph.changes().version;
    return Unit{};
  }

  Status prepare() override {
    matches_.clear();
    const bool is_stale = context_.writer && built_at_ != context_.graph.changes().version;
    if (table_ == nullptr || is_stale) BRAID_TRY(build());
    BRAID_ASSIGN(const auto keys, context_.evaluator.evaluate(join_.left_keys, input_));
    first_matches_ = table_->first_matches(keys, input_.size);
    return Unit{};
  }
  Status start(std::size_t row) override {
    match_ = first_matches_[row];
    return Unit{};
  }
  Result<std::size_t> produce(std::size_t room) override {
    return table_->follow(match_, room, matches_);
  }
  void attach(Batch& out) override {
    out.add_columns(table_->rows().gather(matches_));
    matches_.clear();
  }

  const algebra::Join& join_;
  /// Serves all runs of the relation, and all threads, until the statement changes the graph.
  std::shared_ptr<const JoinTable>& table_;
  std::optional<std::uint64_t> built_at_;
  Selection first_matches_;
  std::uint32_t match_ = 0;
  Selection matches_;
};

/// The kinds of Apply that return each input row at most once.
class SemiJoinStage final : public Stage {
 public:
  SemiJoinStage(Context& context, const Operator& op)
      : Stage(context, op), inner_(context, details<algebra::Apply>().inner) {}

  Status push(Batch batch) override {
    input_ = std::move(batch);
    using Kind = algebra::Apply::Kind;
    const auto& apply = details<algebra::Apply>();
    BRAID_ASSIGN(Counts counts, apply.count_into ? inner_.count(input_) : inner_.exists(input_));
    if (apply.kind == Kind::effect) return Unit{};
    if (apply.marker) input_.set(*apply.marker, marker_of(counts));
    if (apply.kind == Kind::anti) {
      for (std::int64_t& count : counts) count ^= 1;
    } else if (apply.kind == Kind::optional) {
      for (std::int64_t& count : counts) count = std::max<std::int64_t>(count, 1);
    }
    input_ = take_counted(std::move(counts), apply.count_into);
    return Unit{};
  }

 private:
  static Column marker_of(const Counts& counts) {
    std::vector<std::int64_t> bits(counts.size());
    std::vector<std::uint8_t> nulls(counts.size());
    for (std::size_t row = 0; row < counts.size(); ++row) {
      nulls[row] = counts[row] == 0 ? 1 : 0;
      bits[row] = 1 - nulls[row];
    }
    return {Type::boolean, std::move(bits), std::move(nulls)};
  }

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
      if (input_.is_settled(run_ / branches_.size())) continue;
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
  const algebra::Apply& apply = *algebra::as<algebra::Apply>(op);
  if (apply.kind <= algebra::Apply::Kind::optional && !apply.count_into) {
    return std::make_unique<ApplyStage>(context, op);
  }
  return std::make_unique<SemiJoinStage>(context, op);
}

}  // namespace braid::runtime
