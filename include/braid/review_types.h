// SPDX-License-Identifier: Apache-2.0
// Merge requests, their comments, and the protection of a branch (review.h).
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/merge.h"

namespace braid::review {

/// The name of the domain in outbox events and in Graph::domain_log().
inline constexpr const char* kDomain = "review";

/// Beyond these limits, a call fails with `resource_limit`.
inline constexpr std::size_t kTitleBytesMax = 512;
/// Of a description, a comment or the query of a check.
inline constexpr std::size_t kTextBytesMax = std::size_t{64} << 10U;
/// Of one request. Verdicts without text are accepted beyond it.
inline constexpr std::size_t kCommentsMax = 2'000;
inline constexpr std::size_t kReviewersMax = 256;
inline constexpr std::size_t kChecksMax = 64;
/// A check that runs longer fails.
inline constexpr std::uint64_t kCheckTimeMsMax = 60'000;
inline constexpr std::size_t kCheckRowsReported = 20;
inline constexpr std::size_t kCommitsReported = 250;
/// For so long, a request whose conflicts are being resolved holds its rows.
inline constexpr std::int64_t kHoldMs = std::int64_t{15} * 60'000;

/// The condition that has no query.
inline constexpr const char* kAdditions = "additions";
/// Request::allowed_by if no condition was needed.
inline constexpr const char* kApprovals = "approvals";
/// The actor of what the merge queue writes.
inline constexpr const char* kQueueActor = "merge-queue";

/// The numbers of both enumerations are stored.
enum class State : std::uint8_t { kOpen = 0, kMerged = 1, kClosed = 2 };
enum class Verdict : std::uint8_t { kNone = 0, kApprove = 1, kReject = 2, kWithdraw = 3 };

inline constexpr std::string_view kStateNames[] = {"open", "merged", "closed"};
inline constexpr std::string_view kVerdictNames[] = {"comment", "approve", "reject", "withdraw"};
constexpr std::string_view name_of(State state) {
  return kStateNames[static_cast<std::size_t>(state)];
}
constexpr std::string_view name_of(Verdict verdict) {
  return kVerdictNames[static_cast<std::size_t>(verdict)];
}

/// What the merge queue has done with the head of a request's source. The numbers are stored.
enum class QueueState : std::uint8_t {
  kNone = 0,
  /// It has not decided yet.
  kWaiting = 1,
  /// It has left the request to a person.
  kReferred = 2,
  /// The work must be done again on the present target.
  kSentBack = 3,
};
inline constexpr std::string_view kQueueStateNames[] = {"", "waiting", "referred", "sent_back"};
constexpr std::string_view name_of(QueueState state) {
  return kQueueStateNames[static_cast<std::size_t>(state)];
}

/// Who did something, and when.
struct Signature {
  /// As in CommitInfo.
  std::string principal = {};
  std::optional<std::string> actor = {};
  std::int64_t time_ms = 0;
};

/// The last approval or rejection of one reviewer.
struct Review {
  Signature by;
  Verdict verdict = Verdict::kApprove;
  /// The head of the source and the merge base when it was given.
  CommitId commit = {};
  std::optional<CommitId> base = {};
  /// False once the source has moved; for an approval, also once the merge base has, and while
  /// its actor could not give it again.
  bool counts = false;
};

struct Request {
  /// From 1.
  std::uint64_t number = 0;
  std::string title = {};
  std::string description = {};
  std::string source = {};
  std::string target = {};
  /// A request counts as closed once either branch is deleted.
  State state = State::kOpen;
  Signature opened = {};
  /// Absent while it is open, and if an earlier release deleted a branch.
  std::optional<Signature> ended = {};
  /// The head of the source and the merge base: now, or when the request ended.
  std::optional<CommitId> commit = {};
  std::optional<CommitId> base = {};
  std::optional<CommitId> merge_commit = {};
  std::vector<Review> reviews = {};
  std::uint64_t comment_count = 0;
  /// What the target's protection requires: now, or when the request was merged.
  std::uint64_t approvals_required = 0;
  std::vector<std::string> checks = {};
  QueueState queue = QueueState::kNone;
  /// Why the queue has referred it or sent it back.
  std::string queue_reason = {};
  /// If the queue has merged it, the name of the condition that allowed that, or kApprovals.
  std::string allowed_by = {};
};

/// A comment, or a verdict with its optional text.
struct Comment {
  /// From 1 within the request.
  std::uint64_t id = 0;
  Signature by = {};
  /// The head of the source when it was written.
  std::optional<CommitId> commit = {};
  Verdict verdict = Verdict::kNone;
  std::string text = {};
  std::optional<RowName> row = {};
  /// Its text and row were removed.
  bool is_deleted = false;
};

/// A read that must return no rows on the merged result. It may use the parameters $base and
/// $source, which are commit ids.
struct Check {
  std::string name;
  std::string query;
  /// kCypher or kGq.
  Language language = Language::kCypher;
  friend bool operator==(const Check&, const Check&) = default;
};

struct Protection {
  std::string branch = "main";
  std::uint64_t approvals = 1;
  std::vector<Check> checks = {};
  /// Actors who have committed to the source cannot approve.
  bool needs_independent = false;
  /// If there are any, a queue merges each request that has its approvals or passes one of them.
  /// The query of kAdditions is empty.
  std::vector<Check> conditions = {};
};

enum class CheckOutcome : std::uint8_t { kPassed, kFailed, kNotRun };

struct CheckResult {
  std::string name;
  /// The first kCheckRowsReported rows, and the warnings of the query.
  QueryResult found = {};
  bool has_more_rows = false;
  std::optional<Error> error = {};

  bool passed() const { return !error && found.rows.empty(); }
  /// False for a caller with row rules. `error` then says so.
  bool was_run() const {
    const std::string* const reason = error ? error->detail("reason") : nullptr;
    return reason == nullptr || *reason != "row_rules";
  }
  CheckOutcome outcome() const {
    if (!was_run()) return CheckOutcome::kNotRun;
    return passed() ? CheckOutcome::kPassed : CheckOutcome::kFailed;
  }
};

/// Why a request cannot be merged.
struct Blocker {
  /// "not_open", "source_moved", "rejected", "approvals", "no_changes", "merge_bases", "renamed",
  /// "held", "conflicts" or "checks". From check() also "unmergeable", "stale_revert", "fence",
  /// "permission" and "schema_policy", for which merge() has other errors.
  std::string reason;
  std::string message;
  std::string remedy;
  /// Internal: `remedy` for an interface that has other names for the commands.
  std::string marked = {};
};

/// What merge() would do now.
struct Readiness {
  /// Empty if it would succeed.
  std::vector<Blocker> blockers = {};
  MergeResult plan = {};
  /// Empty if there is no merged result to check.
  std::vector<CheckResult> checks = {};
};

/// A type or property that is dropped while it holds data.
struct DroppedData {
  std::string type;
  bool is_edge = false;
  /// Empty for a whole type.
  std::string property = {};
  /// The rows of the type, or those with a value of the property.
  std::uint64_t rows = 0;
};

/// The values of one property that differ among the updated rows.
struct PropertyChange {
  std::string type;
  bool is_edge = false;
  std::string property = {};
  /// The rows that gain a value, get another one, and lose theirs.
  std::uint64_t added = 0;
  std::uint64_t changed = 0;
  std::uint64_t cleared = 0;
};

/// A part of a proposal that is to be undone.
struct Discard {
  /// As a diff names them. A schemaless row may also be named by its label and key.
  std::vector<RowName> rows;
  /// Empty: the whole rows.
  std::vector<std::string> properties = {};
  std::string target = "main";
};

/// Which rows are to be joined, besides those that are equal under a unique constraint.
struct Join {
  std::string target = "main";
  std::vector<RowPair> pairs = {};
  /// Also pairs edges whose ids MERGE did not derive.
  bool all_edges = false;
  bool dry_run = false;
};

/// What a source has changed since its merge base.
struct Changes {
  std::vector<TypeChange> totals = {};
  std::vector<SchemaChange> schema = {};
  std::vector<DroppedData> dropped = {};
  /// The newest kCommitsReported commits that the base lacks, newest first.
  std::vector<CommitInfo> commits = {};
  bool has_more_commits = false;
  std::vector<PropertyChange> properties = {};
};

}  // namespace braid::review
