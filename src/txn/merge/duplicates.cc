// SPDX-License-Identifier: Apache-2.0
// Finds the rows that a merge would keep twice although they are likely to be one entity.
#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"
#include "txn/merge/draft.h"
#include "txn/merge/join.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/new_rows.h"

namespace braid::merge {
namespace {

/// Searches one table.
class DuplicateFinder {
 public:
  DuplicateFinder(NewRows& rows, const TypeSlot& slot, RowPairs& out)
      : rows_(rows), slot_(slot), out_(out), memory_(rows.store()) {}

  Status find_edges() {
    EdgesByPlace places;
    BRAID_TRY(for_each_new([&](Side side, table::RowImage&& edge) -> Status {
      const EdgePlace place = place_of(slot_, edge);
      if (side == kOurs && !places.contains(place)) return Unit{};
      return memory_.grow(kEntryBytes +
                          memory_of(places[place][side].emplace_back(std::move(edge))));
    }));
    for (auto& [place, edges] : places) {
      std::vector<table::RowImage>& ours = edges[kOurs];
      const bool are_alone = ours.size() == 1 && edges[kTheirs].size() == 1;
      for (const table::RowImage& theirs : edges[kTheirs]) {
        BRAID_TRY(rows_.store().step_commit());
        constexpr std::ptrdiff_t kComparedMax = 100;
        const auto end = ours.rbegin() + std::min(kComparedMax, std::ssize(ours));
        const auto twin = std::find_if(ours.rbegin(), end, [&](const table::RowImage& edge) {
          return are_alone || values_agree(slot_, edge, theirs);
        });
        if (twin == end) {
          out_.is_complete = out_.is_complete && end == ours.rend();
          continue;
        }
        BRAID_TRY(rows_.report(slot_, twin->id, theirs.id, out_));
        ours.erase(std::next(twin).base());
      }
    }
    return Unit{};
  }

  Status find_nodes() {
    BRAID_TRY(for_each_new([&](Side side, const table::RowImage& node) -> Status {
      for (const std::size_t mark : marks_of(in_columns(slot_, side, kOurs, node))) {
        if (side == kOurs && !holders_.contains(mark)) continue;
        Holders& holders = holders_[mark];
        holders.has_third = holders.has_third || !holders.ids[side].empty();
        if (!holders.has_third) BRAID_TRY(memory_.grow(kEntryBytes));
        holders.ids[side] = node.id;
      }
      return Unit{};
    }));
    std::erase_if(holders_, [](const auto& each) {
      return each.second.has_third || each.second.ids[kOurs].empty();
    });
    if (!holders_.empty()) BRAID_TRY(drop_values_of_others());
    std::map<Sides<std::string>, int> scores;
    for (const auto& [mark, holders] : holders_) ++scores[holders.ids];
    std::multimap<int, const Sides<std::string>*, std::greater<>> ranked;
    for (const auto& [ids, score] : scores) ranked.emplace(score, &ids);
    std::set<std::string_view> listed;
    for (const auto& [score, ids] : ranked) {
      if (listed.contains((*ids)[kOurs]) || !listed.insert((*ids)[kTheirs]).second) continue;
      listed.insert((*ids)[kOurs]);
      BRAID_TRY(rows_.report(slot_, (*ids)[kOurs], (*ids)[kTheirs], out_));
    }
    return Unit{};
  }

 private:
  static constexpr std::uint64_t kEntryBytes = 192;
  static constexpr std::uint64_t kRowsMax = 50'000;
  struct Holders {
    Sides<std::string> ids;
    bool has_third = false;
  };

  /// The source's rows, then the target's, if both have any.
  Status for_each_new(const std::function<Status(Side, table::RowImage&&)>& visit) {
    for (const Side side : {kTheirs, kOurs}) {
      bool has_any = false;
      const auto note = [&](const table::RowImage&) { return std::exchange(has_any, true); };
      BRAID_TRY(rows_.for_each(slot_, side, note, /*with_moved=*/true));
      if (!has_any) return Unit{};
    }
    for (const Side side : {kTheirs, kOurs}) {
      std::uint64_t count = 0;
      const auto limited = [&](table::RowImage&& row) -> Result<bool> {
        if (++count > kRowsMax) return out_.is_complete = false;
        BRAID_TRY(visit(side, std::move(row)));
        return true;
      };
      BRAID_TRY(rows_.for_each(slot_, side, limited, /*with_moved=*/true));
    }
    return Unit{};
  }

  /// A hash for each label with each string or integer property.
  std::vector<std::size_t> marks_of(const table::RowImage& node) const {
    const schema::RecordType& type = *slot_.types[kOurs].record;
    auto labels = type.is_schemaless ? table::labels_or_type(node) : std::vector<std::string>();
    if (labels.empty()) labels.emplace_back();
    std::vector<std::size_t> marks;
    for (const auto& [name, value] : plain_values(type, node)) {
      const bool is_integer = is_number(*value) && !value->is<double>() && !value->is<float>();
      if (!is_integer && !value->is<std::string>()) continue;
      std::string key;
      table::append_text_key(key, name);
      table::append_sort_key(key, *value);
      for (const std::string& label : labels)
        marks.push_back(std::hash<std::string>()(key + label));
    }
    return marks;
  }

  /// A value that a third node has identifies nothing. In a large table, a sample shows that.
  Status drop_values_of_others() {
    std::uint64_t count = 0;
    const auto drop = [&](const table::StoredRow& node) -> Status {
      if (++count > kRowsMax) return Error(ErrorCode::cancelled, "the sample is complete");
      for (const std::size_t mark : marks_of(node.row)) {
        const auto found = holders_.find(mark);
        if (found != holders_.end() && found->second.ids[kOurs] != node.row.id)
          holders_.erase(found);
      }
      return rows_.store().step_row();
    };
    const Status scanned = rows_.image(kOurs).uncached().scan(slot_.types[kOurs]->id, drop);
    return count > kRowsMax ? Status(Unit{}) : scanned;
  }

  NewRows& rows_;
  const TypeSlot& slot_;
  RowPairs& out_;
  history::Charge memory_;
  std::unordered_map<std::size_t, Holders> holders_;
};

}  // namespace

Status find_duplicates(const history::Store& store, const history::CommitView& target,
                       MergeResult& plan) {
  if (plan.outcome < MergeResult::Outcome::kMerged || !plan.source) return Unit{};
  BRAID_ASSIGN(const auto head, history::find_by_prefix(*target.root, plan.source->to_string()));
  BRAID_ASSIGN(const history::CommitView source, history::view_of(store, *target.root, head));
  NewRows rows(store, target, source);
  BRAID_TRY(rows.find_bases());
  for (const TypeSlot& slot : rows.slots()) {
    DuplicateFinder finder(rows, slot, plan.duplicates);
    Status searched = slot.is_edge ? finder.find_edges() : finder.find_nodes();
    if (searched) continue;
    if (searched.error().code() != ErrorCode::resource_limit) return searched;
    plan.duplicates.is_complete = false;
  }
  return Unit{};
}

}  // namespace braid::merge
