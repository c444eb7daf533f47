// SPDX-License-Identifier: Apache-2.0
// A brute-force model of merges. It keeps the whole graph of every commit and compares all rows.
//
// The schema has the node types P {k, a, u, x, y} and Q {k, v}, a keyed edge type K with at most
// two edges per source, and an edge type L without a key. `a` can be renamed, widened and given a
// range; `u` can be made unique; `x`, `y` and Q can be added and dropped.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "braid/merge.h"
#include "txn/merge/ancestry_model.h"

namespace braid::merge_model {

/// Values by cell; a null is absent. The cell 'e' holds the two ends of an edge.
using Row = std::map<char, std::string>;
using MaybeRow = std::optional<Row>;
/// The type and the id. The id of a K is its ends.
using RowId = std::pair<char, std::string>;

struct Shape {
  char a_name = 'a';
  bool is_a_wide = false;
  bool has_range = false;
  bool is_unique = false;
  /// Those of "xyQ" that exist.
  std::set<char> optional = {'x'};

  bool has(char name) const {
    return (name != 'x' && name != 'y' && name != 'Q') || optional.contains(name);
  }
  std::string name_of(char cell) const {
    return cell == 'e' ? "from, to" : std::string(1, cell == 'a' ? a_name : cell);
  }
  friend bool operator==(const Shape&, const Shape&) = default;
};

inline std::string cells_of(char type) { return type == 'P' ? "auxy" : type == 'Q' ? "v" : "ew"; }
inline bool is_edge(char type) { return type == 'K' || type == 'L'; }

struct State {
  Shape shape;
  std::map<RowId, Row> rows;

  MaybeRow row(const RowId& id) const {
    const auto found = rows.find(id);
    return found == rows.end() ? MaybeRow() : found->second;
  }
  void put(const RowId& id, MaybeRow row) {
    rows.erase(id);
    if (row) rows[id] = *std::move(row);
  }
  bool has_node(char name) const { return rows.contains({'P', {name}}); }
  /// Removes what the shape does not have.
  void trim() {
    std::erase_if(rows, [&](const auto& entry) { return !shape.has(entry.first.first); });
    for (auto& [id, values] : rows) {
      std::erase_if(values, [&](const auto& cell) { return !shape.has(cell.first); });
    }
  }
  friend bool operator==(const State&, const State&) = default;
};

inline std::string value_in(const MaybeRow& row, char cell) {
  return row && row->contains(cell) ? row->at(cell) : "null";
}
inline void set_value(Row& row, char cell, const std::string& value) {
  row.erase(cell);
  if (value != "null") row[cell] = value;
}

struct Violation {
  std::string label;
  char cell;
  std::vector<RowId> rows;
};

inline std::vector<Violation> violations_of(const State& state) {
  std::vector<Violation> found;
  std::map<std::string, std::vector<RowId>> by_value;
  std::map<char, std::vector<RowId>> by_source;
  for (const auto& [id, row] : state.rows) {
    if (id.first == 'P' && state.shape.has_range && value_in(row, 'a') == "3") {
      found.push_back({"value_constraint_violation P " + id.second, 'a', {id}});
    }
    if (state.shape.is_unique && row.contains('u')) by_value[row.at('u')].push_back(id);
    if (!is_edge(id.first)) continue;
    const std::string& ends = row.at('e');
    if (!state.has_node(ends[0]) || !state.has_node(ends[1])) {
      found.push_back({fmt::format("orphan_edge {} {}", id.first, id.second), 'e', {id}});
    }
    if (id.first == 'K' && state.has_node(ends[0])) by_source[ends[0]].push_back(id);
  }
  for (const auto& [value, rows] : by_value) {
    if (rows.size() > 1) found.push_back({"unique_violation P", 'u', rows});
  }
  for (const auto& [source, rows] : by_source) {
    if (rows.size() > 2)
      found.push_back({fmt::format("cardinality_violation K {}", source), 'c', rows});
  }
  return found;
}

class Merge {
 public:
  /// `bases`: the versions of the base. A side is unchanged where it equals all of them.
  Merge(std::vector<State> bases, State ours, State theirs, MergeStrategy strategy)
      : bases_(std::move(bases)),
        ours_(std::move(ours)),
        theirs_(std::move(theirs)),
        theirs_wins_(strategy == MergeStrategy::kTheirs) {
    merge_shapes();
    collect_base_rows();
    for (State* const side : {&ours_, &theirs_}) project(*side);
    merge_rows();
    unrepaired = result;
    for (const Violation& violation : violations_of(result)) violations.insert(violation.label);
    if (strategy == MergeStrategy::kFail) return;
    if (repair()) return;
    // The winner's own rows break a constraint of the other side.
    is_relaxed = true;
    result = unrepaired;
    result.shape.has_range = result.shape.has_range && winner().shape.has_range;
    result.shape.is_a_wide = result.shape.is_a_wide || winner().shape.is_a_wide;
    result.shape.is_unique = result.shape.is_unique && winner().shape.is_unique;
    repair();
  }

  State result;
  /// The result before constraints are enforced.
  State unrepaired;
  /// Between declarations, rows and cells.
  std::multiset<std::string> conflicts;
  /// Of the result before any repair.
  std::multiset<std::string> violations;
  bool is_relaxed = false;

 private:
  const State& winner() const { return theirs_wins_ ? theirs_ : ours_; }

  template <class T>
  T choose(const std::set<T>& bases, const T& ours, const T& theirs, const std::string& conflict) {
    if (ours == theirs || bases == std::set{theirs}) return ours;
    if (bases == std::set{ours}) return theirs;
    conflicts.insert(conflict);
    return theirs_wins_ ? theirs : ours;
  }

  /// Whether a side has put data into the property or type since the base.
  static bool has_new_data(const State& base, const State& side, char name) {
    return std::ranges::any_of(side.rows, [&](const auto& entry) {
      const auto& [id, row] = entry;
      if (name == 'Q') return id.first == 'Q' && base.row(id) != row;
      return row.contains(name) && row.at(name) != value_in(base.row(id), name);
    });
  }

  bool keeps(char name) {
    if (ours_.shape.has(name) == theirs_.shape.has(name)) return ours_.shape.has(name);
    const State& keeper = ours_.shape.has(name) ? ours_ : theirs_;
    const auto lacks_it = [&](const State& base) { return !base.shape.has(name); };
    if (std::ranges::all_of(bases_, lacks_it)) return true;
    if (std::ranges::none_of(bases_, [&](const State& base) {
          return lacks_it(base) || has_new_data(base, keeper, name);
        }))
      return false;
    conflicts.insert(name == 'Q' ? "schema_conflict Q "
                                 : fmt::format("schema_conflict P {}", name));
    return winner().shape.has(name);
  }

  void merge_shapes() {
    const auto member = [&]<class T>(T Shape::* field) {
      std::set<T> before;
      for (const State& base : bases_) before.insert(base.shape.*field);
      result.shape.*field = choose(before, ours_.shape.*field, theirs_.shape.*field,
                                   "schema_conflict P " + ours_.shape.name_of('a'));
    };
    member(&Shape::a_name);
    member(&Shape::is_a_wide);
    member(&Shape::has_range);
    member(&Shape::is_unique);
    result.shape.optional.clear();
    for (const char name : {'x', 'y', 'Q'}) {
      if (keeps(name)) result.shape.optional.insert(name);
    }
  }

  /// Gives a side the properties and types of the result. What it lacks counts as unchanged.
  void project(State& side) const {
    for (const auto& [id, row] : std::map(base_.rows)) {
      if (!side.shape.has(id.first)) side.rows[id] = row;
      for (const auto& [cell, value] : row) {
        if (!side.shape.has(cell) && side.rows.contains(id)) side.rows[id][cell] = value;
      }
    }
    side.shape.optional = result.shape.optional;
    side.trim();
  }

  bool is_on_both_sides(char name) const {
    return ours_.shape.has(name) && theirs_.shape.has(name);
  }

  /// Fills `base_` with the first version of each row and cell, and `disputed_` with those of
  /// which there is another. Only what both sides have can be disputed.
  void collect_base_rows() {
    std::set<RowId> ids;
    for (const State& base : bases_) {
      for (const auto& [id, row] : base.rows) ids.insert(id);
    }
    for (const RowId& id : ids) {
      std::map<char, std::string> first;
      std::set<bool> exists;
      for (const State& base : bases_) {
        if (!base.shape.has(id.first) || (!exists.empty() && !is_on_both_sides(id.first))) continue;
        const MaybeRow row = base.row(id);
        exists.insert(row.has_value());
        for (const char cell : row ? cells_of(id.first) : "") {
          if (!base.shape.has(cell)) continue;
          const std::string& value = first.emplace(cell, value_in(row, cell)).first->second;
          if (value != value_in(row, cell) && is_on_both_sides(cell)) disputed_[id].insert(cell);
        }
      }
      if (exists.size() > 1) disputed_.try_emplace(id);
      if (!exists.contains(true)) continue;
      Row& row = base_.rows[id];
      for (const auto& [cell, value] : first) set_value(row, cell, value);
    }
    base_.shape = result.shape;
    base_.trim();
  }

  /// A value that no side has if the bases disagree about the cell.
  std::string base_value(const RowId& id, char cell) const {
    const bool is_disputed = disputed_.contains(id) && disputed_.at(id).contains(cell);
    return is_disputed ? "disputed" : value_in(base_.row(id), cell);
  }

  void merge_rows() {
    std::set<RowId> ids;
    for (const State* const side : {&base_, &ours_, &theirs_}) {
      for (const auto& [id, row] : side->rows) ids.insert(id);
    }
    for (const RowId& id : ids) {
      const MaybeRow base = base_.row(id);
      const MaybeRow ours = ours_.row(id);
      const MaybeRow theirs = theirs_.row(id);
      const std::string name = fmt::format("{} {}", id.first, id.second);
      if (!ours || !theirs) {
        result.put(id, choose({disputed_.contains(id) ? Row{{'?', "disputed"}} : base}, ours,
                              theirs, "delete_vs_update " + name));
        continue;
      }
      Row& merged = result.rows[id];
      for (const char cell : cells_of(id.first)) {
        const std::vector values{value_in(base, cell), value_in(ours, cell),
                                 value_in(theirs, cell)};
        const std::string conflict =
            fmt::format("divergent_{} {} {} {} {} {}", base ? "update" : "insert", name,
                        result.shape.name_of(cell), values[0], values[1], values[2]);
        set_value(merged, cell, choose({base_value(id, cell)}, values[1], values[2], conflict));
      }
    }
  }

  void take(const RowId& id, char cell) {
    const MaybeRow wanted = winner().row(id);
    if (!wanted || !result.rows.contains(id)) return result.put(id, wanted);
    set_value(result.rows[id], cell, value_in(wanted, cell));
  }

  void repair(const Violation& violation) {
    for (const RowId& id : violation.rows) take(id, violation.cell == 'c' ? 'e' : violation.cell);
    const RowId& first = violation.rows.front();
    if (violation.cell == 'e' && result.rows.contains(first)) {
      for (const char end : std::string(result.rows.at(first).at('e'))) {
        if (!result.has_node(end)) result.put({'P', {end}}, winner().row({'P', {end}}));
      }
    }
    if (violation.cell != 'c') return;
    const char source = first.second[0];
    for (const auto& [id, row] : winner().rows) {
      if (id.first == 'K' && id.second[0] == source) take(id, 'e');
    }
    if (!winner().has_node(source)) result.put({'P', {source}}, std::nullopt);
  }

  /// Gives the rows of each violation the winner's state. False if violations remain.
  bool repair() {
    for (;;) {
      const State before = result;
      const std::vector<Violation> found = violations_of(result);
      for (const Violation& violation : found) repair(violation);
      if (result == before) return found.empty();
    }
  }

  std::vector<State> bases_;
  State base_;
  State ours_;
  State theirs_;
  std::map<RowId, std::set<char>> disputed_;
  bool theirs_wins_;
};

struct Commit {
  State state;
  /// Indexes of earlier commits.
  std::vector<std::size_t> parents;
  CommitId id;
  bool is_fast_forward = false;
};

/// The versions of the base that merge bases stand for: their merge, with each of them winning.
inline std::vector<State> base_versions(const std::vector<Commit>& commits,
                                        const std::vector<std::size_t>& bases) {
  std::vector<State> versions{commits[bases.front()].state};
  std::set<std::size_t> merged{bases.front()};
  for (std::size_t i = 1; i < bases.size(); merged.insert(bases[i++])) {
    const std::vector<State> ancestor = base_versions(commits, bases_of(commits, merged, bases[i]));
    const State& next = commits[bases[i]].state;
    State added = Merge(ancestor, versions.front(), next, MergeStrategy::kTheirs).unrepaired;
    for (State& version : versions)
      version = Merge(ancestor, version, next, MergeStrategy::kFail).unrepaired;
    versions.push_back(std::move(added));
  }
  return versions;
}

}  // namespace braid::merge_model
