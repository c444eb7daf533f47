// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_unique_checks.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/row_errors.h"
#include "txn/write/sorted_uniques.h"

namespace braid::write {
namespace {

struct ValueTaker {
  std::string id;
  std::size_t ordinal = 0;
};

struct DuplicateValue {
  bool precedes(const std::optional<DuplicateValue>& other) const {
    return !other || std::tie(table, constraint, taker.id) <
                         std::tie(other->table, other->constraint, other->taker.id);
  }

  Error to_error(const LoadPlan& plan) const {
    BRAID_ASSIGN(const LoadRows::BlockRows rows, plan.rows.block_with(taker.ordinal));
    table::RowWrite write;
    rows.packed->read(taker.ordinal - rows.first_ordinal, write);
    table::RowChange change;
    BRAID_TRY(table::make_row(write, change.row));
    BRAID_ASSIGN(auto stored, plan.image.row(table, taker.id));
    if (stored) BRAID_TRY(table::lay_over(write, plan.options.build.mode, *stored, change));
    return table::not_unique({*write.type, change, taker.ordinal}, constraint, holder);
  }

  TableId table;
  std::uint32_t constraint = 0;
  ValueTaker taker;
  std::string holder;
};

/// Checks one range of values.
class UniqueJoin {
 public:
  explicit UniqueJoin(const LoadPlan& plan) : plan_(plan) {}

  Status run(const env::RecordSorter& sorter, const env::RecordSorter::Range& range) {
    std::uint64_t count = 0;
    BRAID_TRY(sorter.scan(range, [&](const env::RecordSorter::Record& record) -> Status {
      if (++count % kRowsPerPoll == 0) BRAID_TRY(plan_.options.go_on());
      if (record.key != key_) {
        BRAID_TRY(end_value());
        key_ = record.key;
        takers_.clear();
        is_given_up_ = false;
      }
      add(record);
      return Unit{};
    }));
    return end_value();
  }

  std::optional<DuplicateValue> violation;
  std::vector<std::string> keys;
  bool has_entries = false;

 private:
  void add(const env::RecordSorter::Record& record) {
    if (record.payload.empty()) {
      is_given_up_ = true;
      return;
    }
    takers_.push_back({std::string(record.payload), record.order});
    std::ranges::sort(takers_, {}, &ValueTaker::id);
    if (takers_.size() > 2) takers_.pop_back();
  }

  Status end_value() {
    if (takers_.empty()) return Unit{};
    has_entries = true;
    const TablePlan& table = *plan_.find(state::table_of_versioned_key(key_)->first);
    if (plan_.has_keys && !table.is_overwritten) keys.push_back(key_);
    const bool may_be_held = !is_given_up_ && table.stored.versions > 0;
    if (takers_.size() == 1 && !may_be_held) return Unit{};
    BRAID_ASSIGN(const auto key,
                 state::decode_unique_key(key_ + state::version_suffix(Position{1})));
    std::optional<std::string> holder;
    if (may_be_held) {
      BRAID_ASSIGN(holder, plan_.image.whole().unique_holder(key.table, key.constraint, key.tuple));
    }
    if (!holder && takers_.size() == 1) return Unit{};
    DuplicateValue found{key.table, key.constraint, takers_[holder ? 0 : 1],
                         holder.value_or(takers_[0].id)};
    if (found.precedes(violation)) violation = std::move(found);
    return Unit{};
  }

  const LoadPlan& plan_;
  std::string key_;
  /// The two with the lowest ids.
  std::vector<ValueTaker> takers_;
  bool is_given_up_ = false;
};

}  // namespace

Status UniqueChecks::Writer::add(const table::RowImage& row, std::size_t ordinal,
                                 std::string_view taker) {
  for (const std::uint32_t i : table::uniques_for(type_, row)) {
    if (const auto tuple = table::unique_tuple(type_, type_.uniques[i], row))
      BRAID_TRY(records_.add(
          {state::unique_version_prefix(type_.id, branch_, i, *tuple), ordinal, taker}));
  }
  return Unit{};
}

Result<std::shared_ptr<state::BulkEntries>> UniqueChecks::finish(table::Footprint& footprint) {
  BRAID_TRY(sorter_->finish(plan_.options.go_on));
  const auto ranges = sorter_->split({}, plan_.options.build.crew.threads());
  std::vector<UniqueJoin> joins(ranges.size(), UniqueJoin(plan_));
  BRAID_TRY(
      plan_.run(ranges.size(), [&](std::size_t i) { return joins[i].run(*sorter_, ranges[i]); }));
  std::optional<DuplicateValue> first;
  for (UniqueJoin& join : joins) {
    std::ranges::move(join.keys, std::back_inserter(footprint.keys));
    if (join.violation && join.violation->precedes(first)) first = join.violation;
  }
  if (first) return first->to_error(plan_);
  if (std::ranges::none_of(joins, &UniqueJoin::has_entries))
    return std::shared_ptr<state::BulkEntries>();
  return sorted_unique_entries(std::move(sorter_));
}

}  // namespace braid::write
