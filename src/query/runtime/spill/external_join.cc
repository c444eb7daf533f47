// SPDX-License-Identifier: Apache-2.0
// Join with temporary files. Both sides are sorted by key and merged, which gives each left row the
// extent of its matches in the right side's file. The left rows are then put back in order. The
// output is never stored, so a key can have any number of matches.
#include <algorithm>

#include "query/runtime/join_table.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/spill/limits.h"
#include "query/runtime/spill/sorter.h"

namespace braid::runtime::spill {
namespace {

class ExternalJoin final : public Stage {
 public:
  ExternalJoin(Context& context, const Operator& op)
      : Stage(context, op),
        join_(details<algebra::Join>()),
        keys_(join_.left_keys.size()),
        by_key_(context, op, keys_, Sorter::Keys::kKept),
        by_number_(context, op, 1, Sorter::Keys::kKept) {}

  void reset(const Batch& argument) override {
    if (in_memory_) in_memory_->reset(argument);
    if (matches_) matches_->seek({});
    by_key_.clear();
    by_number_.clear();
    rows_ = rows_begun_ = 0;
  }

  Status push(Batch batch) override {
    if (!in_memory_ && !matches_) BRAID_TRY(build());
    if (in_memory_) return in_memory_->push(std::move(batch));
    BRAID_ASSIGN(auto leading, context_.evaluator.evaluate(join_.left_keys, batch));
    leading = zoned_keys(leading);
    leading.push_back(number_rows(rows_, batch.size));
    has_origins_ = !batch.origins.empty();
    batch.origins.resize(batch.size);
    leading.push_back(
        datum::share(Column(Type::integer, {batch.origins.begin(), batch.origins.end()})));
    return by_key_.add_rows(left_layout_.columns_of(std::move(leading), batch, op_.dropped),
                            batch.size);
  }

  Status finish() override {
    if (!matches_) return Unit{};
    BRAID_TRY(by_key_.sort());
    RecordReader right(*right_, {0, right_->size()});
    while (!by_key_.is_done()) {
      const Record key(by_key_.peek().data(), by_key_.peek().data() + keys_);
      BRAID_ASSIGN(const Extent extent, find(key, right));
      while (!by_key_.is_done() && order_prefix(key, by_key_.peek(), keys_) == 0) {
        BRAID_ASSIGN(Record left, by_key_.next());
        if (extent.begin == extent.end) continue;
        left.erase(left.begin(), left.begin() + std::ssize(key));
        left.insert(left.begin() + kBegin,
                    {Datum::natural(extent.begin), Datum::natural(extent.end)});
        BRAID_TRY(by_number_.add(left));
      }
    }
    return by_number_.sort();
  }

  Result<Batch> next() override {
    if (in_memory_) return in_memory_->next();
    if (!matches_) return Batch();
    std::vector<Record> lefts;
    std::vector<Record> rights;
    const std::uint64_t bytes_max = memory_share(context_) / 2;
    for (std::uint64_t bytes = 0; lefts.size() < context_.batch_rows() && bytes < bytes_max;) {
      if (matches_->is_done()) {
        if (by_number_.is_done()) break;
        BRAID_ASSIGN(left_, by_number_.next());
        matches_->seek({static_cast<std::uint64_t>(left_[kBegin].bits()),
                        static_cast<std::uint64_t>(left_[kEnd].bits())});
        ++rows_begun_;
      }
      lefts.push_back(left_);
      BRAID_ASSIGN(rights.emplace_back(), matches_->next());
      bytes += total_bytes(left_) + total_bytes(rights.back());
    }
    Batch out = left_layout_.batch_of(lefts, kSlots);
    out.add_columns(right_layout_.batch_of(rights, keys_));
    if (!has_origins_) return out;
    for (const Record& left : lefts)
      out.origins.push_back(static_cast<std::uint32_t>(left[kOrigin].bits()));
    return out;
  }

  double rows_ahead(double more_input) const override {
    if (in_memory_) return in_memory_->rows_ahead(more_input);
    return keys_ > 0 ? 0 : (more_input + static_cast<double>(rows_ - rows_begun_)) * right_rows_;
  }
  std::size_t bytes_per_row() const override { return matches_ ? encoded_bytes_min(keys_ + 2) : 0; }

 private:
  /// The values of a record in `by_number_`.
  enum Field : std::uint8_t { kNumber, kOrigin, kBegin, kEnd, kSlots };

  Status read_right(Sorter& sorter) {
    Pipeline right(context_, join_.right, /*runs_once=*/true);
    right.start({1});
    for (right_rows_ = 0;;) {
      BRAID_ASSIGN(const Batch batch, right.next());
      if (batch.size == 0) return sorter.sort();
      right_rows_ += static_cast<double>(batch.size);
      BRAID_ASSIGN(auto keys, context_.evaluator.evaluate(join_.right_keys, batch));
      BRAID_TRY(sorter.add_rows(right_layout_.columns_of(zoned_keys(keys), batch, op_.dropped),
                                batch.size));
    }
  }

  Status build() {
    Sorter sorter(context_, op_, keys_, Sorter::Keys::kKept);
    BRAID_TRY(read_right(sorter));
    if (sorter.decoded_bytes() < memory_share(context_)) return build_in_memory(sorter);
    right_.emplace(context_, op_);
    while (!sorter.is_done()) {
      BRAID_ASSIGN(const Record record, sorter.next());
      if (std::none_of(record.data(), record.data() + keys_,
                       [](const Datum& key) { return key.is_null(); }))
        BRAID_TRY(right_->add(record));
    }
    matches_.emplace(*right_, Extent());
    return Unit{};
  }

  Status build_in_memory(Sorter& sorter) {
    auto table = std::make_shared<JoinTable>(context_.budget);
    while (!sorter.is_done()) {
      BRAID_ASSIGN(const auto records, sorter.next_batch());
      std::vector<ColumnPointer> keys(keys_);
      for (std::size_t i = 0; i < keys_; ++i) keys[i] = column_at(records, i);
      BRAID_TRY(table->add(right_layout_.batch_of(records, keys_), keys));
    }
    table->seal();
    context_.join_tables[&op_] = std::move(table);
    in_memory_ = make_join(context_, op_);
    return Unit{};
  }

  /// Advances the reader to the first record with a greater key.
  Result<Extent> find(const Record& key, RecordReader& right) const {
    Extent extent{right.offset(), right.offset()};
    while (!right.is_done()) {
      BRAID_ASSIGN(const Record record, right.next());
      const std::weak_ordering ordering = order_prefix(record, key, keys_);
      if (ordering > 0) break;
      extent.end = right.offset();
      if (ordering < 0) extent.begin = extent.end;
    }
    right.seek({extent.end, right_->size()});
    return extent;
  }

  const algebra::Join& join_;
  const std::size_t keys_;
  /// The hash join, if the right side is small.
  StagePointer in_memory_;
  /// Keys, slots. It serves all runs of the relation.
  std::optional<RecordFile> right_;
  Layout right_layout_;
  double right_rows_ = 0;
  /// Keys, row number, origin, slots.
  Sorter by_key_;
  Sorter by_number_;
  Layout left_layout_;
  bool has_origins_ = false;
  std::int64_t rows_ = 0;
  std::int64_t rows_begun_ = 0;
  /// The current left row, and its remaining matches.
  Record left_;
  std::optional<RecordReader> matches_;
};

}  // namespace

StagePointer make_external_join(Context& context, const Operator& op) {
  return std::make_unique<ExternalJoin>(context, op);
}

}  // namespace braid::runtime::spill
