// SPDX-License-Identifier: Apache-2.0
// Runs a nested relation for the rows of a batch: for all of them at once if its operators treat
// rows independently, and otherwise once for each row.
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "query/runtime/node_memo.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/weights.h"

namespace braid::runtime {

class Subplan {
 public:
  Subplan(Context& context, const algebra::Relation& relation);

  void start(const Batch& outer);
  /// An empty batch after the last. Its origins are rows of `outer`, and never decrease.
  Result<Batch> next();
  /// For each row, 1 if the relation has a result.
  Result<Counts> exists(const Batch& outer) { return memoized(outer, &Subplan::find_any); }
  /// For each row, the number of its results, with their weights. Not to be mixed with exists().
  Result<Counts> count(const Batch& outer) { return memoized(outer, &Subplan::count_all); }

 private:
  Result<Counts> memoized(const Batch& outer, Result<Counts> (Subplan::*compute)());
  /// The one argument that varies, if the others have the values for which the memo was filled.
  std::optional<Slot> memo_key();
  Result<Counts> find_any();
  Result<Counts> count_all();

  Context& context_;
  Pipeline pipeline_;
  const algebra::SlotSet used_;
  bool is_row_by_row_ = false;
  /// Whether equal outer rows have equal results.
  bool is_pure_ = true;
  /// Whether exists() may skip the results after the first, and any error that they would cause.
  bool may_stop_early_ = true;

  Slots weights_;
  /// Whether the relation is one step that only counts, which is as fast as the memo.
  bool is_one_count_ = false;
  NodeMemo memo_;
  std::optional<std::vector<std::pair<Slot, Datum>>> fixed_arguments_;

  Batch argument_;
  /// The outer row that is running; with all rows at once, 0 until they are done.
  std::size_t row_ = 0;
  bool is_running_ = false;
  std::vector<std::uint8_t> found_;
};

}  // namespace braid::runtime
