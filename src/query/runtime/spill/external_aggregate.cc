// SPDX-License-Identifier: Apache-2.0
// Aggregate with temporary files. Rows are sorted by key and row number, and accumulated a few
// groups at a time, so each group sees its values in input order. The results are sorted by the
// number of their first row. If no call keeps its values, the first groups stay in memory.
#include <algorithm>

#include "query/runtime/aggregator.h"
#include "query/runtime/spill/external_stages.h"
#include "query/runtime/spill/limits.h"
#include "query/runtime/spill/sorter.h"

namespace braid::runtime::spill {
namespace {

algebra::Aggregate without_distinct(algebra::Aggregate aggregate) {
  for (algebra::Aggregate::Call& call : aggregate.calls) call.is_distinct = false;
  return aggregate;
}

class ExternalAggregate final : public Stage {
 public:
  ExternalAggregate(Context& context, const Operator& op)
      : Stage(context, op),
        aggregate_(details<algebra::Aggregate>()),
        plain_(without_distinct(aggregate_)),
        keys_(aggregate_.keys.size()),
        groups_(context, plain_),
        by_value_(context, op, keys_ + 2, Sorter::Keys::kKept),
        by_key_(context, op, keys_ + 1, Sorter::Keys::kKept),
        by_number_(context, op, 1) {
    for (const algebra::Aggregate::Call& call : aggregate_.calls) {
      // The states that can be merged have a fixed size.
      if (call.is_distinct || call.built_in != nullptr ||
          (call.function && !call.function->start(context.budget)->can_merge(Type::integer)))
        keeps_values_ = true;
      first_argument_.push_back(width_);
      width_ += call.arguments.size();
    }
  }

  void reset(const Batch& argument) override {
    outer_ = {};
    for (const auto& [slot, values] : argument.columns)
      outer_.set(slot, Column::constant((*values)[0]));
    clear_groups();
    for (Sorter* sorter : {&by_value_, &by_key_, &by_number_}) sorter->clear();
    rows_ = 0;
  }

  Status push(Batch batch) override {
    BRAID_ASSIGN(const auto columns, evaluate(batch));
    std::vector<Record> resident;
    // Without keys, only the values of DISTINCT calls need sorting.
    const bool has_room = keys_ == 0 || (!keeps_values_ && !is_full());
    const Selection known = groups_.find(std::span(columns).first(keys_), batch.size);
    for (std::size_t row = 0; row < batch.size; ++row) {
      Record record = record_of(columns, row);
      BRAID_TRY(extract_distinct(record));
      if (has_room || known[row] != GroupTable::kAbsent) {
        resident.push_back(std::move(record));
      } else {
        BRAID_TRY(by_key_.add(record));
      }
    }
    return accumulate(resident);
  }

  Status finish() override {
    if (keys_ > 0) BRAID_TRY(finish_groups());
    BRAID_TRY(restore_distinct());
    BRAID_TRY(by_key_.sort());
    while (!by_key_.is_done()) {
      BRAID_ASSIGN(const auto records, by_key_.next_batch());
      // The last group can continue in the next batch. All groups before it are complete.
      const auto last = std::partition_point(
          records.begin(), records.end(),
          [&](const Record& each) { return order_prefix(each, records.back(), keys_) < 0; });
      BRAID_TRY(accumulate({records.begin(), last}));
      if (last != records.begin()) BRAID_TRY(finish_groups());
      BRAID_TRY(accumulate({last, records.end()}));
      if (!by_key_.is_done() && order_prefix(*last, by_key_.peek(), keys_) != 0)
        BRAID_TRY(finish_groups());
    }
    BRAID_TRY(finish_groups());
    return by_number_.sort();
  }

  Result<Batch> next() override {
    BRAID_ASSIGN(const auto records, by_number_.next_batch());
    Batch out = outer_;
    out.size = records.size();
    std::size_t position = 0;
    for (const algebra::Binding& key : aggregate_.keys)
      out.set(key.slot, column_at(records, position++));
    for (const algebra::Aggregate::Call& call : aggregate_.calls)
      out.set(call.slot, column_at(records, position++));
    return out;
  }

  std::size_t bytes_per_row() const override {
    // Rows of groups in memory, and nulls, need no space. The rows so far predict their share.
    return rows_ == 0 ? 0
                      : (by_key_.encoded_bytes() + by_value_.encoded_bytes()) /
                            static_cast<std::size_t>(2 * rows_);
  }

 private:
  bool is_full() const { return group_bytes_ >= memory_share(context_); }

  Result<std::vector<ColumnPointer>> evaluate(const Batch& batch) {
    std::vector<ColumnPointer> columns;
    for (const algebra::Binding& key : aggregate_.keys) {
      BRAID_ASSIGN(columns.emplace_back(), context_.evaluator.evaluate(key.value, batch));
    }
    columns.push_back(number_rows(rows_, batch.size));
    const ColumnPointer weights = product_of(aggregate_.weights, batch);
    columns.push_back(weights ? weights : datum::share(Column::constant(Datum::integer(1))));
    for (const algebra::Aggregate::Call& call : aggregate_.calls) {
      BRAID_ASSIGN(const auto arguments, context_.evaluator.evaluate(call.arguments, batch));
      columns.insert(columns.end(), arguments.begin(), arguments.end());
    }
    return columns;
  }

  /// Moves the arguments of DISTINCT calls to `by_value_`, and leaves nulls, which calls ignore.
  Status extract_distinct(Record& record) {
    for (std::size_t i = 0; i < aggregate_.calls.size(); ++i) {
      const algebra::Aggregate::Call& call = aggregate_.calls[i];
      const auto arguments = std::span(record).subspan(first_argument_[i], call.arguments.size());
      if (!call.is_distinct || arguments.empty() || arguments[0].is_null()) continue;
      Record value(record.data(), record.data() + keys_);
      value.reserve(keys_ + arguments.size() + 2);
      value.push_back(Datum::natural(i));
      for (Datum& argument : arguments) value.push_back(std::exchange(argument, {}));
      value.push_back(record[keys_]);
      BRAID_TRY(by_value_.add(value));
    }
    return Unit{};
  }

  /// Adds the first occurrence of each value as a row of weight 0 that no other call sees.
  Status restore_distinct() {
    BRAID_TRY(by_value_.sort());
    while (!by_value_.is_done()) {
      BRAID_ASSIGN(const Record value, by_value_.next_distinct());
      const std::size_t first = first_argument_[static_cast<std::size_t>(value[keys_].bits())];
      Record record(width_);
      std::copy_n(value.begin(), keys_, record.begin());
      record[keys_] = value.back();
      record[keys_ + 1] = Datum::integer(0);
      std::copy(&value[keys_ + 1], &value.back(), &record[first]);
      BRAID_TRY(by_key_.add(record));
    }
    return Unit{};
  }

  Status accumulate(std::span<const Record> records) {
    if (records.empty()) return Unit{};
    std::vector<ColumnPointer> columns(width_);
    for (std::size_t i = 0; i < width_; ++i) columns[i] = column_at(records, i);
    BRAID_ASSIGN(Selection found, groups_.insert(std::span(columns).first(keys_), records.size()));
    for (std::size_t row = 0; row < records.size(); ++row) {
      if (found[row] < first_rows_.size()) continue;
      first_rows_.push_back(records[row][keys_].bits());
      group_bytes_ += total_bytes(records[row]);
    }
    const auto groups = std::make_shared<const Selection>(std::move(found));
    for (std::size_t i = 0; i < aggregate_.calls.size(); ++i) {
      const algebra::Aggregate::Call& call = aggregate_.calls[i];
      const auto arguments = std::span(columns).subspan(first_argument_[i], call.arguments.size());
      CallInput input{{arguments.begin(), arguments.end()},
                      groups,
                      call.is_distinct ? nullptr : columns[keys_ + 1]};
      BRAID_TRY(groups_.call(i).remove_ignored(input));
      BRAID_TRY(groups_.call(i).add(input, groups_.group_count()));
    }
    return Unit{};
  }

  Status finish_groups() {
    const std::size_t count = groups_.group_count();
    if (count == 0) return Unit{};
    first_rows_.resize(count);  // without keys there is a group even for no rows
    std::vector<ColumnPointer> columns = groups_.keys_of(positions(0, count));
    columns.insert(columns.begin(), datum::share(Column(Type::integer, first_rows_)));
    for (std::size_t i = 0; i < aggregate_.calls.size(); ++i) {
      BRAID_ASSIGN(Column values, groups_.call(i).finish(count));
      columns.push_back(datum::share(std::move(values)));
    }
    clear_groups();
    return by_number_.add_rows(columns, count);
  }

  void clear_groups() {
    groups_.clear();
    first_rows_.clear();
    group_bytes_ = 0;
  }

  const algebra::Aggregate& aggregate_;
  const algebra::Aggregate plain_;
  const std::size_t keys_;
  /// The size of a record in `by_key_`, and where each call's arguments are in it.
  std::size_t width_ = keys_ + 2;
  std::vector<std::size_t> first_argument_;
  bool keeps_values_ = false;
  /// The slots of the enclosing relation.
  Batch outer_;
  std::int64_t rows_ = 0;

  Aggregator groups_;
  std::vector<std::int64_t> first_rows_;
  std::uint64_t group_bytes_ = 0;
  /// Keys, position of the call, its arguments, row number.
  Sorter by_value_;
  /// Keys, row number, weight, the arguments of all calls.
  Sorter by_key_;
  /// Number of the first row, keys, results.
  Sorter by_number_;
};

}  // namespace

StagePointer make_external_aggregate(Context& context, const Operator& op) {
  const algebra::Aggregate& aggregate = *algebra::as<algebra::Aggregate>(op);
  if (aggregate.keys.empty() && std::none_of(aggregate.calls.begin(), aggregate.calls.end(),
                                             [](const auto& call) { return call.is_distinct; }))
    return make_grouping(context, op);
  return std::make_unique<ExternalAggregate>(context, op);
}

}  // namespace braid::runtime::spill
