// SPDX-License-Identifier: Apache-2.0
// The records of a staged write besides the commit itself: it is armed, perhaps confirmed, taken
// over, rolled back (docs/decisions/0013). What they do to the heads and the state, when committed
// and when replayed.
//
// Invariants
//   C13 From arming on, a reserved key is used by whoever holds the intent, in its present epoch,
//       and by nobody else.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/log.h"
#include "storage/manifest/intent.h"
#include "txn/commit/prepared_change.h"
#include "txn/commit/replay.h"

namespace braid::commit {

/// What recovery found of a staged write, and so did with it.
enum class FoundWrite : std::uint8_t {
  owned = 0,      ///< nothing: its owner is there, and moves it
  no_effect = 1,  ///< armed, and no file
  partial = 2,    ///< armed, with files
  confirmed = 3,  ///< all that it said
  foreign = 4,    ///< confirmed, but a file is missing or is not what was confirmed
};
std::string_view name_of(FoundWrite found);

/// Section `intent`: one step.
struct IntentStep {
  Ulid operation;
  /// After the step. One more than before: another has taken over with it.
  std::uint64_t epoch = 1;
  /// After the step. The same as before: it was taken over, and no more.
  manifest::IntentPhase phase = manifest::IntentPhase::armed;
  FoundWrite found = FoundWrite::owned;
  /// The error for which it is rolled back, by the name of its code; empty otherwise.
  std::string reason;
  friend bool operator==(const IntentStep&, const IntentStep&) = default;
};
std::string encode(const IntentStep& step);
/// `corrupt` unless it is exactly what encode() makes.
Result<IntentStep> decode_intent_step(std::string_view bytes);

/// Section `prepared`: what of a PreparedChange is neither in its batch nor in its files.
struct ConfirmedChange {
  CommitId commit;
  /// Its branch is the batch's.
  Token token;
  std::optional<CommitId> if_commit;
  bool key_is_callers = false;
  table::RowCounts counts;
  std::vector<manifest::TableCounts> tables;
  table::Footprint footprint;
  Reliance reliance = Reliance::kAnyRow;
  /// The encoded table::CommitFootprint, if the change has one.
  std::string commit_footprint = {};
};
/// More bytes of keys than that are not confirmed: tables take their place, which may cost false
/// conflicts after a crash.
inline constexpr std::size_t kConfirmedKeysBytesMax = std::size_t{1} << 20;
ConfirmedChange confirmed_of(const PreparedChange& change);
std::string encode(const ConfirmedChange& change);
/// `corrupt` unless it is exactly what encode() makes.
Result<ConfirmedChange> decode_confirmed(std::string_view bytes);

/// A step to be taken, and its record.
struct IntentRequest {
  IntentStep step;
  log::RecordDraft draft;
  /// Of one that is to be armed: whose key it reserves; outlives the request.
  const MutationBatch* batch = nullptr;
  /// Of any other: where it must stand, or `fenced`.
  manifest::IntentPhase from = manifest::IntentPhase::armed;
};
IntentRequest arm_request(const Ulid& operation, const MutationBatch& batch, env::Random& random);
/// Requires: staged, with an intent that is armed.
IntentRequest confirm_request(const PreparedChange& change, env::Random& random);
IntentRequest move_request(IntentStep step, manifest::IntentPhase from, env::Random& random);

/// `fenced` {operation_id} unless the intent is where the request expects it, and may take the
/// step.
Status check_intent_step(const Heads& heads, const IntentRequest& request);
/// `busy` {operation_id}.
Error key_is_reserved(const manifest::Intent& by);
/// C13. `busy` {operation_id} for a key that another intent reserves, `idempotency_conflict` if for
/// another request; `fenced` if the intent that `holder` names is not there any more.
Status check_reservation(const Heads& heads, const log::CommitLog& log, const MutationBatch& batch,
                         const std::optional<IntentHolder>& holder);
/// Moves the heads over a step and appends its effects. `corrupt` unless it goes on from where the
/// heads are (M6, M7). `batch_id`: of one that is armed.
Status advance_intent(Heads& heads, const IntentStep& step, const base::Digest& batch_id,
                      Position position, std::vector<state::StateWrite>& writes);
/// The record at `position` used the key: whoever reserved it has come to its end.
void retire_intent(Heads& heads, const base::Digest& batch_id, Position position,
                   std::vector<state::StateWrite>& writes);
/// advance_intent() of a record of its types; `corrupt` as decode_commit().
Status apply_intent(const log::Record& record, const GraphId& graph, Heads& heads,
                    std::vector<state::StateWrite>& writes);

/// Of a record of type intent_armed. `corrupt` as decode_commit().
Result<MutationBatch> decode_armed(const log::Record& record, const GraphId& graph);
/// Of any record of an intent.
Result<IntentStep> decode_step(const log::Record& record);
/// The change as it was confirmed, to be committed by whoever holds the intent. It lacks what rows
/// of its fragments leave in the state beside themselves (built.changes.tables).
Result<PreparedChange> read_confirmed(const log::CommitLog& log, const manifest::Intent& intent,
                                      const schema::Schema& schema, env::Random& random);

}  // namespace braid::commit
