// SPDX-License-Identifier: Apache-2.0
// Runs a relation, one batch at a time. Its stack depth does not depend on the number of operators.
// Layer: runtime. Threads: one.
#pragma once

#include <vector>

#include "runtime/stages/stage.h"

namespace braid::runtime {

inline constexpr std::uint64_t kBatchesBetweenForecasts = 32;

class Pipeline {
 public:
  /// The relation is planned, and outlives the pipeline.
  Pipeline(Context& context, const algebra::Relation& relation);

  /// Begins a run with these rows, and abandons any earlier one.
  void start(Batch argument);
  /// An empty batch after the last.
  Result<Batch> next();
  /// `resource_limit` if the rows that are certain to come cannot be kept at so many bytes each.
  Status check_room(std::size_t bytes_per_row) { return check_room(steps_.size(), bytes_per_row); }

 private:
  struct Step {
    StagePointer stage;
    /// Null for a barrier.
    const Operator* op = nullptr;
    std::uint64_t input_bytes = 0;
    std::uint64_t batches = 0;
  };

  Status check_room(std::size_t position, std::size_t bytes_per_row);
  Status push(std::size_t position, Batch batch);
  Status count_input(Step& step, std::uint64_t bytes);

  Context& context_;
  std::vector<Step> steps_;
  Batch argument_;
  /// The last stage whose input has ended. Those before it are done.
  std::size_t source_ = 0;
  std::uint64_t input_bytes_ = 0;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
