// SPDX-License-Identifier: Apache-2.0
// What a worker does to the graph. `braid work run` takes these steps itself, or has the graph's
// server take them through the operation `work step`.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/work.h"
#include "engine/operations/call.h"
#include "engine/operations/work/worker_state.h"

namespace braid::ops::work_group {

inline constexpr std::string_view kSteps[] = {"commit", "renew", "poll"};
inline constexpr Field kStep{.name = "step",
                             .help = "What to do",
                             .choices = kSteps,
                             .is_required = true,
                             .is_positional = true};
inline constexpr Field kWorkerState{.name = "state",
                                    .type = FieldType::kJson,
                                    .placeholder = "JSON",
                                    .help = "The result of the previous step",
                                    .default_value = "{}"};

struct WorkerOptions {
  std::string tenant;
  work::ClaimOptions claim;
  /// Its branch is the one that attempts start from and merge into.
  WriteOptions write;
  bool drains = false;
  bool uses_branches = false;
  /// 0: none.
  std::int64_t timeout_ms = 0;
  std::optional<std::uint64_t> fatal_status = {};
};

/// The fields that `work run` and `work step` share.
std::vector<Field> worker_fields();
WorkerOptions worker_options(const Arguments& arguments);

/// Makes the attempt end as a failure that may be retried.
void fail_attempt(Attempt& attempt, std::string_view reason);

class WorkerSteps {
 public:
  explicit WorkerSteps(const Call& call);

  const WorkerOptions& options() const { return options_; }
  /// Ends the attempt of `state` and, unless it is stopping, begins the next.
  Status commit(Graph& graph, WorkerState& state) const;
  /// Whether the lease was still held.
  Result<bool> renew(Graph& graph, const Attempt& attempt) const;
  /// Whether commit() would do anything.
  Result<bool> needs_writer(const Graph& graph) const;

 private:
  /// A worker without branches needs no permission on any.
  bool matters(const Error& of_branch) const {
    return options_.uses_branches || of_branch.code() != ErrorCode::denied;
  }
  Status begin_attempt(const Graph& graph, work::Queues& queues, WorkerState& state) const;
  Result<Receipt> commit_end(Graph& graph, Attempt& attempt) const;
  /// Returns the item as it is reported.
  Result<work::Item> end_attempt(Graph& graph, Attempt& attempt) const;

  const Call& call_;
  const WorkerOptions options_;
  /// For the writes that address no branch.
  WriteOptions write_;
};

}  // namespace braid::ops::work_group
