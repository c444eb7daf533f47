// SPDX-License-Identifier: Apache-2.0
// The part of History that repeats the joins of a merge (identity_joins.h). A joined row keeps the
// id and the identifiers that the merge gave it, also if the row that it joined is omitted.
#include <algorithm>
#include <utility>

#include "storage/table/declared_keys.h"
#include "txn/merge/row_cells.h"
#include "txn/undo/undo_history.h"

namespace braid::merge::undo {
namespace {

bool has_other_key(schema::TypeRef type, const MaybeRow& one, const MaybeRow& other) {
  if (!one || !other) return false;
  return std::ranges::any_of(table::declared_keys(type), [&](const table::DeclaredKey& key) {
    return table::key_values(*type.record, key, *one) !=
           table::key_values(*type.record, key, *other);
  });
}

}  // namespace

// A join can end if the absorption is omitted, or the change that gave the other row its key.
Result<bool> History::may_part(const Step& merge, const RowKey& earlier, const RowKey& later) {
  if (const auto own = tracks_.find(earlier); own != tracks_.end() && own->second.is_affected) {
    BRAID_ASSIGN(const MaybeRow result, versions_.row(merge.commit->position, earlier));
    if (result) return Error(ErrorCode::unsupported, "a row has an id that a join had replaced");
    BRAID_ASSIGN(const MaybeRow base, recorded(earlier, merge.bases));
    if (base) return true;
  }
  const auto other = tracks_.find(later);
  for (const Position writer : other == tracks_.end() ? Commits() : other->second.toggled) {
    if (writer >= merge.commit->position) continue;
    BRAID_ASSIGN(const MaybeRow before, versions_.row(scope_.find(writer)->commit->parent, later));
    BRAID_ASSIGN(const MaybeRow after, versions_.row(writer, later));
    if (has_other_key(versions_.type(later.table), before, after)) return true;
  }
  return false;
}

Status History::find_joins() {
  const auto affect = [this](const RowKey& key) -> Status {
    BRAID_ASSIGN(Track* const row, track(key));
    row->is_affected = true;
    return Unit{};
  };
  for (const auto& [position, step] : scope_.window()) {
    const Commit& commit = *step.commit;
    if (!commit.is_merge() || !step.is_recomputed || commit.joined.empty()) continue;
    Joins& joins = joins_[position];
    for (const commit::JoinedRow& row : commit.joined) {
      const RowKey earlier = versions_.last_key({row.table, row.earlier_id});
      const RowKey later = versions_.last_key({row.table, row.id});
      if (earlier != later && versions_.type(row.table)) joins.later.emplace(earlier, later);
      BRAID_TRY(memory_.grow(8 * sizeof(RowKey)));
    }
    if (step.is_skipped(kBefore) && step.is_skipped(kAfter)) joins.later.clear();
    bool may_end = false;
    for (auto& [earlier, later] : joins.later) {
      for (std::size_t i = 0; i < joins.later.size() && joins.later.contains(later); ++i)
        later = joins.later.at(later);
      joins.earlier.emplace(later, earlier);
      BRAID_ASSIGN(const bool parts, may_part(step, earlier, later));
      may_end = may_end || parts;
      const auto own = tracks_.find(earlier);
      if (own == tracks_.end() || !own->second.is_affected) continue;
      BRAID_TRY(affect(later));
      for (const Position writer : Commits(own->second.toggled))
        BRAID_TRY(add_affected(later, writer));
    }
    if (!may_end) continue;
    for (const auto& [earlier, later] : joins.later) {
      for (const RowKey& key : {earlier, later}) BRAID_TRY(affect(key));
    }
    BRAID_TRY(versions_.visit_changed(commit.parent, position, affect));
  }
  return Unit{};
}

Status History::track_joined_rows() {
  for (std::size_t known = 0; known != tracks_.size();) {
    known = tracks_.size();
    BRAID_TRY(track_absorbed_rows());
    for (const auto& entry : joins_) {
      for (const auto& [earlier, later] : entry.second.later) {
        if (!tracks_.contains(earlier) && !tracks_.contains(later)) continue;
        for (const RowKey& key : {earlier, later}) BRAID_TRY(track(key));
      }
    }
  }
  return Unit{};
}

Result<bool> History::join_stands(const Step& merge, const RowKey& earlier,
                                  std::optional<Stage> stage) {
  Joins& joins = joins_.at(merge.commit->position);
  if (!joins.later.contains(earlier)) return false;
  if (!stage || !tracks_.contains(earlier)) return true;
  if (const auto known = joins.stands[*stage].find(earlier); known != joins.stands[*stage].end())
    return known->second;
  const schema::TypeRef type = versions_.type(earlier.table);
  RowSteps steps(versions_, earlier.table, kOurs);
  BRAID_ASSIGN(const Sides<MaybeRow> own, versions_at(merge, earlier, stage, steps));
  BRAID_ASSIGN(const Sides<MaybeRow> now,
               versions_at(merge, joins.later.at(earlier), stage, steps));
  BRAID_ASSIGN(const Sides<MaybeRow> then, versions_at(merge, joins.later.at(earlier), {}, steps));
  bool stands = !own[kOurs] || !own[kTheirs];
  for (const Side side : {kOurs, kTheirs}) {
    if (!own[side]) continue;
    if (!own[kBase] && has_other_key(type, now[opposite(side)], then[opposite(side)]))
      stands = false;
    if (!type.is_edge) continue;
    for (const auto& [table, id] : ends_of(versions_.head().image.schema(), type, *own[side])) {
      BRAID_ASSIGN(const bool end_stands, join_stands(merge, {table, id}, stage));
      if (!end_stands && joins.later.contains({table, id})) stands = false;
    }
  }
  return joins.stands[*stage][earlier] = stands;
}

Result<const Sides<LostIdentifiers>*> History::lost_in(const Step& merge,
                                                       std::optional<Stage> stage) {
  const Commit& commit = *merge.commit;
  std::optional<Sides<LostIdentifiers>>& known =
      joins_.at(commit.position).followed.at(stage ? static_cast<size_t>(*stage) : 2);
  if (known) return &*known;
  Sides<LostIdentifiers> lost;
  const Sides<Position> parents{Position{}, commit.parent, commit.source};
  for (const commit::JoinedRow& row : commit.joined) {
    const RowKey earlier = versions_.last_key({row.table, row.earlier_id});
    const RowKey later = versions_.last_key({row.table, row.id});
    const schema::TypeRef type = versions_.type(row.table);
    BRAID_ASSIGN(const bool stands, join_stands(merge, earlier, stage));
    if (!type || (!stands && row.id != row.earlier_id)) continue;
    BRAID_ASSIGN(const MaybeRow kept, versions_.row(commit.position, later));
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(const MaybeRow own, versions_.row(parents[side], earlier));
      if (!own || !kept) continue;
      const schema::Schema& declared = versions_.graph().root().catalogs->schema_at(commit.catalog);
      for (const std::string& name : differing_identifiers(declared, *type.record, *own, *kept)) {
        lost[side][*table::property_named(*type.record, *own, name).as<std::string>()] =
            *table::property_named(*type.record, *kept, name).as<std::string>();
      }
    }
  }
  return &known.emplace(std::move(lost));
}

Status History::follow_references(const Step& merge, TableId table, std::optional<Stage> stage,
                                  Sides<MaybeRow>& rows) {
  const schema::TypeRef type = versions_.type(table);
  BRAID_ASSIGN(const Sides<LostIdentifiers>* const lost, lost_in(merge, stage));
  for (const Side side : {kBase, kOurs, kTheirs}) {
    MaybeRow& row = rows[side];
    if (!row) continue;
    follow_identifiers((*lost)[side], *type.record, pointer_to(rows[kBase]), *row);
    if (!type.is_edge) continue;
    for (const auto& [end, id] : {std::pair(state::Direction::kOut, &row->src),
                                  std::pair(state::Direction::kIn, &row->dst)}) {
      const RowKey node{end_table(versions_.head().image.schema(), type, end), *id};
      BRAID_ASSIGN(const bool stands, join_stands(merge, node, stage));
      if (stands) *id = joins_.at(merge.commit->position).later.at(node).id;
    }
  }
  return Unit{};
}

Status History::follow_joins(const Step& merge, const RowKey& key, std::optional<Stage> stage,
                             RowSteps& steps, Sides<MaybeRow>& inputs) {
  const auto found = joins_.find(merge.commit->position);
  if (found == joins_.end() || key.table == kDeclarations) return Unit{};
  BRAID_ASSIGN(const bool has_joined, join_stands(merge, key, stage));
  if (has_joined) inputs = {};
  BRAID_TRY(follow_references(merge, key.table, stage, inputs));
  for (auto [at, end] = found->second.earlier.equal_range(key); at != end; ++at) {
    BRAID_ASSIGN(const bool stands, join_stands(merge, at->second, stage));
    if (!stands) continue;
    BRAID_ASSIGN(Sides<MaybeRow> moved, versions_at(merge, at->second, stage, steps));
    BRAID_TRY(follow_references(merge, key.table, stage, moved));
    BRAID_ASSIGN(const MaybeRow result, versions_.row(merge.commit->position, key));
    const MaybeRow known = inputs[kBase];
    for (const Side side : {kBase, kOurs, kTheirs}) {
      MaybeRow& row = moved[side];
      if (!row) continue;
      row->id = key.id;
      if (inputs[side] && moved[kBase])
        inputs[side] =
            with_missing_cells(versions_.type(key.table), moved[kBase], inputs[side], known);
      if (!inputs[side]) {
        inputs[side] = row;
      } else if (side != kBase) {
        Sides<MaybeRow> both{moved[kBase], inputs[side], inputs[side]};
        both[side] = row;
        inputs[side] = steps.fold(both, result, type_at(*merge.commit, key.table));
      }
    }
  }
  return Unit{};
}

}  // namespace braid::merge::undo
