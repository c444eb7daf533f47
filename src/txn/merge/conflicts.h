// SPDX-License-Identifier: Apache-2.0
// Collects the conflicts and the combined values of one merge, and looks up its resolutions.
//
// All conflicts are listed while they fit in memory. Beyond that, only the first ones are, and the
// others that the strategy decides are counted. The list is empty only if there is no conflict.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "braid/merge.h"

namespace braid::merge {

/// An index into Sides.
enum Side : std::size_t { kBase, kOurs, kTheirs };
template <class T>
using Sides = std::array<T, 3>;
constexpr Side opposite(Side side) { return side == kOurs ? kTheirs : kOurs; }

/// By conflict id.
using Resolutions = std::map<std::string, ConflictResolution>;

class Conflicts {
 public:
  /// A resolution in `given`, which outlives this, wins over the strategy.
  Conflicts(MergeStrategy strategy, const Resolutions& given, bool is_replay = false)
      : strategy_(strategy), is_replay_(is_replay), given_(&given) {}

  /// Sizes the list for write::working_bytes(), if that is less than the process allows.
  void limit_memory(std::uint64_t working_bytes) { working_bytes_ = working_bytes; }

  /// Makes it resolve the stale conflicts with kBoth.
  void keep_both() { keeps_both_ = true; }

  /// Gives the conflict its id and, if there is one, its resolution.
  MergeConflict resolved(MergeConflict conflict) const;
  /// Replaces an earlier conflict with the same id. `table` is that of the result, if it is about
  /// rows.
  void add(MergeConflict conflict, std::optional<TableId> table = {});
  /// Both; returns the resolution.
  std::optional<ConflictResolution> report(MergeConflict conflict,
                                           std::optional<TableId> table = {});
  /// Makes report() ignore a cell, or with an empty `property` the existence of a row, because the
  /// caller decides it afterwards.
  void leave_out(TableId table, std::string row, std::string property) {
    left_out_.emplace(table, std::move(row), std::move(property));
  }
  /// Records a conflict of two different nodes with one id. The edges of the loser must go with it.
  void add_clash(TableId table, std::string row) { clashes_.emplace(table, std::move(row)); }
  const std::set<std::pair<TableId, std::string>>& clashes() const { return clashes_; }
  /// The table of each conflict that is to be described, by its index.
  const std::map<std::size_t, TableId>& tables() const { return tables_; }
  MergeConflict& at(std::size_t index) { return all_[index]; }

  /// Counts one row of a property. `subject` has no rows or examples.
  void add_combined(CombinedProperty subject, CombinedProperty::Example example);

  /// PlanContext::is_replay.
  bool is_replay() const { return is_replay_; }
  MergeStrategy strategy() const { return strategy_; }
  const Resolutions& resolutions() const { return *given_; }
  /// True if no conflict was reported, whether it is listed or only counted.
  bool empty() const { return all_.empty(); }
  /// False if no conflict was about the existence of a row.
  bool may_keep_node() const { return may_keep_node_; }
  bool are_all_resolved() const;
  /// The memory of the conflicts that were added since the last call.
  std::uint64_t take_new_bytes() { return std::exchange(new_bytes_, 0); }
  /// Moves the conflicts and the combined values to the result.
  void finish(MergeResult& result) &&;

 private:
  bool is_decided_by_strategy(const MergeConflict& conflict) const;
  std::uint64_t listed_bytes_max() const;
  /// Frees half of the memory of the list, which `unlisted_ids_` may then use.
  void shorten_list();
  void add_unlisted(const std::string& id);
  /// Moves `unlisted_ids_` into `unlisted_count_`.
  void count_unlisted();

  MergeStrategy strategy_;
  bool is_replay_;
  bool keeps_both_ = false;
  bool may_keep_node_ = false;
  const Resolutions* given_;
  std::vector<MergeConflict> all_;
  std::map<std::string, std::size_t> index_by_id_;
  std::map<std::size_t, TableId> tables_;
  std::set<std::tuple<TableId, std::string, std::string>> left_out_;
  std::set<std::pair<TableId, std::string>> clashes_;
  std::map<std::tuple<bool, std::string, std::string, std::string>, CombinedProperty> combined_;
  std::uint64_t working_bytes_ = UINT64_MAX;
  std::uint64_t listed_bytes_ = 0;
  /// Set once the list is shortened. A conflict may be reported twice, so its id is kept as a
  /// number while there is room.
  std::optional<std::deque<std::uint64_t>> unlisted_ids_;
  std::uint64_t unlisted_count_ = 0;
  std::uint64_t new_bytes_ = 0;
};

/// An estimate.
std::uint64_t memory_of(const MergeConflict& conflict);

/// The side that a resolution chooses. Without one it is ours, so that planning can go on.
Side winner_of(const std::optional<ConflictResolution>& resolution);

}  // namespace braid::merge
