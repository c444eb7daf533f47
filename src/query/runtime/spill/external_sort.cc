// SPDX-License-Identifier: Apache-2.0
// Sort with temporary files.
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/spill/limits.h"
#include "query/runtime/spill/sorter.h"

namespace braid::runtime::spill {
namespace {

class ExternalSort final : public Stage {
 public:
  ExternalSort(Context& context, const Operator& op)
      : Stage(context, op),
        keys_(details<algebra::Sort>().keys),
        sorter_(context, op, keys_.size(), Sorter::Keys::kDropped, keys_) {}

  void reset(const Batch& /*argument*/) override { sorter_.clear(); }
  Status push(Batch batch) override {
    std::vector<ColumnPointer> keys;
    for (const algebra::Sort::Key& key : keys_) {
      BRAID_ASSIGN(keys.emplace_back(), context_.evaluator.evaluate(key.value, batch));
    }
    const auto columns = layout_.columns_of(std::move(keys), batch, op_.dropped);
    width_ = columns.size() - keys_.size();
    return sorter_.add_rows(columns, batch.size);
  }
  Status finish() override { return sorter_.sort(); }
  Result<Batch> next() override {
    BRAID_ASSIGN(const auto records, sorter_.next_batch());
    return layout_.batch_of(records, 0);
  }
  std::size_t bytes_per_row() const override { return encoded_bytes_min(width_); }

 private:
  const std::span<const algebra::Sort::Key> keys_;
  /// Keys, slots.
  Sorter sorter_;
  Layout layout_;
  std::size_t width_ = 0;
};

}  // namespace

StagePointer make_external_sort(Context& context, const Operator& op, const algebra::Limit* limit) {
  constexpr std::uint64_t kAssumedRowBytes = 4096;
  if (limit != nullptr) {
    const auto range = range_of(*limit, context);
    if (!range || range->end <= memory_share(context) / kAssumedRowBytes)
      return make_sort(context, op, limit);
  }
  return std::make_unique<ExternalSort>(context, op);
}

}  // namespace braid::runtime::spill
