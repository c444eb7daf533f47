// SPDX-License-Identifier: Apache-2.0
// The record of an erasure (docs/formats/erasure.md).
//
// It does not name the erased rows, so replay cannot derive its effects. The writer passes them to
// the sequencer, and every other state store gets them from the archive's image.
// Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/record.h"
#include "storage/state/state.h"
#include "storage/table/layers.h"
#include "txn/commit/replay.h"

namespace braid::commit {

/// The state store's entry for table::Layers::erased_at(). It is also the prefix of the entries
/// for erased keys.
inline constexpr std::string_view kErasureKey = "y";

struct Erasure {
  std::string principal;
  std::string purpose;
  /// The pseudonym whose name was erased; empty if rows were.
  std::string erased_principal = {};
  std::uint64_t nodes = 0;
  std::uint64_t edges = 0;
  /// What the erased rows contribute to the content hash of main, which does not change.
  base::Hash128 hash_of_rows = {};
};

std::string encode(const Erasure& erasure);
Result<Erasure> decode_erasure(std::string_view bytes);
log::RecordDraft make_erasure(const Erasure& erasure, env::Random& random);
Result<Erasure> erasure_of(const log::Record& record);
/// `history_reclaimed` if the record erased rows and `layers` are from before that.
Status check_erasure_applied(const log::Record& record, const table::Layers& layers);
/// The value of kErasureKey; 0 without one.
Result<Position> erased_at(const state::State& state);

struct ErasureRequest {
  /// The last record before the group.
  Position based_on;
  /// The erasure record is the first.
  std::vector<log::RecordDraft> records;
  std::shared_ptr<const table::Layers> layers;
  std::vector<state::StateWrite> writes = {};
};

struct SequencerParts;
/// follow() after an unknown outcome. `pending` is the erasure that may be in the log, or null.
Result<Followed> follow_own_log(const SequencerParts& parts, const manifest::Root& root,
                                const ErasureRequest* pending);

}  // namespace braid::commit
