// SPDX-License-Identifier: Apache-2.0
// Checkpoints: copies of the state that the log vouches for. A state that is lost is made again
// from the newest one and the records after it, not from the whole log (docs/formats/directory.md).
//
// Invariants
//   R4  A checkpoint becomes the state only if its files have the digest that its record names; and
//       then it is believed like any state (R1). Without one, only time is lost.
// Threads: one writer at a time; verify() also beside a writer of another process.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "storage/log/log.h"
#include "storage/state/state.h"
#include "txn/commit/checkpoint.h"

namespace braid::recovery {

/// What the newest checkpoint of the graph in `directory` that opens has applied, if that is beyond
/// `known`. Like a state, it proves that the log had that record (R3).
std::optional<state::Applied> checkpointed_beyond(Position known, env::Env& env,
                                                  const std::string& directory,
                                                  const GraphId& graph);

class Checkpoints {
 public:
  /// Those in `directory`, which need not be there. `env` and `log` outlive this.
  Checkpoints(env::Env& env, std::string directory, const log::CommitLog& log)
      : env_(env), directory_(std::move(directory)), log_(log) {}

  /// Makes the record durable, and returns its position.
  using Recorder = std::function<Result<Position>(const commit::Checkpoint&)>;
  /// Removes all but the newest whole one; then copies the state while it goes on, reads the whole
  /// copy, and has it recorded. Returns the record's position. `corrupt` for a damaged state;
  /// errors of `record` and of the file system.
  Result<Position> make(state::State& state, const Recorder& record) const;

  /// Where the log was when one was last made, or failed to be; 0: never. So a disk that has no
  /// room for one is not filled again by each process.
  Position last_attempt() const;

  /// What a crash has left.
  Status remove_unfinished() const;
  /// Of a state that is not trusted any more, no copy is.
  Status remove_all() const;
  Status remove_up_to(Position last) const;

  /// A state for writing at `state_directory`, from the newest checkpoint that gives one; else
  /// null, and the directory is to be destroyed. Requires: what is there may go.
  std::unique_ptr<state::State> restore(const std::string& state_directory) const;

  /// Tells of each one that is not what was recorded: `corrupt` {file}, or why it cannot be read.
  void verify(const std::function<void(const Error&)>& found) const;

 private:
  std::string path_of(Position record) const;
  /// Newest first; none if the directory cannot be read.
  std::vector<Position> list() const;
  /// `corrupt` unless `path` has the files that the record vouches for.
  Status check(const std::string& path, Position record) const;
  Result<commit::Checkpoint> examine(const std::string& path) const;
  Result<Position> add(state::State& state, const Recorder& record) const;
  Result<std::unique_ptr<state::State>> restore(Position record, const std::string& to) const;
  Status remove(Position record) const;
  /// The newest whole one stays.
  Status remove_all_but_one() const;

  env::Env& env_;
  const std::string directory_;
  const log::CommitLog& log_;
};

}  // namespace braid::recovery
