// SPDX-License-Identifier: Apache-2.0
// Distinct with temporary files: sorts by key, keeps the first row of each, and restores the order.
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/spill/limits.h"
#include "query/runtime/spill/sorter.h"

namespace braid::runtime::spill {
namespace {

class ExternalDistinct final : public Stage {
 public:
  ExternalDistinct(Context& context, const Operator& op)
      : Stage(context, op),
        slots_(details<algebra::Distinct>().slots),
        by_key_(context, op, slots_.size()),
        by_number_(context, op, 1) {}

  Status exclude(const GroupTable& returned) {
    for (std::size_t group = 0; group < returned.size(); ++group) {
      Record record;
      for (const Column& key : returned.keys()) record.push_back(key[group]);
      BRAID_TRY(by_key_.add(record));
    }
    return Unit{};
  }

  Status push(Batch batch) override {
    std::vector<ColumnPointer> leading;
    for (const Slot slot : slots_) leading.push_back(batch.column(slot));
    leading.push_back(number_rows(rows_, batch.size));
    return by_key_.add_rows(layout_.columns_of(std::move(leading), batch, op_.dropped), batch.size);
  }

  Status finish() override {
    BRAID_TRY(by_key_.sort());
    while (!by_key_.is_done()) {
      BRAID_ASSIGN(const Record first, by_key_.next_distinct());
      if (!first.empty()) BRAID_TRY(by_number_.add(first));
    }
    return by_number_.sort();
  }

  Result<Batch> next() override {
    BRAID_ASSIGN(const auto records, by_number_.next_batch());
    return layout_.batch_of(records, 0);
  }
  std::size_t bytes_per_row() const override { return encoded_bytes_min(slots_.size() + 1); }

 private:
  const Slots& slots_;
  /// Keys, row number, slots. A row that was returned earlier has only the keys.
  Sorter by_key_;
  /// Row number, slots.
  Sorter by_number_;
  Layout layout_;
  std::int64_t rows_ = 0;
};

}  // namespace

Status DistinctOverflow::consider(Context& context, const Operator& op, GroupTable& seen) {
  constexpr std::uint64_t kEntryBytes = 32;
  // The next batch can double the table.
  if (!is_allowed(context) || context.budget.check_room(context.budget.bytes_max() / 3 * 2))
    return Unit{};
  for (; measured_keys_ < seen.size(); ++measured_keys_) {
    bytes_ += kEntryBytes;
    for (const Column& key : seen.keys()) bytes_ += key[measured_keys_].total_bytes();
  }
  if (bytes_ < memory_share(context)) return Unit{};
  auto external = std::make_unique<ExternalDistinct>(context, op);
  BRAID_TRY(external->exclude(seen));
  seen.release();
  stage_ = std::move(external);
  return Unit{};
}

}  // namespace braid::runtime::spill
