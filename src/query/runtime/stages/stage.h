// SPDX-License-Identifier: Apache-2.0
// A stage is the running state of one operator. Stages do not call each other: a Pipeline moves
// batches between them, so a statement can pause after any batch.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "query/plan/analysis.h"
#include "query/runtime/context.h"
#include "query/runtime/weights.h"

namespace braid::runtime {

using algebra::Operator;

/// From `begin` up to `end`.
struct RowRange {
  std::uint64_t begin = 0;
  std::uint64_t end = UINT64_MAX;
};

/// The part of a stage's work that each thread of a parallel segment can do on its own rows.
class Combiner {
 public:
  /// What is left for the stage's own thread, which takes these in the order of the input.
  struct Rest {
    Batch rows = {};
    std::function<Status()> deliver = {};
  };
  virtual ~Combiner() = default;
  /// Gets some of the input, in order.
  virtual Result<Rest> take(Batch batch) = 0;
  /// Runs on the stage's thread, after every Rest.
  virtual Status finish() { return Unit{}; }
};

class Stage {
 public:
  Stage(Context& context, const Operator& op) : context_(context), op_(op) {}
  virtual ~Stage() = default;
  Stage(const Stage&) = delete;
  Stage& operator=(const Stage&) = delete;

  /// Prepares a new run of the relation, which starts with `argument`.
  virtual void reset(const Batch& /*argument*/) { input_ = {}; }
  /// Takes a batch that is not empty. Requires: next() has returned an empty batch since the last.
  virtual Status push(Batch batch) = 0;
  /// No more input follows.
  virtual Status finish() { return Unit{}; }
  /// An empty batch once the input so far is used up. By default, `input_` as push() left it.
  virtual Result<Batch> next() { return std::exchange(input_, {}); }
  /// Whether more input cannot change the output.
  virtual bool is_satisfied() const { return false; }

  /// Null if it has none. `thread` is the context in which the combiner runs.
  virtual std::unique_ptr<Combiner> make_combiner(Context& /*thread*/) { return nullptr; }
  /// Of a Scan: limits it to these positions in the row numbers of all its tables.
  virtual void restrict_to(RowRange /*range*/) {}
  /// Of an Expand that counts, in place of next(): the count of each row that was pushed.
  virtual Result<Counts> counts() { return Counts(); }

  // Lower bounds, with which a query that cannot fit fails before it fills the memory.
  /// The rows that it has yet to return, if at least `more_input` rows are still to come.
  virtual double rows_ahead(double /*more_input*/) const { return 0; }
  /// The bytes that it keeps for each input row, in memory or in spill files.
  virtual std::size_t bytes_per_row() const { return 0; }

 protected:
  template <class Details>
  const Details& details() const {
    return *algebra::as<Details>(op_);
  }
  bool is_needed(Slot slot) const;
  /// Whether extend() has anything to copy.
  bool needs_parents() const;
  /// These rows of `input_`, without the columns that no later operator needs.
  Batch extend(const Selection& rows) const { return input_.gather(rows, op_.dropped); }

  /// The rows of `input_` whose count is not 0, with the count in `slot` if there is one.
  Batch take_counted(Counts counts, std::optional<Slot> slot);

  Context& context_;
  const Operator& op_;
  Batch input_;
};

/// A stage that makes any number of rows from each input row, and can stop between any two.
class RowExpander : public Stage {
 public:
  using Stage::Stage;
  Status push(Batch batch) final;
  Result<Batch> next() override;

 protected:
  /// Called once for each input batch. Discards any rows that an error has left behind.
  virtual Status prepare() = 0;
  virtual Status start(std::size_t row) = 0;
  /// Makes more rows for the input row; fewer than `room` if these are its last.
  virtual Result<std::size_t> produce(std::size_t room) = 0;
  /// Moves the columns of the rows that were made to the batch.
  virtual void attach(Batch& out) = 0;

  /// The input rows after the current one.
  double rows_left() const {
    return row_ < input_.size ? static_cast<double>(input_.size - row_ - 1) : 0;
  }

  /// Set by stages whose rows are costly: batches start small, in case a limit needs only few.
  bool starts_small_ = false;
  std::size_t row_ = 0;

 private:
  bool is_started_ = false;
  std::size_t batch_rows_ = 0;
};

using StagePointer = std::unique_ptr<Stage>;

// Each makes the stage for the operators that it names.
/// `filter`: the next operator, if it is one.
StagePointer make_scan(Context& context, const Operator& op, const algebra::Filter* filter);
StagePointer make_lookup(Context& context, const Operator& op);
StagePointer make_search(Context& context, const Operator& op);
StagePointer make_expand(Context& context, const Operator& op);
StagePointer make_path_search(Context& context, const Operator& op);
/// Filter, Project, Unwind, Limit, ProcedureCall.
StagePointer make_row_stage(Context& context, const Operator& op);
/// Join, Apply, Union.
StagePointer make_join(Context& context, const Operator& op);
/// Aggregate, Distinct.
StagePointer make_grouping(Context& context, const Operator& op);
/// `limit`: the next operator, if it is one.
StagePointer make_sort(Context& context, const Operator& op, const algebra::Limit* limit);
/// Create, Update, Delete, Merge.
StagePointer make_write(Context& context, const Operator& op);
StagePointer make_update(Context& context, const Operator& op);
/// Holds back all rows until its input ends.
StagePointer make_barrier(Context& context, const Operator& op);

/// The rows that a Limit keeps.
Result<RowRange> range_of(const algebra::Limit& limit, Context& context);

/// The node in a row of a column; kNoElement for null, and an error for any other value.
Result<Element> node_at(const Column& column, std::size_t row);
/// Replaces `out` by the edges, and elements of lists of edges, that a row has in these slots.
void edges_at(const Batch& batch, const Slots& slots, std::size_t row, std::vector<Element>& out);

StagePointer make_dynamic_match(Context& context, const Operator& op);
StagePointer make_merge(Context& context, const Operator& op);
/// Null if the paths themselves have to be searched.
StagePointer make_reachability(Context& context, const Operator& op);

}  // namespace braid::runtime
