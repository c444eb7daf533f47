// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/stale_reads.h"

#include <algorithm>

#include "storage/table/row_hash.h"
#include "txn/merge/changed_reads.h"
#include "txn/merge/merge_rules.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

using table::RowUse;

GraphVersion version_of_side(const MergedTables& tables, Side side) {
  return {[&tables, side](TableId table, const std::string& id) -> Result<MaybeRow> {
            if (side != kBase) return tables.at(table).row(side, id, {});
            BRAID_ASSIGN(BaseRow base, tables.at(table).base_row(id));
            return std::move(base.row);
          },
          [&tables, side](TableId edges, const std::string& node, state::Direction end) {
            return tables.at(edges).edges_at(side, node, end);
          }};
}

class StaleReadFinder {
 public:
  StaleReadFinder(const Disputes& disputes, Side side, const SideFootprints& own,
                  const std::set<std::size_t>& lost)
      : disputes_(disputes),
        sides_(disputes.sides()),
        draft_(disputes.draft()),
        side_(side),
        other_(opposite(side)),
        own_(own),
        lost_(lost),
        reads_(draft_.store(), draft_.schema(), sides_.names(), own,
               version_of_side(sides_.tables, kBase), version_of_side(sides_.tables, other_)),
        found_{{}, false, history::Charge(draft_.store())} {}

  Result<StaleReads> run() && {
    for (const auto& entry : sides_.tables) {
      BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(entry.second, other_));
      BRAID_TRY(visit_ids(draft_.store(), ids,
                          [&](const std::string& id) { return visit({entry.first, id}); }));
    }
    return std::move(found_);
  }

 private:
  using Entry = SideFootprints::Entry;
  using Places = std::array<std::uint64_t, 3>;
  /// The changes of one write that the other side lacks.
  struct Disputed {
    /// 0 stands for any place.
    std::set<std::uint64_t> places;
    /// Some new rows belong to no old row that it changed, so they may follow from any read.
    bool has_loose_rows = false;
    /// Both sides added to one of its sums or lists, so equal work would not count once.
    bool has_added_twice = false;
  };
  /// A change of the other side.
  struct Change {
    RowId id;
    const NamedTable& names;
    std::vector<Entry> entries;
    /// The other side's version lacks the changes that have lost a conflict.
    Sides<MaybeRow> rows = {};
    MaybeRow merged = {};
    bool is_listed = false;
    std::set<std::pair<std::size_t, std::uint64_t>> added = {};
  };

  bool has_same(const Change& change, const MaybeRow& one, const MaybeRow& other,
                table::CellName cell) const {
    if (one && other) return change.names.has_same(*one, *other, cell);
    return (!one && !other) ||
           (cell != table::kEndsCell && change.names.value(one ? *one : *other, cell).is_null());
  }

  Places places_of(const RowId& id, const Sides<MaybeRow>& rows) const {
    const schema::TypeRef type = sides_.tables.at(id.first).type();
    for (const MaybeRow& row : rows) {
      if (!row || !type.is_edge) continue;
      const auto [from, to] = ends_of(draft_.schema(), type, *row);
      return {place_of(sides_, from), place_of(sides_, to)};
    }
    return {place_of(sides_, id)};
  }

  bool is_computed_by_both(const Change& change, table::CellName cell) const {
    const RowFacts* const facts = sides_.tables.at(change.id.first).facts(change.id.second);
    return facts != nullptr && std::ranges::binary_search(facts->computed, cell);
  }

  /// A change that has lost a conflict no longer counts.
  void remove_lost_changes(Change& change) const {
    const MaybeRow& base = change.rows[kBase];
    const MaybeRow& own = change.rows[side_];
    MaybeRow& other = change.rows[other_];
    if (other.has_value() != change.merged.has_value()) other = base;
    if (!base || !own || !other || !change.merged) return;
    CellNames lost;
    for (const table::CellName cell : change.names.differences(&*base, &*other)) {
      const bool has_rule = change.names.rule(change.rows, cell).has_value();
      if (has_same(change, own, other, cell)
              ? !has_rule && is_computed_by_both(change, cell)
              : !has_same(change, change.merged, other, cell) &&
                    (!has_rule || (has_same(change, own, base, cell) &&
                                   has_same(change, change.merged, base, cell))))
        lost.insert(cell);
    }
    if (!lost.empty())
      other = with_cells(sides_.tables.at(change.id.first).type(), base, other, lost);
  }

  Status visit(const RowId& id) {
    std::vector<Entry> entries = own_.of_row(id.first, sides_.hash_of(id.second));
    if (entries.empty() && reads_.empty()) return Unit{};
    Change change{id, sides_.names(id.first), std::move(entries)};
    BRAID_ASSIGN(change.rows, sides_.tables.at(id.first).rows(id.second));
    if (change.rows[other_] == change.rows[kBase]) return Unit{};
    // A declared key says that it is all one whether a write finds the row or creates it.
    if (!change.rows[kBase] && sides_.survivors != nullptr && sides_.survivors->contains(id))
      return Unit{};
    BRAID_ASSIGN(change.merged, draft_.peek(id.first, id.second));
    if (!disputes_.conflicts().empty() && !disputes_.is_twin(id)) remove_lost_changes(change);
    const table::RowImage* const before = pointer_to(change.rows[kBase]);
    const table::RowImage* const after = pointer_to(change.rows[other_]);
    if (change.rows[other_] == change.rows[kBase]) return Unit{};
    if (!change.entries.empty()) {
      for (const table::CellName cell : change.names.differences(before, after))
        BRAID_TRY(visit_cell(change, cell));
    }
    return reads_.find(id.first, before, after,
                       [&](const ChangedRead& read) { return visit_read(change, read); });
  }

  Status visit_cell(Change& change, table::CellName cell) {
    const auto rule = change.names.rule(change.rows, cell);
    // If both sides changed a cell without a rule, someone has decided about it.
    const bool is_lost = (rule ? rule == schema::MergeRule::sum
                               : has_same(change, change.rows[side_], change.rows[kBase], cell)) &&
                         !has_same(change, change.merged, change.rows[side_], cell);
    for (const Entry& entry : change.entries) {
      const RowUse& use = *entry.use;
      // Loads assign only in the rows that they change, and moving an edge copies its values.
      const bool assigns = (use.cell(cell).is_blind() || use.cell(cell).has(RowUse::kPattern)) &&
                           (!use.has(RowUse::kLoaded) || use.has_change()) &&
                           (use.cell(cell).has(RowUse::kAssigned) ||
                            !use.cell(table::kEndsCell).has(RowUse::kChanged));
      if (is_lost && assigns) {
        BRAID_TRY(add(change, entry.write, cell, 0));
      } else if (change.rows[kBase] && reads_cell(use, cell, rule)) {
        BRAID_TRY(add_cell_read(change, entry.write, cell));
      }
    }
    return Unit{};
  }

  Status add_cell_read(Change& change, std::size_t write, table::CellName cell) {
    for (const Entry& earlier : change.entries) {
      const RowUse::Cell own = earlier.use->cell(cell);
      if (earlier.write < write && !earlier.is_for_any_row &&
          (own.is_blind() || own.has(RowUse::kPattern) || earlier.use->has(RowUse::kDeleted) ||
           (own.has(RowUse::kRelative) && !change.names.rule(change.rows, cell))))
        return Unit{};  // it read what its own side wrote
    }
    const MaybeRow& own = change.rows[side_];
    return add_unless_shared(change, write, cell, 0,
                             has_same(change, own, change.rows[other_], cell) &&
                                 has_same(change, own, change.merged, cell));
  }

  Status visit_read(Change& change, const ChangedRead& read) {
    const bool is_merged = (read.shape->flags & table::PatternShape::kMerged) != 0;
    for (const table::CellName cell : read.cells)
      BRAID_TRY(add_cell_read(change, read.write, cell));
    if (!read.cells.empty()) return Unit{};
    for (const Entry& entry : change.entries) {
      // It is all one to a MERGE whether it finds its row or creates it.
      const bool is_own = entry.write < read.write && !entry.is_for_any_row;
      if ((is_own && entry.use->has(RowUse::kAsserted | RowUse::kCreated | RowUse::kDeleted)) ||
          (is_merged && entry.write == read.write && entry.use->has(RowUse::kAsserted) &&
           change.rows[side_]))
        return Unit{};
    }
    if (is_merged && !change.rows[kBase]) {
      BRAID_ASSIGN(const bool is_apart, is_kept_apart(change.id, read.write));
      if (is_apart) return Unit{};
    }
    const auto key_on = [&, salt = sides_.salt()](Side side) {
      const MaybeRow& row = change.rows[side];
      return row ? change.names.key_of(*row, *read.part, salt) : std::nullopt;
    };
    return add_unless_shared(
        change, read.write, std::nullopt, read.lookup,
        disputes_.is_twin(change.id) ||
            (key_on(side_) == key_on(other_) &&
             (!key_on(side_) ||
              has_same(change, change.rows[side_], change.rows[other_], table::kEndsCell))));
  }

  /// Adds the ruled_item()s that one side recorded for a node.
  Status add_rules(Side side, const RowId& id, std::set<std::string>& items) const {
    BRAID_ASSIGN(const auto marks, sides_.marks(table::MarkKind::kRuled, sides_.tables.at(id.first),
                                                side, id.second));
    items.merge(table::ruled_items_in(marks));
    return Unit{};
  }

  /// Whether the other side's new node is under other row rules than the nodes that the write
  /// created. The same MERGE gives each of such writers a node of its own.
  Result<bool> is_kept_apart(const RowId& row, std::size_t write) {
    std::set<std::string> others;
    BRAID_TRY(add_rules(other_, row, others));
    if (others.empty()) return false;
    const auto [entry, is_new] = rules_.try_emplace(write);
    std::set<std::string>& own = entry->second;
    for (const table::UsedRows& group : own_.writes()[write].footprint.rows) {
      if (!is_new || !group.use.has(RowUse::kCreated)) continue;
      for (const std::uint64_t hash : group.rows) {
        BRAID_ASSIGN(const std::string* const id, sides_.changed_id(side_, group.table, hash));
        if (id != nullptr) BRAID_TRY(add_rules(side_, {group.table, *id}, own));
      }
    }
    return !own.empty() &&
           std::ranges::none_of(others, [&](const auto& item) { return own.contains(item); });
  }

  /// Work that both sides did counts once, if they agree on all that the write did at its nodes.
  Status add_unless_shared(Change& change, std::size_t write, std::optional<table::CellName> cell,
                           std::uint64_t lookup, bool is_shared) {
    if (is_shared || disputes_.is_decided(change.id)) {
      BRAID_ASSIGN(const Disputed* const disputed, disputed_by(write));
      const auto is_disputed = [&](std::uint64_t place) {
        return place != 0 && (disputed->places.contains(place) || disputed->places.contains(0));
      };
      const bool is_consumed_twice =
          disputed->has_added_twice && !change.rows[kOurs] && !change.rows[kTheirs];
      if (!(is_shared && change.rows[kBase] && (disputed->has_loose_rows || is_consumed_twice)) &&
          std::ranges::none_of(places_of(change.id, change.rows), is_disputed))
        return Unit{};
    }
    return add(change, write, cell, lookup);
  }

  /// Whether some of the new rows are not connected, by the others, to one of the `anchors`.
  static bool has_loose(const std::vector<Places>& created, std::set<std::uint64_t> anchors) {
    std::multimap<std::uint64_t, std::uint64_t> neighbours;
    for (const Places& ends : created) {
      if (ends[1] == 0) continue;
      neighbours.emplace(ends[0], ends[1]);
      neighbours.emplace(ends[1], ends[0]);
    }
    for (std::vector open(anchors.begin(), anchors.end()); !open.empty();) {
      const auto [first, last] = neighbours.equal_range(open.back());
      open.pop_back();
      for (auto at = first; at != last; ++at) {
        if (anchors.insert(at->second).second) open.push_back(at->second);
      }
    }
    return std::ranges::any_of(created,
                               [&](const Places& row) { return !anchors.contains(row[0]); });
  }

  bool have_both_added(const table::UsedRows& group, const Sides<MaybeRow>& rows) const {
    const MaybeRow& base = rows[kBase];
    const MaybeRow& own = rows[side_];
    const MaybeRow& other = rows[other_];
    if (!base || !own || !other) return false;
    const NamedTable& names = sides_.names(group.table);
    return std::ranges::any_of(names.differences(&*base, &*own), [&](table::CellName cell) {
      const auto rule = names.rule(rows, cell);
      return rule && is_additive(*rule, names.value(*own, cell)) && group.use.has_changed(cell) &&
             !names.has_same(*base, *other, cell);
    });
  }

  Result<const Disputed*> disputed_by(std::size_t write) {
    const auto [entry, is_new] = disputed_.try_emplace(write);
    Disputed& found = entry->second;
    if (!is_new) return &found;
    std::vector<Places> created;
    std::set<std::uint64_t> anchors;
    for (const table::UsedRows& group : own_.writes()[write].footprint.rows) {
      if (!group.use.has_change()) continue;
      if (group.rows.empty()) found.places.insert(0);
      for (const std::uint64_t hash : group.rows) {
        BRAID_ASSIGN(const std::string* const id, sides_.changed_id(side_, group.table, hash));
        if (id == nullptr || disputes_.is_twin({group.table, *id}) ||
            disputes_.is_decided({group.table, *id}))
          continue;
        BRAID_ASSIGN(const Sides<MaybeRow> rows, sides_.tables.at(group.table).rows(*id));
        found.has_added_twice = found.has_added_twice || have_both_added(group, rows);
        const auto cells = sides_.names(group.table)
                               .differences(pointer_to(rows[kOurs]), pointer_to(rows[kTheirs]));
        if (rows[kOurs].has_value() == rows[kTheirs].has_value() &&
            std::ranges::none_of(cells, [&](auto cell) { return group.use.has_changed(cell); }))
          continue;
        const Places places = places_of({group.table, *id}, rows);
        if (!rows[kBase]) created.push_back(places);
        for (const std::uint64_t place : places) {
          if (place != 0) found.places.insert(place);
          if (place != 0 && rows[kBase]) anchors.insert(place);
        }
      }
    }
    found.has_loose_rows = has_loose(created, std::move(anchors));
    return &found;
  }

  Status add(Change& change, std::size_t write, std::optional<table::CellName> cell,
             std::uint64_t lookup) {
    if (lost_.contains(write) || !change.added.emplace(write, lookup + cell.value_or(0)).second)
      return Unit{};
    const bool is_first = stale_.insert(write).second || !change.is_listed;
    if (!is_first && found_.memory.bytes() > write::working_bytes(draft_.store()) / 16) {
      found_.is_partial = true;
      return Unit{};
    }
    change.is_listed = true;
    StaleRead& read = found_.all.emplace_back(
        StaleRead{write, change.id, cell, places_of(change.id, change.rows)});
    read.places.back() = lookup;
    return found_.memory.grow((2 * sizeof(read)) + change.id.second.size());
  }

  const Disputes& disputes_;
  const CorrectedSides& sides_;
  Draft& draft_;
  Side side_;
  Side other_;
  const SideFootprints& own_;
  const std::set<std::size_t>& lost_;
  ChangedReads reads_;
  StaleReads found_;
  std::set<std::size_t> stale_;
  std::map<std::size_t, Disputed> disputed_;
  std::map<std::size_t, std::set<std::string>> rules_;
};

}  // namespace

std::uint64_t place_of(const CorrectedSides& sides, const RowId& node) {
  return table::row_mark_hash(sides.salt() + node.first.value, node.second);
}

Result<StaleReads> find_stale_reads(const Disputes& disputes, Side side,
                                    const std::set<std::size_t>& lost) {
  BRAID_ASSIGN(const SideFootprints* const own, disputes.sides().footprints(side));
  if (own->writes().empty()) return StaleReads();
  return StaleReadFinder(disputes, side, *own, lost).run();
}

}  // namespace braid::merge
