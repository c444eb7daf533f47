// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/replaced_edges.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/hidden_changes.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/row_text.h"

namespace braid::merge {
namespace {

/// With the tables of the result.
struct ReplacedPlace {
  TableId nodes;
  std::string node;
  state::Direction end = state::Direction::kOut;
  std::string type;
  friend auto operator<=>(const ReplacedPlace&, const ReplacedPlace&) = default;

  std::uint64_t hash() const {
    const std::uint64_t seed = (2 * nodes.value) + (end == state::Direction::kOut ? 0 : 1);
    return base::xxh3_128(node, base::xxh3_128(type, seed).low).low;
  }
};

struct PlacedEdge {
  const MergedTable* table = nullptr;
  table::RowImage row;
  bool is_new = true;
};

struct Replacements {
  /// An edge that both sides removed.
  std::optional<PlacedEdge> removed;
  /// The edges of each side's replacement that the other side lacks.
  Sides<std::vector<PlacedEdge>> own;
};

class ReplacedEdges {
 public:
  ReplacedEdges(const CorrectedSides& sides, Draft& draft, Conflicts& conflicts)
      : sides_(sides), draft_(draft), conflicts_(conflicts), memory_(draft.store()) {}

  Result<std::vector<table::Mark>> run() && {
    for (const auto& [id, table] : sides_.tables) {
      if (table.type().is_edge && is_shared(table)) BRAID_TRY(find_vacated(table));
    }
    for (const auto& [id, table] : sides_.tables) {
      if (table.type().is_edge && !vacated_.empty()) BRAID_TRY(find_filled(table));
    }
    for (const ReplacedPlace& place : contested_) {
      BRAID_ASSIGN(Replacements found, replacements_at(place));
      if (!found.removed) continue;
      BRAID_TRY(keep_one_of_equal_edges(found.own));
      BRAID_TRY(resolve(place, *found.removed, found.own));
    }
    return std::move(chosen_).take();
  }

 private:
  std::array<ReplacedPlace, 2> places_of(const MergedTable& table,
                                         const table::RowImage& edge) const {
    const std::string type = table::shown_type_name(*table.type().record, edge);
    const auto place = [&](state::Direction end, const std::string& node) {
      return ReplacedPlace{end_table(draft_.schema(), table.type(), end), node, end, type};
    };
    return {place(state::Direction::kOut, edge.src), place(state::Direction::kIn, edge.dst)};
  }

  Status add_contested(const ReplacedPlace& place) {
    const bool is_new = contested_.insert(place).second;
    return memory_.grow(is_new ? 2 * sizeof(place) + place.node.size() : 0);
  }

  /// Finds the places of the edges that both sides removed.
  Status find_vacated(const MergedTable& table) {
    BRAID_ASSIGN(const bool may_have, sides_.may_both_have_deleted(table));
    if (!may_have) return Unit{};
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, kTheirs));
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
      if (!rows[kBase]) return Unit{};
      for (const Side side : {kTheirs, kOurs}) {
        BRAID_ASSIGN(const bool is_removed,
                     rows[side] ? sides_.has_recreated(table, side, id) : Result<bool>(true));
        if (!is_removed) return Unit{};
      }
      const bool is_recreated = rows[kOurs] || rows[kTheirs];
      if (is_recreated) recreated_.emplace(table.type()->id, id);
      for (const ReplacedPlace& place : places_of(table, *rows[kBase])) {
        vacated_.insert(place.hash());
        if (is_recreated) BRAID_TRY(add_contested(place));
      }
      return memory_.grow(8 * sizeof(std::uint64_t));
    });
  }

  /// Finds those of them at which theirs has a new edge.
  Status find_filled(const MergedTable& table) {
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, kTheirs));
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(const MaybeRow edge, table.row(kTheirs, id, {}));
      if (!edge) return Unit{};
      for (const ReplacedPlace& place : places_of(table, *edge)) {
        if (vacated_.contains(place.hash())) BRAID_TRY(add_contested(place));
      }
      return Unit{};
    });
  }

  Status add_replacements(const MergedTable& table, const ReplacedPlace& place, Replacements& out) {
    std::map<std::string, int> counts;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      BRAID_ASSIGN(const auto ids, table.edges_at(side, place.node, place.end));
      for (const std::string& id : ids) ++counts[id];
    }
    for (const auto& [id, count] : counts) {
      BRAID_TRY(draft_.store().step_row());
      const bool is_recreated = recreated_.contains({table.type()->id, id});
      if (count > 1 && !is_recreated) continue;
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
      if (table.type_name(rows) != place.type) continue;
      if (rows[kBase] && !is_recreated && (rows[kOurs] || rows[kTheirs])) continue;  // it has moved
      if (rows[kBase] && !out.removed) out.removed = {&table, *rows[kBase]};
      for (const Side side : {kOurs, kTheirs}) {
        if (rows[side] && !rows[opposite(side)])
          out.own[side].push_back({&table, *rows[side], !rows[kBase]});
      }
    }
    return Unit{};
  }

  Result<Replacements> replacements_at(const ReplacedPlace& place) {
    Replacements found;
    for (const auto& [id, table] : sides_.tables) {
      if (table.type().is_edge &&
          end_table(draft_.schema(), table.type(), place.end) == place.nodes &&
          (table.type()->is_schemaless || table.type()->name == place.type))
        BRAID_TRY(add_replacements(table, place, found));
    }
    return found;
  }

  /// Two sides that CREATE the same replacement agree. Every merge keeps the lower id, so that
  /// merges in both directions give the same graph.
  Status keep_one_of_equal_edges(Sides<std::vector<PlacedEdge>>& own) {
    std::multimap<std::pair<std::string, std::string>, PlacedEdge> theirs;
    for (PlacedEdge& edge : std::exchange(own[kTheirs], {})) {
      auto ends = std::pair(edge.row.src, edge.row.dst);
      theirs.emplace(std::move(ends), std::move(edge));
    }
    for (PlacedEdge& edge : std::exchange(own[kOurs], {})) {
      const auto [first, last] = theirs.equal_range({edge.row.src, edge.row.dst});
      const auto twin = std::find_if(first, last, [&](const auto& other) {
        return edge.is_new && other.second.is_new && other.second.table == edge.table &&
               other.second.row.values == edge.row.values;
      });
      if (twin == last) {
        own[kOurs].push_back(std::move(edge));
        continue;
      }
      const auto& [kept, dropped] = std::minmax(edge.row.id, twin->second.row.id);
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(edge.table->type()->id, dropped));
      row->after.reset();
      mark_as_chosen(*edge.table, kept);
      theirs.erase(twin);
    }
    for (auto& [ends, edge] : theirs) own[kTheirs].push_back(std::move(edge));
    return Unit{};
  }

  void mark_as_chosen(const MergedTable& table, const std::string& id) {
    chosen_.add({.kind = table::MarkKind::kAbsorbed,
                 .table = table.type()->id,
                 .row = sides_.marks_of(kOurs).hash_of(id),
                 .detail = std::string(kChosenByMerge),
                 .id = id});
  }

  /// Whether the draft has the replacement of one of the sides.
  Result<bool> is_settled(const Sides<std::vector<PlacedEdge>>& own) {
    Sides<std::size_t> kept{};
    for (const Side side : {kOurs, kTheirs}) {
      for (const PlacedEdge& edge : own[side]) {
        BRAID_ASSIGN(const bool exists, draft_.exists(edge.table->type()->id, edge.row.id));
        kept[side] += exists ? 1 : 0;
      }
    }
    return std::ranges::any_of(std::array{kOurs, kTheirs}, [&](Side side) {
      return kept[side] == own[side].size() && kept[opposite(side)] == 0;
    });
  }

  Result<std::string> text_of(Side side, const std::vector<PlacedEdge>& edges) const {
    if (edges.empty()) return std::string();
    BRAID_ASSIGN(const std::string first,
                 row_text(sides_.inputs.of(side).commits().front()->image,
                          edges.front().table->slot().types[side], edges.front().row.id));
    const std::string named = first.empty() ? "the edge " + edges.front().row.id : first;
    return edges.size() == 1 ? named : fmt::format("{} and {} more", named, edges.size() - 1);
  }

  static Value value_of(const std::vector<PlacedEdge>& edges) {
    constexpr std::size_t kListedMax = 100;
    Value::List rows;
    for (const PlacedEdge& edge : edges) {
      if (rows.size() < kListedMax) rows.push_back(edge.table->row_value(edge.row));
    }
    return rows;
  }

  Status resolve(const ReplacedPlace& place, const PlacedEdge& removed,
                 const Sides<std::vector<PlacedEdge>>& own) {
    BRAID_ASSIGN(const bool needs_no_choice, is_settled(own));
    if (needs_no_choice) return Unit{};
    const RowSight sight(draft_.store(), sides_.inputs);
    for (const std::vector<PlacedEdge>& edges : own) {
      for (const PlacedEdge& edge : edges) BRAID_TRY(sight.require(*edge.table, edge.row.id));
    }
    MergeConflict conflict{
        .kind = MergeConflict::Kind::kDivergentUpdate,
        .type = place.type,
        .is_edge = true,
        .row = removed.row.id,
        .property = "from, to",
        .base = removed.table->row_value(removed.row),
        .ours = value_of(own[kOurs]),
        .theirs = value_of(own[kTheirs]),
        .message = fmt::format("both sides removed the edge, and gave its {} different new ones{}",
                               place.end == state::Direction::kOut ? "source" : "target",
                               removed.table->pair_note())};
    BRAID_ASSIGN(conflict.ours_deletes, text_of(kTheirs, own[kTheirs]));
    BRAID_ASSIGN(conflict.theirs_deletes, text_of(kOurs, own[kOurs]));
    const Side winner =
        winner_of(conflicts_.report(std::move(conflict), removed.table->type()->id));
    BRAID_TRY(draft_.hold(conflicts_.take_new_bytes()));
    for (const Side side : {kOurs, kTheirs}) {
      for (const PlacedEdge& edge : own[side]) {
        BRAID_ASSIGN(Draft::Row* const row, draft_.row(edge.table->type()->id, edge.row.id));
        row->after = side == winner ? MaybeRow(edge.row) : MaybeRow();
        if (side == winner) mark_as_chosen(*edge.table, edge.row.id);
      }
    }
    return Unit{};
  }

  const CorrectedSides& sides_;
  Draft& draft_;
  Conflicts& conflicts_;
  history::Charge memory_;
  /// ReplacedPlace::hash() for each edge that both sides removed.
  std::unordered_set<std::uint64_t> vacated_;
  /// Those of the edges that a side has created again.
  std::set<std::pair<TableId, std::string>> recreated_;
  std::set<ReplacedPlace> contested_;
  table::MarkCollector chosen_;
};

}  // namespace

Result<std::vector<table::Mark>> resolve_replaced_edges(const CorrectedSides& sides, Draft& draft,
                                                        Conflicts& conflicts) {
  return ReplacedEdges(sides, draft, conflicts).run();
}

}  // namespace braid::merge
