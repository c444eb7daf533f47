// SPDX-License-Identifier: Apache-2.0
#include "txn/revise/join.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/value/derived_id.h"
#include "storage/table/effects.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/violations.h"

namespace braid::merge {
namespace {

class Joiner {
 public:
  Joiner(NewRows& rows, Draft& draft, const review::Join& what)
      : rows_(rows), draft_(draft), what_(what) {}

  Status run() {
    for (const bool is_edge : {false, true}) {  // edges are compared with their new endpoints
      for (const RowPair& pair : what_.pairs) {
        if (pair.row.is_edge == is_edge) BRAID_TRY(pair_named(pair));
      }
      for (const TypeSlot& slot : rows_.slots()) {
        if (slot.is_edge != is_edge) continue;
        BRAID_TRY(pair_unique(slot));
        BRAID_TRY(is_edge ? pair_edges(slot) : pair_keys(slot));
      }
    }
    for (const schema::TypeRef type : schema::types_of(draft_.schema())) BRAID_TRY(rewrite(type));
    std::ranges::sort(joined_);
    return Unit{};
  }

  RowPairs take_report() { return std::move(report_); }
  std::vector<commit::JoinedRow> take_joined() { return std::move(joined_); }

 private:
  static constexpr std::uint64_t kEntryBytes = 256;
  /// Pairs of a target's id and a source's id.
  using Candidates = std::set<std::pair<std::string, std::string>>;

  std::string new_id(TableId table, const std::string& id) {
    const auto found = ids_[table].find(id);
    return found == ids_[table].end() ? id : found->second;
  }

  void move_ends(schema::TypeRef type, table::RowImage& row) {
    if (!type.is_edge) return;
    row.src = new_id(draft_.schema().from_type(*type.edge()).id, row.src);
    row.dst = new_id(draft_.schema().to_type(*type.edge()).id, row.dst);
  }

  bool is_paired(const TypeSlot& slot, Side side, const std::string& id) {
    const TableId table = slot.types[kTheirs]->id;
    return side == kOurs ? taken_[table].contains(id) : ids_[table].contains(id);
  }

  Status add_pair(const TypeSlot& slot, const std::string& ours, const std::string& theirs) {
    ids_[slot.types[kTheirs]->id][theirs] = ours;
    taken_[slot.types[kTheirs]->id].insert(ours);
    return rows_.report(slot, ours, theirs, report_);
  }

  Status add_unambiguous(const TypeSlot& slot, const Candidates& candidates) {
    std::map<std::string_view, int> counts;  // no id is on both sides
    for (const auto& [ours, theirs] : candidates) {
      ++counts[ours];
      ++counts[theirs];
    }
    for (const auto& [ours, theirs] : candidates) {
      if (counts[ours] == 1 && counts[theirs] == 1) BRAID_TRY(add_pair(slot, ours, theirs));
    }
    return Unit{};
  }

  Status pair_named(const RowPair& pair) {
    const auto refuse = [&](ErrorCode code, const char* message, const char* remedy) {
      return Error(code, message)
          .with("type", pair.row.type)
          .with("id", pair.row.id)
          .with("target_id", pair.target_id)
          .with("remedy", remedy);
    };
    for (const TypeSlot& slot : rows_.slots()) {
      const schema::TypeRef type = slot.types[kTheirs];
      if (type.is_edge != pair.row.is_edge || (!type->is_schemaless && type->name != pair.row.type))
        continue;
      BRAID_ASSIGN(const MaybeRow ours, rows_.find(slot, kOurs, pair.target_id));
      BRAID_ASSIGN(MaybeRow theirs, rows_.find(slot, kTheirs, pair.row.id));
      if (!ours || !theirs) continue;
      if (is_paired(slot, kOurs, ours->id) || is_paired(slot, kTheirs, theirs->id))
        return refuse(ErrorCode::bad_request, "a row is in two pairs", "name each row once");
      move_ends(type, *theirs);
      named_.insert(theirs->id);
      if (place_of(slot, *ours) == place_of(slot, *theirs))
        return add_pair(slot, ours->id, theirs->id);
      return refuse(ErrorCode::bad_request, "the edges differ in their type or endpoints",
                    "join their nodes too");
    }
    return refuse(ErrorCode::not_found,
                  "these are not two rows without a key, inserted by the branch and by the target "
                  "since their merge base",
                  "name the branch's id first; for two nodes on one branch, use "
                  "apoc.refactor.mergeNodes");
  }

  /// The source's rows, then the target's if the source has any.
  Status for_each_unpaired(const TypeSlot& slot,
                           const std::function<Status(Side, table::RowImage&&)>& visit) {
    bool has_any = false;
    for (const Side side : {kTheirs, kOurs}) {
      BRAID_TRY(rows_.for_each(slot, side, [&](table::RowImage&& row) -> Result<bool> {
        if (is_paired(slot, side, row.id)) return true;
        has_any = true;
        if (side == kTheirs) move_ends(slot.types[kTheirs], row);
        BRAID_TRY(visit(side, std::move(row)));
        return true;
      }));
      if (!has_any) break;
    }
    return Unit{};
  }

  /// The constraints of both sides count, because the merged schema will have them.
  Status pair_unique(const TypeSlot& slot) {
    if (slot.types[kOurs]->uniques.empty() && slot.types[kTheirs]->uniques.empty()) return Unit{};
    std::vector<Side> owners{kOurs};
    if (slot.types[kOurs].record != slot.types[kTheirs].record) owners.push_back(kTheirs);
    history::Charge memory(draft_.store());
    std::multimap<std::tuple<const void*, std::string, EdgePlace>, std::string> holders;
    Candidates candidates;
    BRAID_TRY(for_each_unpaired(slot, [&](Side side, const table::RowImage& row) -> Status {
      for (const Side owner : owners) {
        const table::RowImage converted = in_columns(slot, side, owner, row);
        for (const auto& members : slot.types[owner]->uniques) {
          const auto tuple = table::unique_tuple(*slot.types[owner].record, members, converted);
          if (!tuple) continue;
          const decltype(holders)::key_type key{&members, *tuple, place_of(slot, row)};
          if (side == kTheirs) {
            BRAID_TRY(memory.grow((2 * kEntryBytes) + tuple->size()));
            holders.emplace(key, row.id);
            continue;
          }
          for (auto [at, end] = holders.equal_range(key); at != end; ++at)
            candidates.emplace(row.id, at->second);
        }
      }
      return Unit{};
    }));
    return add_unambiguous(slot, candidates);
  }

  /// Pairs the nodes that have one key in the plan of the target.
  Status pair_keys(const TypeSlot& slot) {
    const schema::Bindings& plan = rows_.image(kOurs).schema().bindings();
    if (plan.empty()) return Unit{};
    history::Charge memory(draft_.store());
    std::multimap<std::pair<const schema::NodeKind*, std::string>, std::string> holders;
    Candidates candidates;
    BRAID_TRY(for_each_unpaired(slot, [&](Side side, const table::RowImage& row) -> Status {
      const table::RowImage converted = in_columns(slot, side, kOurs, row);
      const table::RowFields node(*slot.types[kOurs].record, converted);
      for (const schema::NodeKind* const kind : node.kinds(plan)) {
        const std::pair key(kind, node.key(*kind));
        if (key.second.empty()) continue;
        if (side == kTheirs) {
          BRAID_TRY(memory.grow(kEntryBytes + key.second.size()));
          holders.emplace(key, row.id);
        }
        for (auto [at, end] = holders.equal_range(key); side == kOurs && at != end; ++at)
          candidates.emplace(row.id, at->second);
      }
      return Unit{};
    }));
    return add_unambiguous(slot, candidates);
  }

  Status pair_edges(const TypeSlot& slot) {
    history::Charge memory(draft_.store());
    EdgesByPlace places;
    BRAID_TRY(for_each_unpaired(slot, [&](Side side, table::RowImage&& edge) -> Status {
      if (!what_.all_edges && !columnar::DerivedId::parse(edge.id)) return Unit{};
      const EdgePlace place = place_of(slot, edge);
      if (side == kOurs && !places.contains(place)) return Unit{};
      return memory.grow(kEntryBytes +
                         memory_of(places[place][side].emplace_back(std::move(edge))));
    }));
    for (const auto& [place, edges] : places) {
      Candidates candidates;
      std::vector<std::size_t> their_matches(edges[kTheirs].size());
      for (const table::RowImage& ours : edges[kOurs]) {
        for (std::size_t i = 0, matches = 0; i < their_matches.size(); ++i) {
          BRAID_TRY(draft_.store().step_row());
          const bool are_both_ambiguous = matches > 1 && their_matches[i] > 1;
          if (are_both_ambiguous || !values_agree(slot, ours, edges[kTheirs][i])) continue;
          candidates.emplace(ours.id, edges[kTheirs][i].id);
          ++matches;
          ++their_matches[i];
        }
      }
      BRAID_TRY(add_unambiguous(slot, candidates));
    }
    return Unit{};
  }

  Status rewrite(schema::TypeRef type) {
    std::set<std::string> affected;
    for (const auto& [id, target_id] : ids_[type->id]) affected.insert(id);
    for (const state::Direction direction : {state::Direction::kOut, state::Direction::kIn}) {
      if (!type.is_edge) break;
      for (const auto& [node, target_id] : ids_[end_table(draft_.schema(), type, direction)]) {
        BRAID_ASSIGN(const auto edges, draft_.stored_edges(type->id, node, direction));
        affected.insert(edges.begin(), edges.end());
      }
    }
    for (const std::string& id : affected) {
      BRAID_ASSIGN(Draft::Row* const earlier, draft_.row(type->id, id));
      MaybeRow row = std::exchange(earlier->after, std::nullopt);
      if (!row) return Error(ErrorCode::corrupt, "a node has an edge that does not exist");
      const bool is_named =
          named_.contains(id) || named_.contains(row->src) || named_.contains(row->dst);
      move_ends(type, *row);
      BRAID_ASSIGN(const auto key, table::key_id(*type.record, *row));
      row->id = key.value_or(new_id(type->id, id));
      if (row->id != id) joined_.push_back({type->id, row->id, id, is_named});
      BRAID_TRY(draft_.hold(commit::moved_edge_memory(id, row->id)));
      BRAID_ASSIGN(Draft::Row* const later, draft_.row(type->id, row->id));
      later->after = std::move(row);
    }
    return Unit{};
  }

  NewRows& rows_;
  Draft& draft_;
  const review::Join& what_;
  /// By the source's table: the target's id for each paired row, and the set of those.
  std::map<TableId, std::map<std::string, std::string>> ids_;
  std::map<TableId, std::set<std::string>> taken_;
  std::set<std::string> named_;
  std::vector<commit::JoinedRow> joined_;
  RowPairs report_;
};

}  // namespace

Result<MergePlan> plan_join(const history::Store& store, const history::CommitView& source,
                            const review::Join& what) {
  if (what.target == source.branch.name) {
    return Error(ErrorCode::bad_request, "the source and the target are the same branch")
        .with("branch", what.target);
  }
  BRAID_ASSIGN(const history::CommitView target, head_view(store, source.root, what.target));
  NewRows rows(store, target, source);
  BRAID_TRY(rows.find_bases());
  BRAID_TRY(check_proposal(store, source, target.branch, &target));
  Draft draft(store, source.image, source.image.schema());
  Joiner joiner(rows, draft, what);
  BRAID_TRY(joiner.run());
  // There are none, but the search records what a concurrent write must not change.
  BRAID_ASSIGN(const std::vector<Violation> violations, find_violations(draft));
  BRAID_TRY(check_amendment(source, draft, violations));
  if (!violations.empty())
    return Error(ErrorCode::constraint_violation, "nothing was joined: " + violations[0].message);
  BRAID_ASSIGN(FinishedRows finished, std::move(draft).finish());
  PlannedCommit commit{.rows = std::move(finished), .joined = joiner.take_joined()};
  if (!commit.joined.empty()) commit.marks.push_back({table::MarkKind::kJoined});
  MergeResult result{.changes = commit.rows.totals, .duplicates = joiner.take_report()};
  if (!commit.joined.empty()) result.outcome = MergeResult::Outcome::kMerged;
  return MergePlan{std::move(result), std::move(commit)};
}

}  // namespace braid::merge
