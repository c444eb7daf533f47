// SPDX-License-Identifier: Apache-2.0
// The hold of a prepared multi-graph transaction: a domain entry that makes the sequencer refuse
// conflicting writes (docs/formats/multi-graph.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "txn/commit/prepared_change.h"

namespace braid::commit {

inline constexpr std::string_view kMultiGraphDomain = "multi_graph";
inline constexpr std::string_view kHoldScope = "state";
inline constexpr std::string_view kHoldKey = "hold";

struct Hold {
  std::string transaction;
  std::int64_t prepared_ms = 0;
  BranchIncarnation branch;
  /// The tables that the transaction reads or writes.
  std::vector<TableId> tables;
};
std::string encode(const Hold& hold);
Result<Hold> decode_hold(std::string_view bytes);
/// A graph has at most one.
Result<std::optional<Hold>> find_hold(const state::StateView& view, Position position);

/// The tables that were read or written, ascending.
std::vector<TableId> tables_used(const table::BuiltChanges& built);

inline bool is_multi_graph_step(const PreparedChange& change) {
  return !change.operations.empty() && change.operations.front().domain == kMultiGraphDomain;
}
/// Such a step must not wait at a barrier, whose owner may be waiting for the hold.
inline bool is_step_under_hold(const PreparedChange& change) {
  return is_multi_graph_step(change) && change.operations.front().operation != "prepare";
}
/// `branch`: that of the change.
bool is_held_back(const Hold& hold, const PreparedChange& change, const manifest::Branch& branch);
/// `busy` {transaction, prepared_ms, remedy}.
Error held_back(const Hold& hold);

}  // namespace braid::commit
