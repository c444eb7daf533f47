// SPDX-License-Identifier: Apache-2.0
// Finds what merges decided about rows because of other rows, and releases those decisions whose
// cause is omitted.
//
// A merge can drop the row that lost a unique violation, or keep a deleted node for an edge. No
// omitted commit wrote that row, so its own inputs do not show that it must change.
// Errors: as Versions.
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/merge/undo_history.h"

namespace braid::merge::undo {

class Losers {
 public:
  /// `history` outlives it.
  explicit Losers(History& history)
      : history_(history), versions_(history.versions()), memory_(versions_.graph().store()) {}

  /// Finds the rows that one merge overruled, and tracks them and their causes.
  Status add_merge(const Step& merge);
  bool empty() const { return losers_.empty(); }
  /// Sets Track::released. Requires: History::find_steps().
  Status release();

 private:
  /// It is gone if all of its rows differ from what the merge recorded.
  struct Cause {
    enum class Kind : std::uint8_t {
      kExistence,
      kUniqueValue,  ///< only the first row that lost against it can take its place
      kAnyValue,
    };
    Kind kind = Kind::kExistence;
    std::vector<RowKey> rows;
  };
  /// An endpoint at which both sides replaced an edge.
  struct Anchor {
    state::Direction end;
    std::string node;
  };
  struct Loser {
    const Step* merge = nullptr;
    RowKey key;
    /// The parent whose version the merge did not take.
    Position side;
    /// The version of that parent, or else the recorded one.
    table::RowImage row;
    bool is_dropped = false;
    std::vector<Cause> causes = {};
    std::vector<Anchor> anchors = {};
  };

  Status add_row(const Step& merge, const RowKey& key);
  Status find_holders(Loser& loser);
  Status find_rival_edges(Loser& loser, state::Direction end);
  Status find_needing_edges(Loser& loser);
  Status find_affected_causes(Loser& loser, bool is_kept_node);
  /// The edges at a node that `commit` has and `other` lacks. If given, `like` has their type.
  Result<std::vector<RowKey>> edges_beyond(Position commit, Position other, TableId table,
                                           const Anchor& at, const table::RowImage* like);
  Result<bool> is_gone(const Cause& cause, Position merge, Stage stage);
  Status release_in(Stage stage);
  /// Whether the edge would return beside another replacement.
  Result<bool> has_other_replacement(const Loser& loser, const Anchor& anchor);

  History& history_;
  Versions& versions_;
  /// Oldest merge first.
  std::vector<Loser> losers_;
  history::Charge memory_;
};

}  // namespace braid::merge::undo
