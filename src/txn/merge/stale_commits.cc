// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/stale_commits.h"

#include <algorithm>
#include <map>
#include <memory>

#include <fmt/format.h>

#include "txn/history/history.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/stale_reads.h"

namespace braid::merge {
namespace {

/// The stale reads of both sides that belong to one conflict.
using StaleGroup = Sides<std::vector<const StaleRead*>>;

class StaleCommits {
 public:
  StaleCommits(Disputes& disputes, LostWrites& lost)
      : disputes_(disputes), sides_(disputes.sides()), lost_(lost) {}

  Result<bool> run() && {
    // Usually the first side has nothing stale, and only the changes of the smaller one are read.
    const Side first = sides_.history.is_large ? kTheirs : kOurs;
    for (const Side side : {kTheirs, kOurs}) {
      BRAID_ASSIGN(footprints_[side], sides_.footprints(side));
      if (footprints_[side]->writes().empty()) return false;
    }
    for (const Side side : {first, opposite(first)}) {
      BRAID_ASSIGN(stale_[side], find_stale_reads(disputes_, side, lost_[side]));
      if (stale_[side].all.empty()) return false;
    }
    pair_by_place();
    pair_by_cause();
    std::map<Write, StaleGroup> groups;
    for (const Side side : {kOurs, kTheirs}) {
      for (const StaleRead& read : stale_[side].all) {
        if (paired_.contains(&read)) groups[root_of({side, read.write})][side].push_back(&read);
      }
    }
    bool has_taken_back = false;
    for (const auto& [root, group] : groups) {
      BRAID_ASSIGN(const bool has_loser, resolve(group));
      has_taken_back = has_taken_back || has_loser;
    }
    return has_taken_back;
  }

 private:
  using Write = std::pair<Side, std::size_t>;

  Write root_of(Write write) {
    for (auto found = parents_.find(write); found != parents_.end(); found = parents_.find(write)) {
      if (const auto next = parents_.find(found->second); next != parents_.end())
        found->second = next->second;
      write = found->second;
    }
    return write;
  }

  /// Both lists have at least one read.
  void join(const StaleGroup& reads) {
    for (const Side side : {kOurs, kTheirs}) {
      for (const StaleRead* const read : reads[side]) {
        paired_.insert(read);
        const auto [low, high] = std::minmax(
            {root_of({kOurs, reads[kOurs].front()->write}), root_of({side, read->write})});
        if (low != high) parents_[high] = low;
      }
    }
  }

  template <class Key>
  void join_all(const std::map<Key, StaleGroup>& groups) {
    for (const auto& [key, reads] : groups) {
      if (!reads[kOurs].empty() && !reads[kTheirs].empty()) join(reads);
    }
  }

  void pair_by_place() {
    const bool is_partial = stale_[kOurs].is_partial || stale_[kTheirs].is_partial;
    std::map<std::uint64_t, StaleGroup> by_place;
    for (const Side side : {kOurs, kTheirs}) {
      for (const StaleRead& read : stale_[side].all) {
        for (const std::uint64_t place : read.places) {
          if (place != 0) by_place[is_partial ? 0 : place][side].push_back(&read);
        }
      }
    }
    join_all(by_place);
  }

  void pair_by_cause() {
    std::map<std::pair<std::size_t, std::size_t>, StaleGroup> by_writes;
    Sides<std::set<std::size_t>> stale;
    for (const Side side : {kOurs, kTheirs}) {
      for (const StaleRead& read : stale_[side].all) stale[side].insert(read.write);
    }
    for (const Side side : {kOurs, kTheirs}) {
      for (const StaleRead& read : stale_[side].all) {
        for (const std::size_t cause : writers_of(opposite(side), read)) {
          if (!stale[opposite(side)].contains(cause)) continue;
          const auto key =
              side == kOurs ? std::pair(read.write, cause) : std::pair(cause, read.write);
          by_writes[key][side].push_back(&read);
        }
      }
    }
    join_all(by_writes);
  }

  /// The writes of a side that changed what a write of the other side relied on.
  std::vector<std::size_t> writers_of(Side side, const StaleRead& read) const {
    std::vector<std::size_t> writers;
    for (const auto& entry :
         footprints_[side]->of_row(read.row.first, sides_.hash_of(read.row.second))) {
      if (!lost_[side].contains(entry.write) &&
          (read.cell ? entry.use->has_changed(*read.cell) : entry.use->has_change()))
        writers.push_back(entry.write);
    }
    return writers;
  }

  Status add_changes(Side side, const table::UsedRows& group, Stake& stake) const {
    const table::RowUse& use = group.use;
    const auto add = [&](const std::string& id) -> Status {
      const RowId row{group.table, id};
      if (use.has(table::RowUse::kCreated)) stake.shared_nodes.insert(row);
      if (use.has(table::RowUse::kCreated | table::RowUse::kDeleted | table::RowUse::kChangedAll))
        stake.add(row, std::nullopt);
      for (const table::RowUse::Cell& cell : use.cells) {
        if (cell.has(table::RowUse::kChanged)) stake.add(row, cell.name);
      }
      return Unit{};
    };
    if (group.rows.empty()) {
      BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(sides_.tables.at(group.table), side));
      return visit_ids(sides_.changes.store(), ids, add);
    }
    for (const std::uint64_t hash : group.rows) {
      BRAID_ASSIGN(const std::string* const id, sides_.changed_id(side, group.table, hash));
      if (id != nullptr) BRAID_TRY(add(*id));
    }
    return Unit{};
  }

  /// Sets `writes` to those of the side that changed what `others` relied on.
  Result<Stake> stake_of(Side side, const std::vector<const StaleRead*>& others,
                         std::set<std::size_t>& writes) const {
    Stake stake;
    for (const StaleRead* const read : others) {
      const std::vector<std::size_t> writers = writers_of(side, *read);
      writes.insert(writers.begin(), writers.end());
      if (writers.empty()) stake.add(read->row, read->cell);
      stake.causes.insert(read->row);
    }
    for (const std::size_t write : writes) {
      for (const table::UsedRows& group : footprints_[side]->writes()[write].footprint.rows) {
        if (group.use.has_change()) BRAID_TRY(add_changes(side, group, stake));
      }
    }
    for (const RowId& row : stake.causes) stake.shared_nodes.erase(row);
    return stake;
  }

  /// The ids of the first commits among the writes.
  Result<Value> commits_of(Side side, const std::set<std::size_t>& writes) const {
    constexpr std::size_t kListedMax = 100;
    Value::List ids;
    for (auto at = writes.begin(); at != writes.end() && ids.size() < kListedMax; ++at) {
      const RecordedWrite& write = footprints_[side]->writes()[*at];
      if (write.footprint.idle_after) continue;
      BRAID_ASSIGN(const auto meta,
                   history::meta_at(sides_.changes.store().log, write.origin.position));
      ids.emplace_back(meta.id.to_string());
    }
    return Value(std::move(ids));
  }

  /// "ours relied on stock of (:Item {code: "tea"}), which theirs changed".
  Result<std::string> reliance_of(Side side, const std::vector<const StaleRead*>& reads) const {
    const StaleRead& read = *reads.front();
    const MergedTable& table = sides_.tables.at(read.row.first);
    BRAID_TRY(RowSight(sides_.changes.store(), sides_.inputs).require(table, read.row.second));
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(read.row.second));
    BRAID_ASSIGN(std::string what, disputes_.text_of(read.row));
    const char* change = rows[opposite(side)] ? "changed" : "deleted";
    if (read.cell && *read.cell != table::kEndsCell) {
      what = fmt::format("{} of {}", sides_.names(read.row.first).name(rows, *read.cell), what);
    } else if (!rows[kBase]) {
      what = "the absence of " + what;
      change = "added";
    }
    const bool has_more =
        std::ranges::any_of(reads, [&](auto* each) { return each->row != read.row; });
    return fmt::format("{} relied on {}, which {} {}{}", side == kOurs ? "ours" : "theirs", what,
                       side == kOurs ? "theirs" : "ours", change, has_more ? ", and on more" : "");
  }

  /// A node that both sides' reads concern, or else the row of the first read.
  Result<RowId> subject_of(const StaleGroup& group) const {
    const RowId& row = group[kOurs].front()->row;
    const MergedTable& table = sides_.tables.at(row.first);
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(row.second));
    const MaybeRow& edge = rows[rows[kBase] ? kBase : kTheirs];
    if (!table.type().is_edge || !edge) return row;
    for (const RowId& node : ends_of(disputes_.draft().schema(), table.type(), *edge)) {
      const auto concerns = [place = place_of(sides_, node)](const StaleRead* read) {
        return std::ranges::count(read->places, place) > 0;
      };
      if (std::ranges::any_of(group[kTheirs], concerns)) return node;
    }
    return row;
  }

  Result<bool> resolve(const StaleGroup& group) {
    BRAID_ASSIGN(const RowId subject, subject_of(group));
    const MergedTable& table = sides_.tables.at(subject.first);
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(subject.second));
    MergeConflict conflict{.kind = MergeConflict::Kind::kStale,
                           .type = table.type_name(rows),
                           .is_edge = table.type().is_edge,
                           .row = subject.second};
    Sides<Stake> stakes;
    Sides<std::set<std::size_t>> writes;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(stakes[side], stake_of(side, group[opposite(side)], writes[side]));
      Value& commits = side == kOurs ? conflict.ours : conflict.theirs;
      BRAID_ASSIGN(commits, commits_of(side, writes[side]));
      BRAID_ASSIGN(const std::string reliance, reliance_of(side, group[side]));
      conflict.message += (side == kOurs ? "" : "; ") + reliance;
    }
    BRAID_ASSIGN(conflict.subject, disputes_.text_of(subject));
    const std::uint64_t taken_before = disputes_.taken_back();
    BRAID_ASSIGN(const Side loser, disputes_.settle(std::move(conflict), subject.first, stakes));
    lost_[loser].merge(writes[loser]);
    return disputes_.taken_back() > taken_before;
  }

  Disputes& disputes_;
  const CorrectedSides& sides_;
  LostWrites& lost_;
  Sides<const SideFootprints*> footprints_{};
  Sides<StaleReads> stale_;
  /// Joins the writes of each conflict in a tree.
  std::map<Write, Write> parents_;
  std::set<const StaleRead*> paired_;
};

/// What the source relied on in one table, for any thread.
struct SourceReads {
  NamedTable names;
  std::uint64_t salt = 0;
  std::set<std::uint64_t> rows = {};
  /// Each part with its keys. A part without any has the key 0.
  std::map<table::PatternPart, std::set<std::uint64_t>> parts = {};

  bool may_concern(const table::RowImage& row) const {
    return rows.contains(0) || rows.contains(table::row_mark_hash(salt, row.id)) ||
           std::ranges::any_of(parts, [&](const auto& part) {
             const auto key = names.key_of(row, part.first, salt);
             return key && part.second.contains(*key);
           });
  }

  void add(const table::PatternReads& pattern, bool is_edge) {
    const std::size_t width = pattern.shape.width();
    for (std::size_t at = 0, column = 0; at < pattern.shape.parts.size(); ++at) {
      const table::PatternPart& part = pattern.shape.parts[at];
      const bool is_read = at % 2 == 1 || pattern.shape.parts.size() == 1 || !part.reads.empty();
      if ((at % 2 == 1) == is_edge && is_read) {
        std::set<std::uint64_t>& keys = parts[part];
        if (part.keys.empty()) keys.insert(0);
        for (std::size_t i = column; !part.keys.empty() && i < pattern.keys.size(); i += width)
          keys.insert(pattern.keys[i]);
      }
      if (!part.keys.empty()) ++column;
    }
  }
};

}  // namespace

Result<bool> resolve_stale_commits(Disputes& disputes, LostWrites& lost) {
  return StaleCommits(disputes, lost).run();
}

Result<std::vector<table::Predicate>> predicates_of_source(const CorrectedSides& sides) {
  BRAID_ASSIGN(const SideFootprints* const source, sides.footprints(kTheirs));
  std::vector<table::Predicate> predicates;
  for (const auto& [id, table] : sides.tables) {
    const schema::TypeRef type = table.slot().types[kOurs];
    if (!type) continue;
    SourceReads reads{NamedTable(type), sides.salt()};
    for (const RecordedWrite& write : source->writes()) {
      for (const table::UsedRows& group : write.footprint.rows) {
        if (group.table != id || group.use.has(table::RowUse::kCreated | table::RowUse::kLoaded))
          continue;
        if (group.rows.empty()) reads.rows.insert(0);
        reads.rows.insert(group.rows.begin(), group.rows.end());
      }
      for (const table::PatternReads& pattern : write.footprint.patterns) {
        if ((pattern.shape.flags & table::PatternShape::kMerged) == 0)
          reads.add(pattern, type.is_edge);
      }
    }
    if (reads.rows.empty() && reads.parts.empty()) continue;
    predicates.push_back({type->id, [shared = std::make_shared<const SourceReads>(std::move(reads)),
                                     catalog = sides.inputs.ours->catalog()](auto rows) {
                            return std::ranges::any_of(rows, [&](const table::RowImage& row) {
                              return shared->may_concern(row);
                            });
                          }});
  }
  return predicates;
}

}  // namespace braid::merge
