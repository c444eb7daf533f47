// SPDX-License-Identifier: Apache-2.0
// Computes the history of single rows again without the skipped commits, oldest commit first.
//
// A skipped commit takes the row of its first parent. Another commit applies its change to that,
// and a merge is repeated on the results for its bases and both parents. Only the commits that
// touch the row are looked at. A merge touches what the commits that it brought wrote, because it
// writes nothing itself if the target had the same row already.
// Errors: as Versions.
// Threads: one.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "txn/merge/lost_identifiers.h"
#include "txn/undo/undo_cells.h"
#include "txn/undo/undo_scope.h"

namespace braid::merge::undo {

/// A row whose history may be computed.
struct Track {
  /// The recomputed commits that touch it, oldest first.
  Commits steps;
  /// The commits that wrote it, and that this undo omits or restores.
  Commits toggled;
  /// The undo may change it.
  bool is_affected = false;
  /// An undo that stays in force concerned it, so the head may have that undo's resolutions.
  bool has_earlier_undo = false;
  /// The merges that overruled it because of work that is omitted (undo_losers.h).
  Stages<std::set<Position>> released;
  /// It is released only if the undo wins.
  bool is_release_contested = false;
  std::vector<Found> findings = {};
  /// RowSteps::doubts() of the last recomputation.
  Stages<CellNames> doubts = {};
};

class History {
 public:
  /// Both outlive it.
  History(const Scope& scope, Versions& versions, bool has_whole_rows)
      : scope_(scope),
        versions_(versions),
        has_whole_rows_(has_whole_rows),
        memory_(versions.graph().store()) {}

  const Scope& scope() const { return scope_; }
  Versions& versions() const { return versions_; }
  std::map<RowKey, Track>& tracks() { return tracks_; }

  /// Tracks the rows that the toggled commits wrote.
  Status find_affected();
  Result<Track*> track(const RowKey& key);
  /// Takes the joins from another history of the same commits, in place of find_affected().
  void copy_joins(const History& other) {
    for (const auto& [merge, joins] : other.joins_)
      joins_[merge] = {joins.later, joins.earlier, {}, {}};
  }
  /// Finds the steps of all tracked rows. Call it once, after they are tracked.
  Status find_steps();

  /// The row at a commit, for each winner: kOurs and kTheirs are set. Requires: find_steps().
  Result<Sides<MaybeRow>> recompute(const RowKey& key, Stage stage, Position commit) {
    return recompute(key, stage, Commits{commit});
  }
  /// The same in the merge of several commits, of which the newest is the first.
  Result<Sides<MaybeRow>> recompute(const RowKey& key, Stage stage, const Commits& commits);
  Result<MaybeRow> recorded(const RowKey& key, const Commits& commits);
  Result<RecordedMerge> recorded_merge(const RowKey& key, const Step& merge);
  /// The table as the commit declares it, or null.
  const schema::RecordType* type_at(const Commit& commit, TableId table) const;

 private:
  class RowHistory;

  /// The rows that one merge has joined (undo_joins.cc).
  struct Joins {
    /// The row that each has become, and the inverse.
    std::map<RowKey, RowKey> later;
    std::multimap<RowKey, RowKey> earlier;
    /// What each side has given up in the joins that stand: in each stage, and then as recorded.
    std::array<std::optional<Sides<LostIdentifiers>>, 3> followed;
    Stages<std::map<RowKey, bool>> stands;
  };
  /// The versions of a row at the bases and the parents of a merge. Without a stage, as recorded.
  Result<Sides<MaybeRow>> versions_at(const Step& merge, const RowKey& key,
                                      std::optional<Stage> stage, RowSteps& steps);
  /// Rewrites such versions as the merge has rewritten its inputs.
  Status follow_joins(const Step& merge, const RowKey& key, std::optional<Stage> stage,
                      RowSteps& steps, Sides<MaybeRow>& inputs);
  Status follow_references(const Step& merge, TableId table, std::optional<Stage> stage,
                           Sides<MaybeRow>& rows);
  Result<const Sides<LostIdentifiers>*> lost_in(const Step& merge, std::optional<Stage> stage);
  /// False if the merge would not join the row without the omitted commits.
  Result<bool> join_stands(const Step& merge, const RowKey& earlier, std::optional<Stage> stage);
  Result<bool> may_part(const Step& merge, const RowKey& earlier, const RowKey& later);
  /// Notes the joins of each merge, and the rows that they affect.
  Status find_joins();
  Status track_joined_rows();

  /// The rows that one commit has absorbed (undo_absorptions.cc).
  struct Absorptions {
    /// The survivor of each, and the inverse.
    std::map<RowKey, RowKey> survivors;
    std::multimap<RowKey, RowKey> absorbed;
    /// The survivors with Absorption::is_move.
    std::set<RowKey> moved;
    /// The absorbed rows that may differ from the recorded ones, for each winner.
    Stages<std::map<RowKey, Sides<MaybeRow>>> computed;
  };
  Status find_absorptions();
  Status affect_survivors();
  /// Tracks the rows that the tracked ones have absorbed.
  Status track_absorbed_rows();
  bool has_absorbed(Position commit, const RowKey& survivor) const;
  Status compute_absorbed_rows(Stage stage, Position up_to);
  /// As recompute(), for the row that the commit would have seen.
  Result<Sides<MaybeRow>> recompute_before(const RowKey& key, Stage stage, const Commit& commit);
  /// As RowSteps::apply(), for a commit that has absorptions. `rows` has the recorded row before
  /// it, the computed one, and the recorded row after it.
  Result<MaybeRow> repeat_absorptions(const Commit& commit, const RowKey& key, Stage stage,
                                      RowSteps& steps, Sides<MaybeRow> rows,
                                      const table::RowUse& use);

  Status add_affected(const RowKey& key, Position writer);
  /// Tracks the rows of earlier undos that a toggled write has found.
  Status find_retracted();
  /// What the two sides of a merge have confirmed in a row (RowFacts::confirmed).
  Result<RowFacts> facts_in(const Step& merge, const RowKey& key, Stage stage);
  /// The tracked rows that the commit wrote, or may have written.
  Result<std::vector<Track*>> find_written(const Commit& commit);
  /// The bases from which the last of these commits merges with the others.
  Result<const Commits*> bases_among(const Commits& commits);

  const Scope& scope_;
  Versions& versions_;
  bool has_whole_rows_;
  std::map<RowKey, Track> tracks_;
  /// The tracks by all ids that their rows have had.
  std::map<RowKey, Track*, std::less<>> by_stored_id_;
  std::set<TableId> tables_;
  std::map<Commits, Commits> bases_;
  /// By merge, the commits that only its first parent contains.
  std::map<Position, Commits> own_commits_;
  std::map<Position, Joins> joins_;
  std::map<Position, Absorptions> absorptions_;
  bool knows_absorptions_ = false;
  /// Absorptions::computed is complete up to this commit.
  Stages<Position> absorbed_up_to_ = {};
  history::Charge memory_;
};

}  // namespace braid::merge::undo
