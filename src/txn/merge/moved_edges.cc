// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/moved_edges.h"

#include <map>
#include <utility>
#include <vector>

#include "txn/history/edge_moves.h"

namespace braid::merge {
namespace {

/// The row hashes of the edges that one edge may have become.
using Successors = std::vector<std::uint64_t>;
/// For each list of successors, the number of removed edges that have it.
using OpenMoves = std::map<Successors, std::size_t>;

class MoveFollower {
 public:
  MoveFollower(const CorrectedSides& sides, const MergedTable& table, Side side)
      : sides_(sides), table_(table), side_(side), memory_(sides.changes.store()) {}

  Result<std::set<std::string>> run() && {
    OpenMoves open;
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table_, kTheirs));
    BRAID_TRY(visit_ids(sides_.changes.store(), ids,
                        [&](const std::string& id) { return add_removed_edge(id, open); }));
    while (!open.empty()) {  // an edge may have moved again
      BRAID_ASSIGN(open, follow(open));
    }
    return std::move(found_);
  }

 private:
  const history::SideMarks& marks_of(Side side) const { return sides_.marks_of(side); }

  Status add_removed_edge(const std::string& id, OpenMoves& open) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
    if (!rows[kBase] || rows[kOurs] || rows[kTheirs]) return Unit{};
    const std::uint64_t row = marks_of(side_).hash_of(id);
    BRAID_ASSIGN(std::set<Successors> own, successors_of(side_, row, &id));
    if (own.erase(Successors()) > 0) {
      BRAID_ASSIGN(Successors nearby, edges_at_remaining_end(*rows[kBase]));
      own.insert(std::move(nearby));
    }
    if (own.empty()) return Unit{};
    BRAID_ASSIGN(const auto other, successors_of(opposite(side_), row, &id));
    for (const Successors& each : own) {
      if (!other.contains(each)) ++open[each];
    }
    return memory_.grow(2 * sizeof(OpenMoves::value_type));
  }

  /// An empty list stands for a commit whose moves were too many to mark. `id` may be null.
  Result<std::set<Successors>> successors_of(Side side, std::uint64_t row, const std::string* id) {
    const TableId table = table_.slot().types[side]->id;
    std::set<Successors> all;
    BRAID_ASSIGN(const auto marks, marks_of(side).find(table::MarkKind::kMoved, table, row));
    for (const table::Mark& mark : marks) all.insert(history::successors_in(mark.detail));
    if (id == nullptr) return all;
    BRAID_ASSIGN(const auto removals, marks_of(side).removals(table, *id));
    for (const table::CommitPlace commit : removals) {
      BRAID_TRY(read_moves(commit.position));
      const auto found = retained_.find({commit.position, table, row});
      if (found != retained_.end()) all.insert(found->second);
    }
    return all;
  }

  Status read_moves(Position commit) {
    if (!read_.insert(commit).second) return Unit{};
    BRAID_ASSIGN(const auto moves,
                 history::moves_in(sides_.changes.store(),
                                   *sides_.inputs.ours->commits().front()->root, commit));
    for (const table::Mark& mark : moves) {
      retained_[{commit, mark.table, mark.row}] = history::successors_in(mark.detail);
      BRAID_TRY(memory_.grow(sizeof(mark) + mark.detail.size()));
    }
    return Unit{};
  }

  Result<Successors> edges_at_remaining_end(const table::RowImage& edge) const {
    const MergeInput& input = sides_.inputs.of(side_);
    const schema::TypeRef type = table_.slot().types[side_];
    Successors rows;
    for (const state::Direction end : {state::Direction::kOut, state::Direction::kIn}) {
      const bool is_source = end == state::Direction::kOut;
      const auto far_end = is_source ? state::Direction::kIn : state::Direction::kOut;
      BRAID_ASSIGN(const MaybeRow far, input.row(end_table(input.schema(), type, far_end),
                                                 is_source ? edge.dst : edge.src));
      if (far) continue;
      BRAID_ASSIGN(const auto ids, table_.edges_at(side_, is_source ? edge.src : edge.dst, end));
      for (const std::string& id : ids) {
        BRAID_ASSIGN(const BaseRow base, table_.base_row(id));
        if (!base.row) rows.push_back(marks_of(side_).hash_of(id));
      }
    }
    return rows;
  }

  /// Marks have only hashes. The ids are among the rows that the side wrote.
  Result<std::map<std::uint64_t, std::string>> ids_of(const OpenMoves& open) const {
    std::map<std::uint64_t, std::string> ids;
    for (const auto& [successors, count] : open) {
      for (const std::uint64_t row : successors) ids[row];
    }
    BRAID_ASSIGN(history::IdMerge written, sides_.candidates(table_, side_));
    BRAID_TRY(visit_ids(sides_.changes.store(), written, [&](const std::string& id) -> Status {
      if (const auto found = ids.find(marks_of(side_).hash_of(id)); found != ids.end())
        found->second = id;
      return Unit{};
    }));
    return ids;
  }

  Result<OpenMoves> follow(const OpenMoves& open) {
    BRAID_ASSIGN(const auto ids, ids_of(open));
    OpenMoves next;
    for (const auto& [successors, count] : open) {
      std::map<std::uint64_t, Sides<MaybeRow>> own;
      for (const std::uint64_t row : successors) {
        const std::string& id = ids.at(row);
        BRAID_ASSIGN(Sides<MaybeRow> rows,
                     id.empty() ? Result<Sides<MaybeRow>>(Sides<MaybeRow>()) : table_.rows(id));
        if (!rows[opposite(side_)]) own[row] = std::move(rows);
      }
      // The other side has made the same moves.
      if (successors.size() - own.size() >= count) continue;
      for (const auto& [row, rows] : own) {
        const std::string& id = ids.at(row);
        if (rows[side_] && !rows[kBase]) found_.insert(id);
        if (rows[side_] || !followed_.insert(row).second) continue;
        BRAID_ASSIGN(const auto later, successors_of(side_, row, id.empty() ? nullptr : &id));
        for (const Successors& each : later) ++next[each];
      }
    }
    return next;
  }

  const CorrectedSides& sides_;
  const MergedTable& table_;
  Side side_;
  history::Charge memory_;
  /// The moves of the commits in `read_`.
  std::map<std::tuple<Position, TableId, std::uint64_t>, Successors> retained_;
  std::set<Position> read_;
  std::set<std::uint64_t> followed_;
  std::set<std::string> found_;
};

}  // namespace

Result<std::set<std::string>> find_moved_edges(const CorrectedSides& sides,
                                               const MergedTable& table, Side side) {
  if (!history::has_endpoint_in_key(*table.slot().types[side].record))
    return std::set<std::string>();
  BRAID_ASSIGN(const bool may_have, sides.may_both_have_deleted(table));
  if (!may_have) return std::set<std::string>();
  return MoveFollower(sides, table, side).run();
}

}  // namespace braid::merge
