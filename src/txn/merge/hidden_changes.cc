// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/hidden_changes.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/value/derived_id.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/history.h"
#include "txn/merge/new_rows.h"

namespace braid::merge {
namespace {

/// Examines the commits of one side.
class HiddenChanges {
 public:
  HiddenChanges(const MergeInputs& inputs, const MergedTables& tables, Side side, Draft& draft,
                Conflicts& conflicts)
      : inputs_(inputs), tables_(tables), side_(side), draft_(draft), conflicts_(conflicts) {
    for (const auto& [id, table] : tables) {
      const Sides<schema::TypeRef>& types = table.slot().types;
      if (!types[kBase] || !types[kOurs] || !types[kTheirs]) continue;
      if (types[side].is_edge ? std::ranges::any_of(types[side]->key, &schema::Member::is_endpoint)
                              : !types[side]->is_keyed())
        watched_[types[side]->id] = &table;
    }
  }

  Status run() {
    if (watched_.empty()) return Unit{};
    std::set<Position> commits;
    const auto note = [&](const history::Ancestor& own) {
      if (own.links.parents.size() == 1 &&
          std::ranges::any_of(own.links.meta.tables,
                              [this](const auto& counts) { return is_suspect(counts); }))
        commits.insert(own.record.position);
      return true;
    };
    BRAID_TRY(history::visit_own_commits(draft_.store(), head(side_).branch.head,
                                         head(opposite(side_)).branch.head, note));
    for (const Position position : commits) {  // oldest first, because an edge may move again
      Status read = read_commit(position);
      if (!read && read.error().code() != ErrorCode::history_reclaimed) return read;
    }
    for (const auto& [id, row] : suspects_) {
      const MergedTable& table = *watched_.at(id);
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(row));
      BRAID_TRY(table.type().is_edge ? resolve_edge(table, row, rows)
                                     : resolve_node(table, row, rows));
    }
    return Unit{};
  }

 private:
  using LeftEdges = std::multimap<std::pair<std::string, std::string>, std::vector<Value>>;

  const history::CommitView& head(Side side) const { return *inputs_.of(side).commits().front(); }

  bool is_suspect(const manifest::TableCounts& counts) const {
    return counts.removed > 0 && watched_.contains(counts.table) &&
           (counts.inserted > 0 || !watched_.at(counts.table)->type().is_edge);
  }

  Status add_suspect(TableId table, const std::string& id) {
    suspects_.emplace(table, id);
    return draft_.hold(sizeof(table::RowImage) + id.size());
  }

  Status read_commit(Position position) {
    const history::Store& store = draft_.store();
    const manifest::Root& root = *head(kOurs).root;
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, position));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
    BRAID_ASSIGN(const auto before, history::view_of(store, root, links.first_parent()));
    BRAID_ASSIGN(const auto after,
                 history::view_of(store, root, manifest::CommitRef{links.meta.id, position}));
    if (before.branch.catalog != after.branch.catalog) return Unit{};
    BRAID_ASSIGN(const auto written, history::WrittenRows::between(store, root, before, after));
    for (const manifest::TableCounts& counts : links.meta.tables) {
      if (!is_suspect(counts)) continue;
      const schema::TypeRef type{table::type_of(after.image.schema(), counts.table),
                                 watched_.at(counts.table)->type().is_edge};
      if (type.is_edge && read.commit.batch.operations.front().surface == "load") continue;
      history::IdMerge ids(std::string(type.is_edge ? "" : columnar::DerivedId::kPrefix));
      BRAID_TRY(written.add_candidates(type, type, 0, ids));
      BRAID_TRY(type.is_edge ? find_moves(before.image, after.image, type, ids)
                             : find_returns(after.image, type->id, ids));
    }
    return Unit{};
  }

  Status find_returns(const table::Image& after, TableId table, history::IdMerge& ids) {
    for (;;) {
      BRAID_TRY(draft_.store().step_row());
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry || !entry->first.starts_with(columnar::DerivedId::kPrefix)) return Unit{};
      BRAID_ASSIGN(const auto now, head(side_).image.find(table, entry->first));
      if (!now || !columnar::DerivedId::parse(entry->first)) continue;
      BRAID_ASSIGN(const auto then, after.find(table, entry->first));
      if (!then) BRAID_TRY(add_suspect(table, entry->first));
    }
  }

  /// A move deletes an edge with one or both of its nodes, and inserts one that is otherwise equal.
  Status find_moves(const table::Image& before, const table::Image& after, schema::TypeRef type,
                    history::IdMerge& ids) {
    const MergedTable& table = *watched_.at(type->id);
    history::Charge memory(draft_.store());
    // The edges that the other side has deleted too, without their deleted endpoints.
    LeftEdges left;
    const history::IdMerge all = ids;
    for (;;) {
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry) break;
      BRAID_ASSIGN(auto was, before.row(type->id, entry->first));
      BRAID_ASSIGN(auto is, after.row(type->id, entry->first));
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(entry->first));
      const bool other_lacks_it = !rows[opposite(side_)];
      BRAID_TRY(draft_.store().step_row());
      if (is || !was || !other_lacks_it ||
          (!rows[kBase] && !suspects_.contains({type->id, entry->first})))
        continue;
      BRAID_ASSIGN(
          const auto from,
          after.find(end_table(after.schema(), type, state::Direction::kOut), was->row.src));
      BRAID_ASSIGN(const auto to, after.find(end_table(after.schema(), type, state::Direction::kIn),
                                             was->row.dst));
      if (from && to) continue;
      BRAID_TRY(memory.grow(sizeof(LeftEdges::value_type) + memory_of(was->row)));
      left.emplace(std::pair(from ? was->row.src : "", to ? was->row.dst : ""), was->row.values);
    }
    // The inserted edges that the other side has too come first: it has made the same move.
    for (const bool is_new : {false, true})
      BRAID_TRY(match_moves(before, after, type, all, is_new, left));
    return Unit{};
  }

  Status match_moves(const table::Image& before, const table::Image& after, schema::TypeRef type,
                     history::IdMerge ids, bool is_new, LeftEdges& left) {
    while (!left.empty()) {
      BRAID_TRY(draft_.store().step_row());
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry) break;
      BRAID_ASSIGN(const auto was, before.find(type->id, entry->first));
      BRAID_ASSIGN(const auto is, after.row(type->id, entry->first));
      if (was || !is) continue;
      BRAID_ASSIGN(const Sides<MaybeRow> rows, watched_.at(type->id)->rows(entry->first));
      if (rows[opposite(side_)].has_value() == is_new) continue;
      const table::RowImage& edge = is->row;
      using Ends = std::pair<std::string, std::string>;
      for (const Ends& kept : {Ends(edge.src, ""), Ends("", edge.dst), Ends()}) {
        auto [at, end] = left.equal_range(kept);
        for (; at != end && at->second != edge.values; ++at) BRAID_TRY(draft_.store().step_row());
        if (at == end) continue;
        // Any of several equal edges may be the moved one, so only the other side's move settles
        // it.
        if (is_new) BRAID_TRY(add_suspect(type->id, edge.id));
        if (!is_new) left.erase(at);
        break;
      }
    }
    return Unit{};
  }

  /// Gives the row the winner's version, and returns the winner.
  Result<Side> resolve(const MergedTable& table, const std::string& id, const Sides<MaybeRow>& rows,
                       const char* own_change, const char* other_change, const char* loss = "") {
    const Sides<const char*> names{"", "ours", "theirs"};
    const Side winner = winner_of(conflicts_.report(
        {.kind = MergeConflict::Kind::kDeleteVsUpdate,
         .type = table.type_name(rows),
         .is_edge = table.type().is_edge,
         .row = id,
         .base = table.row_value(rows[kBase]),
         .ours = table.row_value(rows[kOurs]),
         .theirs = table.row_value(rows[kTheirs]),
         .message = fmt::format("{} {}, and {} {}{}", names[side_], own_change,
                                names[opposite(side_)], other_change, table.pair_note()),
         .ours_deletes = loss,
         .theirs_deletes = loss},
        table.type()->id));
    BRAID_TRY(draft_.hold(conflicts_.take_new_bytes()));
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(table.type()->id, id));
    row->after = rows[winner];
    return winner;
  }

  Status resolve_edge(const MergedTable& table, const std::string& id,
                      const Sides<MaybeRow>& rows) {
    if (rows[side_] && !rows[kBase])
      BRAID_TRY(resolve(table, id, rows, "moved the edge from a deleted node", "deleted it there"));
    return Unit{};
  }

  /// Whether every pattern that matches `row` also matches `other`.
  static bool is_part_of(const schema::RecordType& type, const MaybeRow& row,
                         const MaybeRow& other) {
    if (!row || !other) return true;
    if (type.is_schemaless &&
        !std::ranges::includes(table::labels_or_type(*other), table::labels_or_type(*row)))
      return false;
    const auto others = plain_values(type, *other);
    return std::ranges::all_of(plain_values(type, *row), [&](const auto& own) {
      return others.contains(own.first) && columnar::same_value(*own.second, *others.at(own.first));
    });
  }

  Status resolve_node(const MergedTable& table, const std::string& id,
                      const Sides<MaybeRow>& rows) {
    const schema::RecordType& type = *table.type().record;
    const Side other = opposite(side_);
    if (is_part_of(type, rows[side_], rows[kBase]) || is_part_of(type, rows[side_], rows[other]))
      return Unit{};
    Sides<NodeEdges> edges;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(edges[side], own_edges(draft_.store(), inputs_, tables_, side, table, id));
    }
    bool is_touched = rows[other] != rows[kBase];
    for (auto at = edges[other].begin(); !is_touched && at != edges[other].end(); ++at) {
      BRAID_ASSIGN(const BaseRow earlier, tables_.at(at->first.first).base_row(at->first.second));
      is_touched = !earlier.row;
    }
    if (!is_touched) return Unit{};
    BRAID_ASSIGN(const Side winner,
                 resolve(table, id, rows, "deleted the node and merged one with its id",
                         "updated it or gave it an edge", "the other side's values and new edges"));
    for (const auto& [edge, end] : edges[opposite(winner)]) {
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(edge.first, edge.second));
      row->after.reset();
    }
    return Unit{};
  }

  const MergeInputs& inputs_;
  const MergedTables& tables_;
  Side side_;
  Draft& draft_;
  Conflicts& conflicts_;
  /// Both have the table ids of the side.
  std::map<TableId, const MergedTable*> watched_;
  std::set<std::pair<TableId, std::string>> suspects_;
};

}  // namespace

Status resolve_hidden_changes(const MergeInputs& inputs, const MergedTables& tables, Draft& draft,
                              Conflicts& conflicts) {
  const auto head_of = [&](Side side) { return inputs.of(side).commits().front()->branch.head; };
  if (conflicts.is_replay() || head_of(kBase) == head_of(kOurs)) return Unit{};
  for (const Side side : {kOurs, kTheirs})
    BRAID_TRY(HiddenChanges(inputs, tables, side, draft, conflicts).run());
  return Unit{};
}

}  // namespace braid::merge
