// SPDX-License-Identifier: Apache-2.0
// Analytics jobs, and the operations on them that Graph::commit() accepts. See job.h.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/domain.h"

namespace braid::job {

inline constexpr std::string_view kDomain = "job";
inline constexpr std::uint64_t kLeaseMsDefault = 60'000;
inline constexpr std::uint64_t kLeaseMsMax = std::uint64_t{7} * 86'400'000;
inline constexpr std::size_t kDefinitionBytesMax = 65'536;
inline constexpr std::size_t kReasonBytesMax = 4'096;

/// The jobs of a graph are numbered from 1.
using JobId = Id<struct JobIdTag>;

enum class State : std::uint8_t {
  kSubmitted,
  kRunning,
  kPublishing,
  kSucceeded,
  kFailed,
  kCancelled
};
inline constexpr std::array<std::string_view, 6> kStateNames = {
    "submitted", "running", "publishing", "succeeded", "failed", "cancelled"};
constexpr std::string_view state_name(State state) {
  return kStateNames[static_cast<std::size_t>(state)];
}
constexpr std::optional<State> state_named(std::string_view name) {
  for (std::size_t i = 0; i < kStateNames.size(); ++i) {
    if (kStateNames[i] == name) return static_cast<State>(i);
  }
  return std::nullopt;
}
constexpr bool has_ended(State state) { return state >= State::kSucceeded; }

/// What a job computes. Set either `algorithm` or `external`.
struct Definition {
  /// A built-in algorithm, such as "pagerank", in any case.
  std::string algorithm = {};
  /// A name by which external workers recognise the job.
  std::string external = {};
  /// The node types (or labels) and the edge types that the job reads. Empty: all.
  std::vector<std::string> types = {};
  std::vector<std::string> edges = {};
  /// The node properties that receive the result. An algorithm needs exactly one.
  std::vector<std::string> write = {};
  /// For the algorithm or the external worker.
  Value::Object options = {};
  /// The revision to read: the head of the job's branch, or a first-parent ancestor of it.
  std::string at = "HEAD";
};

struct Job {
  JobId id;
  Definition definition;
  /// Receives the result.
  std::string branch;
  CommitId pinned;
  State state = State::kSubmitted;
  /// The fencing token of the latest claim, which is also the number of claims.
  std::uint64_t token = 0;
  /// 0 unless the job is running or publishing.
  std::int64_t lease_until_ms = 0;
  std::int64_t submitted_ms = 0;
  std::int64_t updated_ms = 0;
  /// Why the job failed or was cancelled.
  std::string reason;
  /// The rows of the result that were written, and those whose nodes no longer existed.
  std::uint64_t written = 0;
  std::uint64_t skipped = 0;
};

/// Identifies one claim. It is valid until the job ends, is resumed or is claimed again. After
/// that, every operation that takes it fails with `fenced`.
struct Lease {
  JobId job;
  std::uint64_t token = 0;
};

/// `busy` while another lease has not expired; `precondition_failed` if the job has ended.
DomainRequest claim_request(JobId id, std::uint64_t lease_ms = kLeaseMsDefault);
DomainRequest renew_request(const Lease& lease, std::uint64_t lease_ms = kLeaseMsDefault);
/// Marks the job as succeeded. The rest of the transaction, on any branch, is its result.
DomainRequest publish_request(const Lease& lease);
DomainRequest fail_request(const Lease& lease, std::string_view reason);
/// `precondition_failed` if the job has succeeded or failed.
DomainRequest cancel_request(JobId id, std::string_view reason = {});
/// Deletes a job in any state, and revokes its lease. Its number is never used again. The values
/// that it has published stay in the graph.
DomainRequest delete_request(JobId id);

}  // namespace braid::job
