// SPDX-License-Identifier: Apache-2.0
// Sort. Before a Limit it keeps only the rows that can be among the first.
#include <algorithm>

#include "runtime/stages/stage.h"

namespace braid::runtime {
namespace {

std::weak_ordering order_by(const algebra::Sort::Key& key, const Column& left, std::size_t left_row,
                            const Column& right, std::size_t right_row) {
  const bool is_left_null = left.is_null(left_row);
  const bool is_right_null = right.is_null(right_row);
  if (is_left_null || is_right_null) {
    return key.nulls_first ? is_right_null <=> is_left_null : is_left_null <=> is_right_null;
  }
  left_row *= left.stride();
  right_row *= right.stride();
  std::weak_ordering ordering = std::weak_ordering::equivalent;
  if (left.packed_type() != right.packed_type() || left.packed_type() == Type::real) {
    ordering = datum::order(left[left_row], right[right_row]);
  } else if (left.is_packed()) {
    ordering = left.bits()[left_row] <=> right.bits()[right_row];
  } else {
    ordering = datum::order(left.datums()[left_row], right.datums()[right_row]);
  }
  return key.descending ? 0 <=> ordering : ordering;
}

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

  Status push(Batch batch) override {
    if (limit_ != nullptr) {
      BRAID_ASSIGN(const RowRange range, range_of(*limit_, context_));
      wanted_ = std::max<std::uint64_t>(range.end, 1);
      limit_ = nullptr;
    }
    Batch keys{batch.size};  // with the position of each key as its slot
    for (Slot i = 0; i < sort_.keys.size() && batch.size > 0; ++i) {
      BRAID_ASSIGN(ColumnPointer values, context_.evaluator.evaluate(sort_.keys[i].value, batch));
      keys.set(i, std::move(values));
      if (i == 0 && bound_) discard_beyond_bound(batch, keys);
    }
    if (batch.size == 0) return Unit{};
    batch.drop(op_.dropped);
    BRAID_TRY(rows_.append(batch));
    BRAID_TRY(keys_.append(keys));
    const bool is_due = sort_.is_presorted && !bound_
                            ? rows_.size() >= wanted_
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
    BRAID_ASSIGN(order_, sorted());
    return Unit{};
  }

  Result<Batch> next() override {
    const std::size_t size = std::min(order_.size() - returned_, context_.batch_rows());
    if (size == 0) return Batch();
    returned_ += size;
    return rows_.gather(std::span(order_).subspan(returned_ - size, size));
  }

 private:
  void discard_beyond_bound(Batch& batch, Batch& keys) {
    const Column& first = *keys.column(0);
    Selection kept;
    for (std::uint32_t row = 0; row < batch.size; ++row) {
      const std::weak_ordering ordering = order_by(sort_.keys[0], first, row, *bound_, 0);
      if (ordering < 0 || (ordering == 0 && sort_.keys.size() > 1)) kept.push_back(row);
    }
    if (kept.size() == batch.size) return;
    is_satisfied_ = sort_.is_presorted;
    batch = batch.gather(kept);
    keys = keys.gather(kept);
  }

  Status prune() {
    BRAID_ASSIGN(const Selection first, sorted());
    bound_ = Column::constant(keys_.column(0)[first.back()]);
    if (sort_.is_presorted && sort_.keys.size() == 1) is_satisfied_ = true;
    for (RowBuffer* buffer : {&rows_, &keys_}) {
      const Batch kept = buffer->gather(first);
      buffer->clear();
      BRAID_TRY(buffer->append(kept));
    }
    return Unit{};
  }

  /// The wanted rows in order. Runs are sorted and merged so that the limits can be polled.
  Result<Selection> sorted() {
    const std::size_t size = rows_.size();
    Selection order = positions(0, size);
    std::vector<const Column*> keys;
    for (Slot i = 0; size > 0 && i < sort_.keys.size(); ++i) keys.push_back(&keys_.column(i));
    const auto precedes = [&](std::uint32_t left, std::uint32_t right) {
      for (std::size_t i = 0; i < keys.size(); ++i) {
        const std::weak_ordering ordering =
            order_by(sort_.keys[i], *keys[i], left, *keys[i], right);
        if (ordering != 0) return ordering < 0;
      }
      return left < right;
    };
    const auto at = [&](std::size_t position) {
      return order.data() + std::min(position, order.size());
    };
    if (wanted_ < size) {
      std::nth_element(at(0), at(wanted_), at(size), precedes);
      order.resize(wanted_);
    }
    const std::size_t run = context_.batch_rows();
    for (std::size_t begin = 0; begin < order.size(); begin += run) {
      BRAID_TRY(context_.budget.poll());
      std::sort(at(begin), at(begin + run), precedes);
    }
    for (std::size_t width = run; width < order.size(); width *= 2) {
      for (std::size_t begin = 0; begin + width < order.size(); begin += 2 * width) {
        BRAID_TRY(context_.budget.poll());
        std::inplace_merge(at(begin), at(begin + width), at(begin + 2 * width), precedes);
      }
    }
    return order;
  }

  const algebra::Sort& sort_;
  /// Until `wanted_` has been computed from it.
  const algebra::Limit* limit_;
  std::uint64_t wanted_ = UINT64_MAX;
  RowBuffer rows_;
  RowBuffer keys_;
  /// The first key of the last wanted row so far.
  std::optional<Column> bound_;
  bool is_satisfied_ = false;
  Selection order_;
  std::size_t returned_ = 0;
};

}  // namespace

StagePointer make_sort(Context& context, const Operator& op, const algebra::Limit* limit) {
  return std::make_unique<SortStage>(context, op, limit);
}

}  // namespace braid::runtime
