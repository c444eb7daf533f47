// SPDX-License-Identifier: Apache-2.0
// From a log and a state to the first root: finds out up to where the state can be trusted,
// rebuilds it when it cannot, and replays the rest.
//
// Invariants
//   R1  The state is believed only if the record at its position has the hash that it names;
//       otherwise it is thrown away and made again from the log.
//   R2  While rows are missing from a replay, because their files are gone and the record that
//       stands for them is still to come, the state has no branches: if the replay ends there,
//       whatever the reason, nobody believes the state.
//   R3  A state that is ahead of the log proves that the log has lost durable records (S2): nobody
//       opens the graph until the log is whole again or somebody has removed the state, and
//       each checkpoint that is ahead.
// Threads: one, before anything else uses the parts.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "base/env/env.h"
#include "braid/result.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/state/state.h"
#include "txn/commit/domain.h"
#include "txn/commit/replay.h"

namespace braid::recovery {

class Checkpoints;

/// Where replayed effects go.
enum class ReplayInto : std::uint8_t {
  state,    ///< applied: the handle may write
  overlay,  ///< kept in memory: the handle only reads
};

/// Whether the state must be replaced by the archive's image.
bool is_behind_image(const state::State& state, const log::CommitLog& log);

/// Whether a replay may go on from the state (R1, R2). Errors: of reading the log, which is for the
/// log to report.
Result<bool> is_believable(const state::State& state, const log::CommitLog& log);

/// `corrupt` {position, last} if the log ends before what a state has (R3).
Status check_for_loss(const state::Applied& applied, const log::CommitLog& log);

struct FoundState {
  /// Believable or not; null if there is none that opens.
  std::unique_ptr<state::State> state;
  /// The last record that the state at the directory has.
  Position known;
};
/// The state at `directory`, for writing. On a full disk, where it cannot be opened, an empty one
/// in memory: a cleanup must be able to make room.
Result<FoundState> find_state(env::Env& env, const std::string& directory, const GraphId& graph);
/// What was found, or a new one in its place where that cannot be believed (R1): from one of the
/// `checkpoints`, if given, or empty; in memory, if the disk has no room for one.
Result<std::unique_ptr<state::State>> keep_or_replace(std::unique_ptr<state::State> found,
                                                      env::Env& env, const std::string& directory,
                                                      const log::CommitLog& log,
                                                      const Checkpoints* checkpoints = nullptr);
struct ReadOnlyState {
  std::unique_ptr<state::State> state;
  /// What the state at the directory says that it has, believable or not.
  state::Applied claimed;
};
/// For a reader: the state at `directory` if it can be believed, else an empty one in memory.
ReadOnlyState open_state_read_only(env::Env& env, const std::string& directory,
                                   const log::CommitLog& log);

struct ReplayLimits {
  /// About how many effects go into the state at a time.
  std::size_t writes_max = 16'384;
  /// The last record, not before the state's; 0: the log's. `not_found` if the log ends before it.
  Position up_to = {};
};

/// Replays what the state lacks. `corrupt` if a record does not go on from what came before it, or
/// a fragment that is still needed cannot be read; `format_mismatch` for a domain that is not among
/// `domains`.
Result<std::shared_ptr<manifest::Root>> recover_root(const log::CommitLog& log,
                                                     std::shared_ptr<state::State> state,
                                                     ReplayInto into,
                                                     const table::FragmentSource& fragments,
                                                     const ReplayLimits& limits = {},
                                                     const commit::DomainSet& domains = {});

/// Moves the overlay of a follower's `root` into its own `state`. `effects` are those of all
/// records between the two.
Status apply_followed(commit::Followed effects, manifest::Root& root, state::State& state);

}  // namespace braid::recovery
