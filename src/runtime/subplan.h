// SPDX-License-Identifier: Apache-2.0
// Runs a nested relation for the rows of a batch: for all of them at once if its operators treat
// rows independently, and otherwise once for each row.
// Layer: runtime. Threads: one.
#pragma once

#include <vector>

#include "runtime/pipeline.h"

namespace braid::runtime {

class Subplan {
 public:
  Subplan(Context& context, const algebra::Relation& relation);

  void start(const Batch& outer);
  /// An empty batch after the last. Its origins are rows of `outer`, and never decrease.
  Result<Batch> next();
  /// For each row, 1 if the relation has a result.
  Result<std::vector<std::uint8_t>> exists(const Batch& outer);

 private:
  Context& context_;
  Pipeline pipeline_;
  const algebra::SlotSet used_;
  bool is_row_by_row_ = false;
  /// Whether equal outer rows have equal results.
  bool is_pure_ = true;
  /// Whether exists() may skip the results after the first, and any error that they would cause.
  bool may_stop_early_ = true;

  Batch argument_;
  /// The outer row that is running; with all rows at once, 0 until they are done.
  std::size_t row_ = 0;
  bool is_running_ = false;
  std::vector<std::uint8_t> found_;
};

}  // namespace braid::runtime
