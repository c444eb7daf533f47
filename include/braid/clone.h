// SPDX-License-Identifier: Apache-2.0
// Clones: offline copies of one branch, whose merges run in the origin
// (docs/user/versions/clones.md).
//
//   braid::clone_graph(braid::origin_at(team), "laptop", {.location = "/data/team"});
//   auto laptop = braid::Graph::open("laptop");
//   braid::push(*laptop, braid::origin_at(team));
//
// A transfer that is killed or fails can simply be repeated.
// Layer: admin.
// Threads: any. A clone runs one transfer at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid {

/// A request of a clone, in the format of docs/formats/clone-stream.md.
struct OriginRequest {
  /// Whether the origin needs a handle that can write.
  bool writes = false;
  /// Copies the bytes from an offset on, and returns 0 at the end.
  std::function<Result<std::size_t>(std::uint64_t offset, char* out, std::size_t size)> read = {};
  /// Fails once the transfer is cancelled.
  std::function<Status()> poll = {};
};
/// Carries a request to answer_clone() in the origin, and gives the answer to the sink.
using Origin = std::function<Status(const OriginRequest&, const ExportSink&)>;

/// Returns the origin for a graph that is open in this process.
Origin origin_at(const Graph& graph);
/// Answers one request with the rights of the handle. `read` returns 0 at the end. An error after
/// the start of the answer goes through `report`, which may be empty, and into the answer.
Status answer_clone(Graph& graph, bool writes,
                    const std::function<Result<std::size_t>(char* out, std::size_t size)>& read,
                    const ExportSink& sink, const std::function<Error(const Error&)>& report = {});

struct TransferOptions {
  /// The clone records this as the place of its origin, unless it is empty. It has no password.
  std::string location = {};
  /// An origin that authenticates its callers replaces the actor.
  std::string actor = "unknown";
  ProgressFunction progress = {};
  std::optional<Cancellation> cancellation = {};
};

struct CloneOptions : TransferOptions {
  /// The *target*: the branch of the origin that the clone copies.
  std::string branch = "main";
  /// Makes a replica. An actor who may not create a branch, or has row rules, gets one anyway.
  bool read_only = false;
  /// Makes a replica that stays at this revision.
  std::string at = {};
  /// The names of the clone's branches in the origin begin with this and a slash.
  std::string name = "clones";
  OpenOptions open = {};
};

struct PullOptions : TransferOptions {
  /// It is kFail, kOurs (the clone wins) or kTheirs.
  MergeStrategy strategy = MergeStrategy::kFail;
  /// As MergeOptions::keep_both.
  bool keep_both = false;
  /// They decide single conflicts of an earlier pull, and win over the strategy.
  std::vector<ConflictResolution> resolutions = {};
  /// If the origin has expired the clone's base, picks the unmerged commits onto a new download.
  bool rebase = false;
  /// Pins a replica to this revision. The name of the target ends the pin.
  std::string at = {};
};

struct PushOptions : TransferOptions {
  /// It is kFail, kOurs (the origin wins) or kTheirs.
  MergeStrategy strategy = MergeStrategy::kFail;
  bool keep_both = false;
  /// The fence of the merge into the target.
  std::optional<Fence> fence = {};
  /// Opens a merge request with this title instead of merging, or adds to the clone's open one.
  std::string request = {};
};

struct CloneStatus {
  std::string origin;
  std::string branch;
  /// The source of its merge requests, and the prefix of its branches. It is empty for a replica.
  std::string name;
  bool is_replica = false;
  bool is_pinned = false;
  /// The newest commit of the origin that the clone has.
  std::optional<CommitId> base = {};
  /// The time of the last download.
  std::int64_t pulled_ms = 0;
  /// The clone's commits that the target lacked at the last transfer, and those made since.
  std::uint64_t unmerged = 0;
};

struct TransferReport {
  /// Conflicts are not an error. `changes` and `receipt` are those of the clone for a pull, and
  /// of the origin for a push.
  MergeResult merge = {};
  /// The commits that the origin has replayed.
  std::uint64_t sent = 0;
  /// The number of the merge request, or 0.
  std::uint64_t request = 0;
  CloneStatus status = {};
};

/// Creates the clone in a directory, atomically. Errors: those of the origin; `already_exists`.
Result<TransferReport> clone_graph(const Origin& origin, std::string_view destination,
                                   const CloneOptions& options);
/// The result is absent unless the graph is a clone.
Result<std::optional<CloneStatus>> clone_status(const Graph& graph);
/// Merges the target into the clone. `history_reclaimed` if that needs PullOptions::rebase.
Result<TransferReport> pull(Graph& clone, const Origin& origin, const PullOptions& options = {});
/// Merges the clone into the target. `read_only` for a replica; `history_reclaimed` if the clone
/// must pull first.
Result<TransferReport> push(Graph& clone, const Origin& origin, const PushOptions& options = {});

}  // namespace braid
