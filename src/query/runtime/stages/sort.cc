// SPDX-License-Identifier: Apache-2.0
// Sort. Before a Limit it keeps only the rows that can be among the first.
#include <algorithm>

#include "base/env/cap.h"
#include "query/datum/kernel.h"
#include "query/datum/select.h"
#include "query/runtime/row_order.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

class SortStage final : public Stage {
 public:
  SortStage(Context& context, const Operator& op, const algebra::Limit* limit)
      : Stage(context, op),
        sort_(details<algebra::Sort>()),
        limit_(limit),
        rows_(context.budget),
        keys_(context.budget) {}

  void reset(const Batch& /*argument*/) override {
    rows_.clear();
    keys_.clear();
    order_.clear();
    bound_.reset();
    returned_ = 0;
    is_satisfied_ = false;
  }

  Status push(Batch batch) override { return admit(batch); }
  std::unique_ptr<Combiner> make_combiner(Context& thread) override;

  /// Also removes the rows that cannot be among the first from the batch.
  Status admit(Batch& batch) {
    if (limit_ != nullptr && wanted_ == UINT64_MAX) {
      BRAID_ASSIGN(const RowRange range, range_of(*limit_, context_));
      wanted_ = std::max<std::uint64_t>(range.end, 1);
    }
    Batch keys{batch.size};  // with the position of each key as its slot
    for (Slot i = 0; i < sort_.keys.size() && batch.size > 0; ++i) {
      BRAID_ASSIGN(ColumnPointer values, context_.evaluator.evaluate(sort_.keys[i].value, batch));
      keys.set(i, std::move(values));
      if (i == 0 && bound_) discard_beyond_bound(batch, keys);
      if (i == 0 && batch.size / 2 > wanted_ && !sort_.is_presorted) {
        keep(candidates_for_first(sort_.keys[0], *keys.column(0), batch.size, wanted_), batch,
             keys);
      }
    }
    if (batch.size == 0) return Unit{};
    Batch stored = batch;
    stored.drop(op_.dropped);
    BRAID_TRY(rows_.append(stored));
    BRAID_TRY(keys_.append(keys));
    const bool is_due = !bound_ ? rows_.size() >= wanted_
                                : rows_.size() / 2 >= std::max<std::uint64_t>(wanted_, 64);
    if (!is_due) return Unit{};
    BRAID_TRY(prune());
    if (sort_.is_presorted &&
        order_by(sort_.keys[0], *keys.column(0), keys.size - 1, *bound_, 0) > 0)
      is_satisfied_ = true;
    return Unit{};
  }

  std::size_t bytes_per_row() const override {
    return wanted_ < INT64_MAX ? 0 : sizeof(std::int64_t) * (1 + sort_.keys.size());
  }
  bool is_satisfied() const override { return is_satisfied_; }

  Status finish() override {
    BRAID_ASSIGN(order_, sorted_rows(sort_.keys, keys_, wanted_, context_));
    return Unit{};
  }

  Result<Batch> next() override {
    const std::size_t size = std::min(order_.size() - returned_, context_.batch_rows());
    if (size == 0) return Batch();
    returned_ += size;
    return rows_.gather(std::span(order_).subspan(returned_ - size, size));
  }

 private:
  static void keep(const Selection& rows, Batch& batch, Batch& keys) {
    batch = batch.gather(rows);
    keys = keys.gather(rows);
  }

  Selection within_bound(const Column& first, std::size_t size) const {
    using datum::Comparison;
    const algebra::Sort::Key& key = sort_.keys[0];
    const bool keeps_ties = sort_.keys.size() > 1;
    const Type type = first.packed_type();
    const auto is_text = [](const Column& column) {
      return !column.is_packed() && std::ranges::all_of(column.datums(), datum::is_kernel_text);
    };
    if ((type != Type::null && type != Type::real && type == bound_->packed_type() &&
         first.nulls().empty()) ||
        (is_text(*bound_) && is_text(first))) {
      const Comparison below = keeps_ties ? Comparison::less_equal : Comparison::less;
      const Comparison above = keeps_ties ? Comparison::greater_equal : Comparison::greater;
      return datum::select(key.descending ? above : below, first, (*bound_)[0], size,
                           context_.switches().use_simd);
    }
    Selection kept;
    for (std::uint32_t row = 0; row < size; ++row) {
      const std::weak_ordering ordering = order_by(key, first, row, *bound_, 0);
      if (ordering < 0 || (ordering == 0 && keeps_ties)) kept.push_back(row);
    }
    return kept;
  }

  void discard_beyond_bound(Batch& batch, Batch& keys) {
    const Selection kept = within_bound(*keys.column(0), batch.size);
    if (kept.size() == batch.size) return;
    is_satisfied_ = sort_.is_presorted;
    keep(kept, batch, keys);
  }

  Status prune() {
    BRAID_ASSIGN(const Selection first, sorted_rows(sort_.keys, keys_, wanted_, context_));
    bound_ = Column::constant(keys_.column(0)[first.back()]);
    if (sort_.is_presorted && sort_.keys.size() == 1) is_satisfied_ = true;
    for (RowBuffer* buffer : {&rows_, &keys_}) {
      const Batch kept = buffer->gather(first);
      buffer->clear();
      BRAID_TRY(buffer->append(kept));
    }
    return Unit{};
  }

  const algebra::Sort& sort_;
  const algebra::Limit* const limit_;
  std::uint64_t wanted_ = UINT64_MAX;
  RowBuffer rows_;
  RowBuffer keys_;
  /// The first key of the last wanted row so far.
  std::optional<Column> bound_;
  bool is_satisfied_ = false;
  Selection order_;
  std::size_t returned_ = 0;
};

/// A row that is not among the first of one thread is not among the first of all.
class TopRowsCombiner final : public Combiner {
 public:
  TopRowsCombiner(Context& thread, const Operator& op, const algebra::Limit* limit)
      : own_(thread, op, limit) {}
  Result<Rest> take(Batch batch) override {
    BRAID_TRY(own_.admit(batch));
    return Rest{std::move(batch)};
  }

 private:
  SortStage own_;
};

std::unique_ptr<Combiner> SortStage::make_combiner(Context& thread) {
  constexpr env::Cap kRowsMax{4096, 2, env::Beyond::kSpills};
  const auto range = limit_ == nullptr ? RowRange() : range_of(*limit_, context_);
  if (!range || range->end > kRowsMax()) return nullptr;
  return std::make_unique<TopRowsCombiner>(thread, op_, limit_);
}

}  // namespace

StagePointer make_sort(Context& context, const Operator& op, const algebra::Limit* limit) {
  return std::make_unique<SortStage>(context, op, limit);
}

}  // namespace braid::runtime
