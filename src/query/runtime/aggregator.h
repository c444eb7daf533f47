// SPDX-License-Identifier: Apache-2.0
// The groups of an Aggregate and the state of its calls.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "query/runtime/group_table.h"
#include "query/runtime/node_memo.h"

namespace braid::runtime {

/// Some rows for one call.
struct CallInput {
  std::vector<ColumnPointer> arguments;
  std::shared_ptr<const Selection> groups;
  /// For how many rows each one stands; null if for one.
  ColumnPointer weights;
};

/// One call, for all groups.
class CallState {
 public:
  /// Unless `is_grouped`, all rows are in group 0.
  CallState(const algebra::Aggregate::Call& call, Context& context, bool is_grouped = true);

  /// Evaluates the arguments, and applies remove_ignored().
  Result<CallInput> input_of(const Batch& batch, std::shared_ptr<const Selection> groups,
                             ColumnPointer weights);
  /// Removes nulls, and for DISTINCT the values that it has seen.
  Status remove_ignored(CallInput& input);
  Status add(const CallInput& input, std::size_t group_count);
  /// See datum::Accumulator.
  bool can_merge(const CallInput& input) const;
  Status merge(CallState& other, const Selection& groups, std::size_t group_count);
  Result<Column> finish(std::size_t group_count);
  std::size_t values_seen() const { return seen_.size(); }

 private:
  const algebra::Aggregate::Call& call_;
  Context& context_;
  const bool is_grouped_;
  std::unique_ptr<datum::Accumulator> accumulator_;
  Counts counts_;
  GroupTable seen_;
  datum::Reservation memory_;
};

class Aggregator {
 public:
  Aggregator(Context& context, const algebra::Aggregate& aggregate);

  void clear();
  /// groups_of(), followed by all calls.
  Status add(const Batch& batch);

  /// The group of each row. New groups are numbered in order.
  Result<std::shared_ptr<const Selection>> groups_of(const Batch& batch);
  Result<Selection> insert(std::span<const ColumnPointer> keys, std::size_t rows) {
    return groups_.insert(keys, rows);
  }
  Selection find(std::span<const ColumnPointer> keys, std::size_t rows) const {
    return groups_.find(keys, rows);
  }
  std::vector<ColumnPointer> keys_of(const Selection& groups) const;
  std::size_t group_count() const { return aggregate_.keys.empty() ? 1 : groups_.size(); }
  /// Of all its hash tables.
  std::size_t entries() const;
  CallState& call(std::size_t position);

 private:
  Result<Selection> hash_rows(const Batch& batch);

  Context& context_;
  const algebra::Aggregate& aggregate_;
  GroupTable groups_;
  std::vector<std::unique_ptr<CallState>> calls_;
  /// Set if all keys depend on this slot alone. The group of a node there is computed once.
  std::optional<Slot> key_source_;
  NodeMemo memo_;
  /// The groups of the last batch, if there are no keys.
  std::shared_ptr<const Selection> zeros_;
};

}  // namespace braid::runtime
