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

#include "txn/undo/undo_history.h"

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
  /// It is gone if its rows differ from what the merge recorded.
  struct Cause {
    enum class Kind : std::uint8_t {
      kExistence,
      kUniqueValue,  ///< only the first row that lost against it can take its place
      kAnyValue,
    };
    Kind kind = Kind::kExistence;
    std::vector<RowKey> rows;
    /// Whether one such row is enough.
    bool needs_one = false;
    /// The number of the conflict, if the merge has named the rows in kOverruled marks.
    std::string conflict = {};
    /// The answers of the present pass.
    std::optional<bool> is_gone = {};
    std::optional<bool> is_left = {};
  };
  /// Many losers can share one.
  using SharedCause = std::shared_ptr<Cause>;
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
    std::vector<SharedCause> causes = {};
    std::vector<Anchor> anchors = {};
  };

  Status add_row(const Step& merge, const RowKey& key);
  Status add_cause(Loser& loser, Cause cause);
  /// Returns whether the merge has named the rows because of which it overruled this one.
  bool find_named_cause(Loser& loser);
  Status find_holders(Loser& loser);
  Status find_rival_edges(Loser& loser, state::Direction end, bool has_cause);
  Status find_needing_edges(Loser& loser);
  Status find_affected_causes(Loser& loser, bool is_kept_node);
  /// The edges at a node that `commit` has and `other` lacks. If given, `like` has their type.
  Result<std::vector<RowKey>> edges_beyond(Position commit, Position other, TableId table,
                                           const Anchor& at, const table::RowImage* like);
  Result<bool> is_gone(const Cause& cause, Position merge, Stage stage);
  /// Whether the side that won against the loser still changes one of the rows of a named cause.
  Result<bool> is_left(const Loser& loser, Cause& cause);
  Status release_in(Stage stage);
  /// Whether the edge would return beside another replacement.
  Result<bool> has_other_replacement(const Loser& loser, const Anchor& anchor);

  History& history_;
  Versions& versions_;
  /// Oldest merge first.
  std::vector<Loser> losers_;
  /// The edges of one type at an anchor, as one side of a merge has them.
  using Site = std::tuple<Position, Position, TableId, state::Direction, std::string, std::string>;
  static Site site_of(const Loser& loser, const Anchor& at, schema::TypeRef type);
  struct Rivals {
    SharedCause edges;
    bool has_replaced = false;
    std::optional<bool> has_other_replacement = {};
  };
  std::map<Site, Rivals> rivals_;
  /// For the merge that is being added: the conflict that each row lost, and the cause of each.
  std::map<std::pair<TableId, std::uint64_t>, std::string> conflicts_;
  std::map<std::string, SharedCause> named_causes_;
  history::Charge memory_;
};

}  // namespace braid::merge::undo
