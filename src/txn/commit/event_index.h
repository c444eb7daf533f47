// SPDX-License-Identifier: Apache-2.0
// A sparse index from outbox sequences to log positions. The log is divided into blocks of
// kEventBlockRecords positions, and only a stream's first record in a block gets an entry. Most
// commits therefore add nothing to the state store, and a reader skips the blocks without events.
//
// Invariants
//   C26 Every event lies between an index entry of its stream and the end of that entry's block.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "storage/manifest/commit_meta.h"
#include "storage/state/keys.h"
#include "storage/state/state_view.h"
#include "txn/commit/transaction.h"

namespace braid::commit {

/// Part of the state format.
inline constexpr std::uint64_t kEventBlockRecords = 64;

void index_graph_events(const manifest::CommitMeta& meta, Position position,
                        std::vector<state::StateWrite>& writes);
void index_domain_events(const TransactionPart& part, Position position,
                         std::vector<state::StateWrite>& writes);

/// Adjacent blocks that hold events of a stream. They may extend beyond the end of the log.
struct EventRun {
  Position first;
  Position last;
  /// The stream's first event after the run.
  std::optional<Sequence> next = {};
};
/// The run in which to start looking for event `from`. It ends before any block whose events are
/// all above `through`. Nullopt if the stream has no events.
Result<std::optional<EventRun>> find_event_run(const state::StateView& view,
                                               const state::EventStream& stream, Sequence from,
                                               Sequence through);

}  // namespace braid::commit
