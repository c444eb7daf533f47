// SPDX-License-Identifier: Apache-2.0
// The record by which the log vouches for a copy of the state (docs/formats/records.md). It changes
// neither heads nor state.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "storage/log/record.h"
#include "storage/state/state.h"

namespace braid::commit {

struct Checkpoint {
  /// The last record that the copy reflects.
  state::Applied applied;
  /// Of the names and bytes of all its files.
  base::Digest files{};
  friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
};

std::string encode(const Checkpoint& checkpoint);
/// `corrupt` unless it is exactly what encode() makes.
Result<Checkpoint> decode_checkpoint(std::string_view bytes);

log::RecordDraft make_checkpoint(const Checkpoint& checkpoint, env::Random& random);
/// `corrupt` unless the record is one of a checkpoint of what came before it.
Result<Checkpoint> checkpoint_of(const log::Record& record);

}  // namespace braid::commit
