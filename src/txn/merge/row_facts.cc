// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_facts.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/value/value_codec.h"
#include "braid/review_types.h"
#include "storage/table/row_hash.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/ruled_cells.h"

namespace braid::merge {
namespace {

using table::MarkKind;

/// For each commit, how often a side has picked it, less how often it has reverted it.
using ReplayCounts = std::map<table::CommitPlace, int>;

class FactFinder {
 public:
  FactFinder(const CorrectedSides& sides, const MergedTable& table)
      : sides_(sides), table_(table) {}

  /// Whether any row of the table can have facts.
  Result<bool> prepare() {
    const schema::RecordType& type = *table_.type().record;
    if (has_additive_rule(type)) {
      BRAID_ASSIGN(wants_replays_, either_may_have(MarkKind::kReplayed));
      wants_replays_ = wants_replays_ || sides_.history.replay.has_value();
      BRAID_ASSIGN(wants_absorptions_, either_may_have(MarkKind::kAbsorbed));
      wants_absorptions_ = wants_absorptions_ && sides_.history.is_merge() && is_shared(table_);
    }
    if (type.is_schemaless ? !table_.type().is_edge
                           : type.is_keyed() && sides_.history.is_merge()) {
      BRAID_ASSIGN(wants_ruled_, either_may_have(MarkKind::kRuled));
    }
    if (sides_.history.is_merge()) {
      BRAID_ASSIGN(footprints_[kTheirs], sides_.footprints(kTheirs));
      BRAID_ASSIGN(footprints_[kOurs], sides_.footprints(kOurs));
      wants_uses_ =
          !footprints_[kOurs]->writes().empty() || !footprints_[kTheirs]->writes().empty();
    }
    if (!sides_.history.is_merge() || !is_shared(table_))
      return wants_replays_ || wants_ruled_ || wants_uses_;
    if (has_rule(type, schema::MergeRule::greatest)) {
      BRAID_ASSIGN(wants_confirmed_, either_may_have(MarkKind::kConfirmed));
      for (const Side side : {kOurs, kTheirs}) {
        BRAID_ASSIGN(wants_rewritten_[side], sides_.may_have_deleted(table_, side));
        BRAID_ASSIGN(lacks_marks_[side], may_lack_confirmed_marks(side));
      }
      find_times(type);
    }
    BRAID_ASSIGN(wants_deletions_, sides_.may_both_have_deleted(table_));
    return wants_uses_ || wants_replays_ || wants_absorptions_ || wants_ruled_ ||
           wants_confirmed_ || wants_deletions_ || wants_rewritten_[kOurs] ||
           wants_rewritten_[kTheirs] || lacks_marks_ != Sides<bool>{};
  }

  Result<RowFacts> facts_of(const std::string& id) const {
    RowFacts facts{.may_confirm_all = lacks_marks_};
    if (wants_deletions_) {
      BRAID_ASSIGN(facts.is_recreated, have_both_recreated(id));
    }
    for (const Side side : {kOurs, kTheirs}) {
      if (!facts.is_recreated || facts.may_be_updated) break;
      const TableId table = table_.slot().types[side]->id;
      BRAID_ASSIGN(const auto any, sides_.marks_of(side).find(MarkKind::kDeleted, table, 0));
      facts.may_be_updated = !any.empty();
    }
    if (wants_ruled_) {
      BRAID_ASSIGN(facts.is_ruled_by_both, have_both_ruled(id));
    }
    facts.has_absorbed_twice = wants_absorptions_;
    for (const Side side : {kOurs, kTheirs}) {
      if (!facts.has_absorbed_twice) break;
      BRAID_ASSIGN(const auto marks, sides_.marks(MarkKind::kAbsorbed, table_, side, id));
      facts.has_absorbed_twice = !marks.empty();
    }
    if (wants_replays_) {
      BRAID_ASSIGN(facts.repeats_a_commit,
                   sides_.history.replay ? is_replayed_again(id) : is_applied_by_both(id));
    }
    for (const Side side : {kOurs, kTheirs}) {
      if (!wants_confirmed_) break;
      BRAID_ASSIGN(const auto marks, sides_.marks(MarkKind::kConfirmed, table_, side, id));
      std::set<std::string_view> details;
      for (const table::Mark& mark : marks) {
        if (has_a_time(mark.detail) && details.insert(mark.detail).second)
          facts.confirmed[side] += mark.detail;
      }
    }
    BRAID_TRY(add_rewritten_values(id, facts));
    if (wants_uses_) add_uses(id, facts);
    return facts;
  }

  /// False if only footprints can give the row facts, and they do not.
  bool may_have_facts(const std::string& id) const {
    if (wants_replays_ || wants_absorptions_ || wants_ruled_ || wants_confirmed_ ||
        wants_deletions_ || wants_rewritten_ != Sides<bool>{} || lacks_marks_ != Sides<bool>{})
      return true;
    RowFacts facts;
    add_uses(id, facts);
    return facts != RowFacts();
  }

 private:
  void add_uses(const std::string& id, RowFacts& facts) const {
    Sides<table::RowUse> uses;
    for (const Side side : {kOurs, kTheirs}) {
      std::set<std::string> confirmed;
      for (const auto& entry : footprints_[side]->of_row(table_.type()->id, sides_.hash_of(id))) {
        confirmed.insert(confirmed_by(*entry.use, time_cells_));
        table::RowUse computed;
        for (const table::RowUse::Cell& cell : entry.use->cells) {
          if (entry.use->has_computed(cell.name)) {
            computed.add_cell(cell.name, table::RowUse::kUsed);
          } else if (cell.is_blind() && !entry.is_for_any_row) {
            computed.add_cell(cell.name, table::RowUse::kAssigned);
          }
        }
        uses[side].add_later(computed);
      }
      for (const std::string& items : confirmed) facts.confirmed[side] += items;
    }
    for (const table::RowUse::Cell& cell : uses[kOurs].cells) {
      if (cell.has(table::RowUse::kUsed) && uses[kTheirs].cell(cell.name).has(table::RowUse::kUsed))
        facts.computed.push_back(cell.name);
    }
  }

  void find_times(const schema::RecordType& type) {
    for (const auto& rule : type.named) {
      if (!rule->is_greatest_rule()) continue;
      for (const std::string& name : table_.names_of(rule->properties.front())) {
        times_.insert(table::confirmed_item(name));
        time_cells_.insert(table::property_cell(name));
      }
    }
  }

  bool has_a_time(std::string_view detail) const {
    return std::ranges::any_of(times_,
                               [&](const auto& item) { return table::has_item(detail, item); });
  }

  /// Whether the side may have written while the graph had neither a branch nor the rule.
  Result<bool> may_lack_confirmed_marks(Side side) const {
    if (table_.slot().types[kBase]->has_greatest_rule) return false;
    return sides_.marks_of(side).has_commit_with(MarkKind::kConfirmed);
  }

  /// A side that deleted the row in one commit and created it in another has confirmed its values,
  /// although neither commit raised a time. The rows are compared first, which is cheaper.
  Status add_rewritten_values(const std::string& id, RowFacts& facts) const {
    const schema::RecordType& type = *table_.type().record;
    if (wants_rewritten_ == Sides<bool>{} || !history::may_return(type, id)) return Unit{};
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
    if (!rows[kBase] || !rows[kOurs] || !rows[kTheirs]) return Unit{};
    const std::array values{plain_values(type, *rows[kBase]), plain_values(type, *rows[kOurs]),
                            plain_values(type, *rows[kTheirs])};
    for (const Side side : {kOurs, kTheirs}) {
      if (!wants_rewritten_[side] || rows[side] == rows[kBase]) continue;
      std::string items;
      for (const auto& own : values[side]) {
        const auto is_in = [&](Side version) {
          const auto found = values[version].find(own.first);
          return found != values[version].end() &&
                 columnar::same_value(*found->second, *own.second);
        };
        if (is_in(kBase) && !is_in(opposite(side))) items += table::confirmed_item(own.first);
      }
      if (items.empty()) continue;
      BRAID_ASSIGN(const bool is_recreated, sides_.has_recreated(table_, side, id));
      if (is_recreated) facts.confirmed[side] += items;
    }
    return Unit{};
  }

  Result<bool> either_may_have(MarkKind kind) const {
    for (const Side side : {kOurs, kTheirs}) {
      const std::optional<history::SideMarks>& marks = sides_.history.marks[side];
      if (!marks) continue;
      BRAID_ASSIGN(const bool may_have, marks->may_have(kind, table_.slot().types[side]->id));
      if (may_have) return true;
    }
    return false;
  }

  Result<bool> have_both_recreated(const std::string& id) const {
    if (!history::may_return(*table_.type().record, id)) return false;
    BRAID_ASSIGN(const MaybeRow theirs, table_.row(kTheirs, id, {}));
    BRAID_ASSIGN(const BaseRow base, theirs ? table_.base_row(id) : Result<BaseRow>(BaseRow()));
    if (!base.row) return false;
    BRAID_ASSIGN(const bool by_theirs, sides_.has_recreated(table_, kTheirs, id));
    return by_theirs ? sides_.has_recreated(table_, kOurs, id) : Result<bool>(false);
  }

  /// The ruled_item()s of one side for a node, for those of its labels that are in `gained`.
  Result<std::set<std::string>> ruled_items(Side side, const std::string& id,
                                            const std::set<std::string>& gained) const {
    BRAID_ASSIGN(const auto marks, sides_.marks(MarkKind::kRuled, table_, side, id));
    std::set<std::string> items = table::ruled_items_in(marks);
    std::erase_if(items, [&](const std::string& item) {
      return std::ranges::none_of(gained, [&](const auto& each) { return item.starts_with(each); });
    });
    return items;
  }

  /// Whether two new rows with one `@key` differ in what the row rules read.
  Result<bool> have_other_readers(const table::RowImage& ours,
                                  const table::RowImage& theirs) const {
    const manifest::Root& root = sides_.reach(kOurs).index().root();
    BRAID_ASSIGN(const domain::RuledTypes rules,
                 domain::read_ruled_types({root.view(), review::kDomain, root.position}));
    return ruled_difference(rules, table_.type(), ours, theirs) != RuledDifference::kNone;
  }

  /// A writer without row rules leaves no mark, so that of the other side counts for its label too.
  Result<bool> have_both_ruled(const std::string& id) const {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
    if (!rows[kOurs] || !rows[kTheirs] || rows[kOurs] == rows[kTheirs]) return false;
    if (!rows[kBase] && !sides_.history.is_merge()) return false;
    if (!table_.type()->is_schemaless)
      return rows[kBase] ? Result<bool>(false) : have_other_readers(*rows[kOurs], *rows[kTheirs]);
    Sides<std::set<std::string>> gained;
    for (const Side side : {kOurs, kTheirs}) {
      for (const std::string& label : table::labels_or_type(*rows[side])) {
        if (!rows[kBase] || !table::has_label_or_type(*rows[kBase], {&label, 1}))
          gained[side].insert(table::confirmed_item(label));
      }
      if (gained[side].empty()) return false;
    }
    Sides<std::set<std::string>> items;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(items[side], ruled_items(side, id, gained[side]));
    }
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(const auto shared, ruled_items(opposite(side), id, gained[side]));
      if (items[side].empty() && shared.empty()) return false;
    }
    // Callers with the same rules have inserted one row, as the same MERGE does. A widened mark may
    // have several scopes for one label, and does not tell which is the row's.
    return rows[kBase] || items[kOurs] != items[kTheirs] ||
           items[kOurs].size() > gained[kOurs].size();
  }

  Result<ReplayCounts> replays_of(Side side, const std::string& id) const {
    BRAID_ASSIGN(const auto marks, sides_.marks(MarkKind::kReplayed, table_, side, id));
    // Several merges may have repeated a mark.
    std::set<std::pair<table::CommitPlace, std::string_view>> seen;
    ReplayCounts counts;
    for (const table::Mark& mark : marks) {
      if (!seen.emplace(mark.origin, mark.detail).second) continue;
      for (const table::Replay& replay : table::replays_in(mark.detail))
        counts[replay.commit] += replay.is_revert ? -1 : 1;
    }
    return counts;
  }

  /// How often the side has applied the commit's change since the base.
  Result<int> times_applied(Side side, const ReplayCounts& counts,
                            table::CommitPlace commit) const {
    const auto found = counts.find(commit);
    const std::optional<history::SideMarks>& marks = sides_.history.marks[side];
    BRAID_ASSIGN(const bool is_own, commit&& marks ? marks->owns(commit) : Result<bool>(false));
    return (found == counts.end() ? 0 : found->second) + (is_own ? 1 : 0);
  }

  Result<bool> is_applied_by_both(const std::string& id) const {
    Sides<ReplayCounts> counts;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(counts[side], replays_of(side, id));
    }
    for (const Side side : {kOurs, kTheirs}) {
      const bool other_has_reset = counts[opposite(side)].contains({});
      for (const auto& [commit, count] : counts[side]) {
        BRAID_ASSIGN(const int own, times_applied(side, counts[side], commit));
        BRAID_ASSIGN(const int other,
                     times_applied(opposite(side), counts[opposite(side)], commit));
        if (own * other > 0 || (own < 0 && other_has_reset)) return true;
      }
    }
    return false;
  }

  Result<bool> is_replayed_again(const std::string& id) const {
    const table::Replay replay = sides_.history.replay.value_or(table::Replay());
    BRAID_ASSIGN(const ReplayCounts counts, replays_of(kOurs, id));
    if (!replay.commit || counts.contains({})) return false;
    BRAID_ASSIGN(const int times, times_applied(kOurs, counts, replay.commit));
    return replay.is_revert ? times <= 0 && counts.contains(replay.commit) : times > 0;
  }

  const CorrectedSides& sides_;
  const MergedTable& table_;
  bool wants_deletions_ = false;
  bool wants_confirmed_ = false;
  bool wants_replays_ = false;
  bool wants_absorptions_ = false;
  bool wants_ruled_ = false;
  Sides<bool> wants_rewritten_ = {};
  Sides<bool> lacks_marks_ = {};
  /// The confirmed_item() of each property with a GREATEST rule.
  std::set<std::string> times_;
  std::set<table::CellName> time_cells_;
  bool wants_uses_ = false;
  Sides<const SideFootprints*> footprints_ = {};
};

Status add_table_facts(const CorrectedSides& sides, const MergedTable& table, RowFactMap& all,
                       history::Charge& memory) {
  FactFinder finder(sides, table);
  BRAID_ASSIGN(const bool may_have_any, finder.prepare());
  if (!may_have_any) return Unit{};
  BRAID_ASSIGN(history::IdMerge ids, sides.candidates(table, kTheirs));
  for (;;) {
    BRAID_TRY(sides.changes.store().step_row());
    BRAID_ASSIGN(auto entry, ids.next());
    if (!entry) return Unit{};
    if (!finder.may_have_facts(entry->first)) continue;
    BRAID_ASSIGN(const bool is_contested, table.may_be_changed(kOurs, entry->first));
    if (!is_contested) continue;
    BRAID_ASSIGN(RowFacts facts, finder.facts_of(entry->first));
    if (facts == RowFacts()) continue;
    BRAID_TRY(memory.grow(sizeof(RowFactMap::value_type) + entry->first.size() +
                          facts.confirmed[kOurs].size() + facts.confirmed[kTheirs].size()));
    all.emplace(std::pair(table.type()->id, std::move(entry->first)), std::move(facts));
  }
}

}  // namespace

bool is_shared(const MergedTable& table) {
  const Sides<schema::TypeRef>& types = table.slot().types;
  return types[kBase] && types[kOurs] && types[kTheirs];
}

std::uint64_t CorrectedSides::salt() const {
  if (cache.salt == 0) cache.salt = table::content_hash_salt(changes.store().graph);
  return cache.salt;
}

const NamedTables& CorrectedSides::names() const {
  if (cache.names.empty()) {
    for (const auto& [id, table] : tables) cache.names.try_emplace(id, table);
  }
  return cache.names;
}

const history::Reach& CorrectedSides::reach(Side side) const {
  const std::optional<history::Reach>& own = history.writes[side];
  BRAID_ASSERT(own.has_value());
  return *own;
}

Result<const SideFootprints*> CorrectedSides::footprints(Side side) const {
  std::optional<SideFootprints>& known = cache.footprints[side];
  if (known) return &*known;
  BRAID_ASSIGN(SideFootprints read,
               SideFootprints::read(reach(side), reach(opposite(side)), tables, side));
  return &known.emplace(std::move(read));
}

Result<const std::string*> CorrectedSides::changed_id(Side side, TableId table,
                                                      std::uint64_t row) const {
  const auto [entry, is_new] = cache.ids.try_emplace({side, table});
  auto& by_hash = entry->second;
  if (is_new) {
    history::Charge& memory = cache.memory ? *cache.memory : cache.memory.emplace(changes.store());
    BRAID_ASSIGN(const SideFootprints* const own, footprints(side));
    BRAID_ASSIGN(const SideFootprints* const other, footprints(opposite(side)));
    const auto is_named = [](const SideFootprints::Entry& each) { return !each.is_for_any_row; };
    BRAID_ASSIGN(history::IdMerge ids, candidates(tables.at(table), side));
    BRAID_TRY(visit_ids(changes.store(), ids, [&](const std::string& id) -> Status {
      const std::uint64_t hash = hash_of(id);
      if (std::ranges::none_of(own->of_row(table, hash), is_named) &&
          std::ranges::none_of(other->of_row(table, hash), is_named))
        return Unit{};
      by_hash.emplace(hash, id);
      return memory.grow((3 * sizeof(std::string)) + id.size());
    }));
  }
  const auto found = by_hash.find(row);
  return found == by_hash.end() ? nullptr : &found->second;
}

Result<bool> CorrectedSides::may_have_deleted(const MergedTable& table, Side side) const {
  if (side == kOurs && !history.is_large) return true;
  const schema::TypeRef type = table.slot().types[side];
  BRAID_ASSIGN(const bool has_removed, changes.may_remove(inputs, side, type));
  const std::optional<history::SideMarks>& own = history.marks[side];
  if (has_removed || !own) return has_removed;
  return own->may_have(MarkKind::kDeleted, type->id);
}

Result<bool> CorrectedSides::may_both_have_deleted(const MergedTable& table) const {
  BRAID_ASSIGN(const bool by_theirs, may_have_deleted(table, kTheirs));
  return by_theirs ? may_have_deleted(table, kOurs) : Result<bool>(false);
}

const history::SideMarks& CorrectedSides::marks_of(Side side) const {
  const std::optional<history::SideMarks>& own = history.marks[side];
  BRAID_ASSERT(own.has_value());
  return *own;
}

Result<bool> CorrectedSides::has_recreated(const MergedTable& table, Side side,
                                           const std::string& id) const {
  const std::optional<history::SideMarks>& own = history.marks[side];
  if (!own || !history::may_return(*table.type().record, id)) return false;
  return own->has_deleted(table.slot().types[side]->id, id);
}

Result<std::vector<table::Mark>> CorrectedSides::marks(MarkKind kind, const MergedTable& table,
                                                       Side side, const std::string& id) const {
  const std::optional<history::SideMarks>& own = history.marks[side];
  if (!own) return std::vector<table::Mark>();
  return own->find(kind, table.slot().types[side]->id, own->hash_of(id));
}

Result<std::shared_ptr<const RowFactMap>> find_row_facts(const CorrectedSides& sides,
                                                         history::Charge& memory) {
  RowFactMap all;
  for (const auto& [id, table] : sides.tables) {
    if (sides.history.marks[kOurs] && table.slot().types[kOurs] && table.slot().types[kTheirs])
      BRAID_TRY(add_table_facts(sides, table, all, memory));
  }
  if (all.empty()) return std::shared_ptr<const RowFactMap>();
  return std::make_shared<const RowFactMap>(std::move(all));
}

}  // namespace braid::merge
