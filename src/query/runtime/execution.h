// SPDX-License-Identifier: Apache-2.0
// One run of a planned statement on a snapshot: the entry to this layer.
// Layer: runtime. Threads: one at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/env/crew.h"
#include "braid/warning.h"
#include "query/plan/printer.h"
#include "query/runtime/pipeline.h"

namespace braid::runtime {

using Rows = std::vector<std::vector<Value>>;

/// The approximate memory of a value, in bytes.
inline std::uint64_t size_of(const Value& value) { return base::memory_of(value); }

class Execution {
 public:
  /// `plan` comes from make_plan(). It outlives the execution, as does what `source` refers to.
  Execution(const algebra::Statement& plan, Source source, Request request);

  // After an error, only counters() may be called.
  /// The next rows of the result; none after the last.
  Result<Rows> next();
  /// All remaining rows. They count against the memory limit.
  Result<Rows> collect();
  using BatchReader = std::function<Status(const algebra::Statement&, Context&, Pipeline&)>;
  /// Instead of next(), for a reader that builds no rows. `read` takes all batches. It is called
  /// again if the execution starts anew in order to spill.
  Status read_batches(const BatchReader& read);
  /// What a writing statement changes. Requires: all rows have been read. `type_error` if one of
  /// its comparisons can never match.
  Result<table::BuiltChanges> changes(table::MutationBuilder builder, const env::Crew& crew = {});

  /// The plan with the rows that each operator has returned. Requires: Request::wants_profile.
  std::vector<algebra::PlanStep> profile();
  const std::vector<Warning>& warnings() const { return context_.warnings; }
  const Counters& counters() { return context_.counters(); }
  StatementCounts counts() const {
    return context_.writer ? context_.writer->counts() : StatementCounts();
  }

 private:
  // These leave the time outside next() out of the time limit, under Request::has_bolt_results.
  void pause_clock();
  void resume_clock();
  void note_failure(const Error& error);
  /// Appends some rows; none after the last.
  Status fetch(Rows& out);
  /// fetch(). If the operators leave no memory for the result, starts again and lets them spill.
  Status fetch_or_restart(Rows& out);

  const algebra::Statement& plan_;
  Context context_;
  Pipeline pipeline_;
  Batch batch_;
  std::size_t batch_row_ = 0;
  std::uint64_t result_rows_ = 0;
  bool has_returned_rows_ = false;
  /// The budget already leaves out the time up to here. Unset if all time counts.
  std::optional<std::int64_t> skipped_until_ns_;
  datum::Reservation result_memory_;
  /// Evaluator::check_parameters().
  Status are_parameters_fit_;
};

}  // namespace braid::runtime
