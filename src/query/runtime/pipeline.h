// SPDX-License-Identifier: Apache-2.0
// Runs a relation, one batch at a time. Its stack depth does not depend on the number of operators.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

inline constexpr std::uint64_t kBatchesBetweenForecasts = 32;

class Pipeline {
 public:
  /// The relation is planned, and outlives the pipeline.
  /// `runs_once`: start() is called once, so that parts of it may run on several threads.
  Pipeline(Context& context, std::span<const Operator> relation, bool runs_once = false);

  /// Begins a run with these rows, and abandons any earlier one.
  void start(Batch argument);
  /// Stage::restrict_to() for the first operator.
  void restrict_to(RowRange range) {
    may_restart_ = false;  // the pipeline around the segment does
    steps_.front().stage->restrict_to(range);
  }
  /// Stage::counts() for a relation of one operator.
  Result<Counts> count(const Batch& argument);
  /// Stage::rows_ahead() for the operators from `first` on.
  double rows_from(std::size_t first, double more_input) const {
    return rows_ahead(first, steps_.size(), more_input);
  }
  /// An empty batch after the last.
  Result<Batch> next();
  /// If spilling may avoid this error, begins the run again with external stages and returns true.
  /// next() does so itself until it has returned a row.
  bool restart_after(const Error& error);
  /// `resource_limit` if the rows that are certain to come cannot be kept at so many bytes each.
  Status check_room(std::size_t bytes_per_row) { return check_room(steps_.size(), bytes_per_row); }

 private:
  struct Step {
    StagePointer stage;
    /// Null for a barrier or a parallel segment.
    const Operator* op = nullptr;
    std::uint64_t input_bytes = 0;
    std::uint64_t batches = 0;
  };

  void make_steps();
  Result<Batch> advance();
  Status check_room(std::size_t position, std::size_t bytes_per_row);
  double rows_ahead(std::size_t first, std::size_t end, double more_input) const;
  void measure(const Operator& op, std::size_t rows);
  Status push(std::size_t position, Batch batch);
  Status count_input(Step& step, std::uint64_t bytes);

  Context& context_;
  const std::span<const Operator> relation_;
  const bool runs_once_;
  /// The statement's thread contexts that are older than this pipeline.
  const std::size_t older_threads_;
  bool is_external_ = false;
  bool may_restart_ = false;
  bool has_returned_rows_ = false;
  Batch restart_argument_;
  std::shared_ptr<const SideEffects> restart_effects_;
  /// The first step that has an algebra::Effect. A limit after it does not end its input early.
  std::size_t first_effect_ = SIZE_MAX;
  std::vector<Step> steps_;
  Batch argument_;
  /// The last stage whose input has ended. Those before it are done.
  std::size_t source_ = 0;
  std::uint64_t input_bytes_ = 0;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
