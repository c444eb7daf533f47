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
  /// `others`: each further merge base, with its own merge base with `base`.
  Merge(State base, State ours, State theirs, MergeStrategy strategy,
        const std::vector<std::pair<State, State>>& others = {})
      : base_(std::move(base)),
        ours_(std::move(ours)),
        theirs_(std::move(theirs)),
        theirs_wins_(strategy == MergeStrategy::kTheirs) {
    merge_shapes();
    project(base_);
    for (const auto& [other, ancestor] : others) merge_into_base(other, ancestor);
    for (State* const side : {&ours_, &theirs_}) project(*side);
    merge_rows();
    for (const Violation& violation : violations_of(result)) violations.insert(violation.label);
    if (strategy == MergeStrategy::kFail) return;
    const State unrepaired = result;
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
  /// Between declarations, rows and cells.
  std::multiset<std::string> conflicts;
  /// Of the result before any repair.
  std::multiset<std::string> violations;
  bool is_relaxed = false;

 private:
  const State& winner() const { return theirs_wins_ ? theirs_ : ours_; }

  template <class T>
  T choose(const T& base, const T& ours, const T& theirs, const std::string& conflict = {}) {
    if (ours == theirs || theirs == base) return ours;
    if (ours == base) return theirs;
    conflicts.insert(conflict);
    return theirs_wins_ ? theirs : ours;
  }

  /// Whether a side has put data into the property or type since the base.
  bool has_new_data(const State& side, char name) const {
    return std::ranges::any_of(side.rows, [&](const auto& entry) {
      const auto& [id, row] = entry;
      if (name == 'Q') return id.first == 'Q' && base_.row(id) != row;
      return row.contains(name) && row.at(name) != value_in(base_.row(id), name);
    });
  }

  void merge_shapes() {
    const auto member = [&](auto field, const std::string& conflict = {}) {
      result.shape.*field =
          choose(base_.shape.*field, ours_.shape.*field, theirs_.shape.*field, conflict);
    };
    member(&Shape::a_name, "schema_conflict P " + ours_.shape.name_of('a'));
    member(&Shape::is_a_wide);
    member(&Shape::has_range);
    member(&Shape::is_unique);
    result.shape.optional.clear();
    for (const char name : {'x', 'y', 'Q'}) {
      bool is_kept = choose(base_.shape.has(name), ours_.shape.has(name), theirs_.shape.has(name));
      const State& keeper = ours_.shape.has(name) ? ours_ : theirs_;
      if (!is_kept && keeper.shape.has(name) && has_new_data(keeper, name)) {
        conflicts.insert(name == 'Q' ? "schema_conflict Q "
                                     : fmt::format("schema_conflict P {}", name));
        is_kept = winner().shape.has(name);
      }
      if (is_kept) result.shape.optional.insert(name);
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

  /// Where two bases conflict, `rivals_` gets the second version.
  void merge_into_base(State other, State ancestor) {
    std::set<RowId> ids;
    for (const State* const side : {&base_, &other}) {
      for (const auto& [id, row] : side->rows) ids.insert(id);
    }
    std::erase_if(other.shape.optional,
                  [&](char name) { return !ours_.shape.has(name) || !theirs_.shape.has(name); });
    other.trim();
    project(other);
    ancestor.shape = result.shape;
    ancestor.trim();
    for (const RowId& id : ids) {
      if (!ours_.shape.has(id.first) || !theirs_.shape.has(id.first)) continue;
      MaybeRow first = base_.row(id);
      MaybeRow second = other.row(id);
      const MaybeRow before = ancestor.row(id);
      if (second == before) second = first;
      if (first == before) first = second;
      for (const char cell : first&& second ? cells_of(id.first) : "") {
        if (value_in(second, cell) == value_in(before, cell))
          set_value(*second, cell, value_in(first, cell));
        if (value_in(first, cell) == value_in(before, cell))
          set_value(*first, cell, value_in(second, cell));
      }
      if (!first) std::swap(first, second);
      base_.put(id, first);
      if (first != second) rivals_.emplace(id, second);
    }
  }

  /// A value that no side has if the bases disagree about the cell.
  std::string base_value(const RowId& id, char cell) const {
    const std::string value = value_in(base_.row(id), cell);
    const auto [first, last] = rivals_.equal_range(id);
    const bool is_disputed = std::any_of(first, last, [&](const auto& rival) {
      return rival.second && value_in(rival.second, cell) != value;
    });
    return is_disputed ? "disputed" : value;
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
        result.put(id, choose(rivals_.contains(id) ? Row{{'?', "disputed"}} : base, ours, theirs,
                              "delete_vs_update " + name));
        continue;
      }
      Row& merged = result.rows[id];
      for (const char cell : cells_of(id.first)) {
        const std::vector values{value_in(base, cell), value_in(ours, cell),
                                 value_in(theirs, cell)};
        const std::string conflict =
            fmt::format("divergent_{} {} {} {} {} {}", base ? "update" : "insert", name,
                        result.shape.name_of(cell), values[0], values[1], values[2]);
        set_value(merged, cell, choose(base_value(id, cell), values[1], values[2], conflict));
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

  State base_;
  State ours_;
  State theirs_;
  std::multimap<RowId, MaybeRow> rivals_;
  bool theirs_wins_;
};

struct Commit {
  State state;
  /// Indexes of earlier commits.
  std::vector<std::size_t> parents;
  CommitId id;
  bool is_fast_forward = false;
};

inline std::set<std::size_t> ancestors_of(const std::vector<Commit>& commits, std::size_t commit) {
  std::set<std::size_t> found{commit};
  for (std::size_t i = commit + 1; i-- > 0;) {
    if (found.contains(i)) found.insert(commits[i].parents.begin(), commits[i].parents.end());
  }
  return found;
}

/// The common ancestors that are not ancestors of another one, newest first.
inline std::vector<std::size_t> bases_of(const std::vector<Commit>& commits, std::size_t first,
                                         std::size_t second) {
  std::set<std::size_t> common = ancestors_of(commits, first);
  const std::set<std::size_t> others = ancestors_of(commits, second);
  std::erase_if(common, [&](std::size_t commit) { return !others.contains(commit); });
  std::vector<std::size_t> bases;
  while (!common.empty()) {
    bases.push_back(*common.rbegin());
    for (const std::size_t commit : ancestors_of(commits, bases.back())) common.erase(commit);
  }
  return bases;
}

}  // namespace braid::merge_model
