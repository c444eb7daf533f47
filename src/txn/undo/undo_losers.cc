// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_losers.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "storage/table/effects.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/draft.h"
#include "txn/merge/taken_back.h"

namespace braid::merge::undo {
namespace {

bool has_same_type(schema::TypeRef type, const table::RowImage& one, const table::RowImage& other) {
  return !type->is_schemaless || table::labels_or_type(one) == table::labels_or_type(other);
}

}  // namespace

Status Losers::add_merge(const Step& merge) {
  const Commit& commit = *merge.commit;
  const auto may_release = [&](Stage stage) {
    return merge.has_omitted_side[stage] && !merge.is_emptied[stage];
  };
  if (commit.is_clean || merge.bases == Commits{commit.parent} ||
      !(may_release(kBefore) || may_release(kAfter)))
    return Unit{};
  conflicts_.clear();
  named_causes_.clear();
  std::multimap<std::pair<TableId, std::uint64_t>, SharedCause> causes;
  for (const table::Mark& mark : commit.overruled) {
    if (mark.row == 0) return Error(ErrorCode::unsupported, "a merge has taken back too many rows");
    SharedCause& cause = named_causes_[mark.detail.substr(1)];
    if (cause == nullptr)
      cause =
          std::make_shared<Cause>(Cause{Cause::Kind::kAnyValue, {}, true, mark.detail.substr(1)});
    if (mark.detail.front() == kOverruledRow)
      conflicts_[{mark.table, mark.row}] = mark.detail.substr(1);
    if (mark.detail.front() == kOverrulingRow)
      causes.emplace(std::pair(mark.table, mark.row), cause);
  }
  for (auto at = history_.tracks().begin(); !causes.empty() && at != history_.tracks().end();
       ++at) {
    const auto [first, last] =
        causes.equal_range({at->first.table, versions_.graph().hash_of(at->first.id)});
    std::for_each(first, last, [&](const auto& cause) { cause.second->rows.push_back(at->first); });
  }
  // A row that the merge did not write is visited with those of the source.
  std::set<RowKey> seen;
  history::Charge memory(versions_.graph().store());
  const auto add = [&](const RowKey& key) -> Status {
    if (!seen.insert(key).second) return Unit{};
    BRAID_TRY(memory.grow(2 * sizeof(key) + key.id.size()));
    return add_row(merge, key);
  };
  BRAID_TRY(versions_.visit_changed(commit.parent, commit.position, add));
  return versions_.visit_changed(merge.bases.empty() ? Position{} : merge.bases.front(),
                                 commit.source, add);
}

Status Losers::add_row(const Step& merge, const RowKey& key) {
  BRAID_ASSIGN(const RecordedMerge recorded, history_.recorded_merge(key, merge));
  if (!RowSteps(versions_, key.table, kOurs)
           .is_overruled(recorded, history_.type_at(*merge.commit, key.table)))
    return Unit{};
  const Sides<MaybeRow>& inputs = recorded.inputs;
  const Side side =
      inputs[kTheirs] != inputs[kBase] && inputs[kTheirs] != recorded.result ? kTheirs : kOurs;
  const MaybeRow& row = inputs[side] ? inputs[side] : recorded.result;
  if (!row) return Unit{};
  Loser loser{&merge, key, side == kOurs ? merge.commit->parent : merge.commit->source, *row,
              !recorded.result};
  const bool is_edge = versions_.type(key.table).is_edge;
  const bool is_kept_node = !is_edge && !inputs[side];
  const bool has_cause = find_named_cause(loser);
  for (const state::Direction end : kEdgeEnds) {
    if (is_edge) BRAID_TRY(find_rival_edges(loser, end, has_cause));
  }
  if (!has_cause) {
    BRAID_TRY(find_holders(loser));
    if (is_kept_node) BRAID_TRY(find_needing_edges(loser));
    BRAID_TRY(find_affected_causes(loser, is_kept_node && loser.causes.empty()));
  }
  BRAID_TRY(history_.track(key));
  BRAID_TRY(memory_.grow(sizeof(loser) + memory_of(loser.row)));
  losers_.push_back(std::move(loser));
  return Unit{};
}

Status Losers::add_cause(Loser& loser, Cause cause) {
  for (const RowKey& rival : cause.rows) BRAID_TRY(history_.track(rival));
  BRAID_TRY(memory_.grow(sizeof(cause) + (cause.rows.size() * 2 * sizeof(RowKey))));
  loser.causes.push_back(std::make_shared<Cause>(std::move(cause)));
  return Unit{};
}

bool Losers::find_named_cause(Loser& loser) {
  const auto found = conflicts_.find({loser.key.table, versions_.graph().hash_of(loser.key.id)});
  if (found != conflicts_.end()) loser.causes.push_back(named_causes_.at(found->second));
  return found != conflicts_.end();
}

Losers::Site Losers::site_of(const Loser& loser, const Anchor& at, schema::TypeRef type) {
  return {loser.merge->commit->position,
          loser.side,
          loser.key.table,
          at.end,
          at.node,
          table::shown_type_name(*type.record, loser.row)};
}

Status Losers::find_holders(Loser& loser) {
  const TableId table = loser.key.table;
  BRAID_ASSIGN(const Versions::View side, versions_.view(loser.side));
  BRAID_ASSIGN(const Versions::View merged, versions_.view(loser.merge->commit->position));
  const schema::RecordType* const own = table::type_of(side->image.schema(), table);
  const schema::RecordType* const type = table::type_of(merged->image.schema(), table);
  if (own == nullptr || type == nullptr) return Unit{};
  BRAID_ASSIGN(auto stored, side->image.row(table, loser.key.id));
  if (!stored) return Unit{};
  const table::RowImage row = table::convert_row(std::move(stored->row), *own, *type);
  for (const std::uint32_t constraint : table::uniques_for(*type, row)) {
    const auto tuple = table::unique_tuple(*type, type->uniques[constraint], row);
    if (!tuple) continue;
    BRAID_ASSIGN(const auto holder, merged->image.unique_holder(table, constraint, *tuple));
    if (holder && *holder != row.id)
      BRAID_TRY(
          add_cause(loser, {Cause::Kind::kUniqueValue, {versions_.last_key({table, *holder})}}));
  }
  return Unit{};
}

Result<std::vector<RowKey>> Losers::edges_beyond(Position commit, Position other, TableId table,
                                                 const Anchor& at, const table::RowImage* like) {
  std::vector<RowKey> found;
  BRAID_ASSIGN(const Versions::View version, versions_.view(commit));
  if (table::type_of(version->image.schema(), table) == nullptr) return found;
  const auto add = [&](const table::AdjacentEdge& edge) -> Status {
    RowKey key = versions_.last_key({table, std::string(edge.id)});
    BRAID_ASSIGN(const MaybeRow known, versions_.row(other, key));
    if (known && node_at(*known, at.end) == at.node) return Unit{};
    BRAID_ASSIGN(const MaybeRow own, versions_.row(commit, key));
    if (own && (like == nullptr || has_same_type(versions_.type(table), *own, *like)))
      found.push_back(std::move(key));
    return Unit{};
  };
  BRAID_TRY(version->image.edges(table, at.node, at.end, add));
  return found;
}

Status Losers::find_rival_edges(Loser& loser, state::Direction end, bool has_cause) {
  const TableId table = loser.key.table;
  const Position merge = loser.merge->commit->position;
  const Anchor at{end, node_at(loser.row, end)};
  const RowKey node{end_table(versions_.head().image.schema(), versions_.type(table), end),
                    at.node};
  BRAID_ASSIGN(const MaybeRow merged, versions_.row(merge, node));
  BRAID_ASSIGN(const MaybeRow meant, versions_.row(loser.side, node));
  // The node was dropped too, or the edge was kept with its node.
  if (merged.has_value() != meant.has_value())
    return has_cause ? Unit{} : add_cause(loser, {Cause::Kind::kExistence, {node}});
  Rivals& rivals = rivals_[site_of(loser, at, versions_.type(table))];
  if (rivals.edges == nullptr) {
    BRAID_ASSIGN(auto edges, edges_beyond(merge, loser.side, table, at, &loser.row));
    for (const RowKey& edge : edges) BRAID_TRY(history_.track(edge));
    if (!edges.empty() && !loser.merge->bases.empty()) {
      BRAID_ASSIGN(const auto replaced,
                   edges_beyond(loser.merge->bases.front(), loser.side, table, at, &loser.row));
      rivals.has_replaced = !replaced.empty();
    }
    rivals.edges = std::make_shared<Cause>(Cause{Cause::Kind::kExistence, std::move(edges), true});
  }
  if (rivals.has_replaced) loser.anchors.push_back(at);
  if (has_cause) return Unit{};
  if (!rivals.edges->rows.empty()) loser.causes.push_back(rivals.edges);
  // Another node took its id.
  const bool is_replaced = merged != meant && rivals.edges->rows.empty() && loser.is_dropped;
  return is_replaced ? add_cause(loser, {Cause::Kind::kAnyValue, {node}}) : Unit{};
}

Status Losers::find_needing_edges(Loser& loser) {
  const schema::Schema& types = versions_.head().image.schema();
  Cause cause;
  for (const schema::EdgeType& edges : types.edge_types()) {
    for (const state::Direction end : kEdgeEnds) {
      if (end_table(types, {&edges, true}, end) != loser.key.table) continue;
      BRAID_ASSIGN(const auto found, edges_beyond(loser.merge->commit->position, loser.side,
                                                  edges.id, {end, loser.key.id}, nullptr));
      for (const RowKey& edge : found) {  // the others were kept with the node
        BRAID_ASSIGN(const RecordedMerge then, history_.recorded_merge(edge, *loser.merge));
        if (then.result != then.inputs[kBase]) cause.rows.push_back(edge);
      }
    }
  }
  if (!cause.rows.empty()) BRAID_TRY(add_cause(loser, std::move(cause)));
  return Unit{};
}

/// A constraint may be the cause. A node that no edge needed has stayed for one that it absorbed.
Status Losers::find_affected_causes(Loser& loser, bool is_kept_node) {
  const Commit& merge = *loser.merge->commit;
  const schema::RecordType* const type = history_.type_at(merge, loser.key.table);
  const std::map<RowKey, Track>& tracks = history_.tracks();
  if (type == nullptr) return Unit{};
  for (const auto& named : type->named) {
    const auto found = tracks.find({kDeclarations, named->name});
    if (found != tracks.end() && named->restricts_rows() &&
        (!type->is_schemaless || table::has_label_or_type(loser.row, named->labels)))
      BRAID_TRY(add_cause(loser, {Cause::Kind::kExistence, {found->first}}));
  }
  if (!is_kept_node) return Unit{};
  for (auto at = tracks.lower_bound({type->id, {}});
       at != tracks.end() && at->first.table == type->id; ++at) {
    BRAID_ASSIGN(const MaybeRow twin, versions_.row(loser.side, at->first));
    if (!twin || !has_same_type(versions_.type(type->id), *twin, loser.row)) continue;
    BRAID_ASSIGN(const MaybeRow merged, versions_.row(merge.position, at->first));
    if (!merged) BRAID_TRY(add_cause(loser, {Cause::Kind::kExistence, {at->first}}));
  }
  return Unit{};
}

Result<bool> Losers::is_gone(const Cause& cause, Position merge, Stage stage) {
  for (const RowKey& key : cause.rows) {
    BRAID_ASSIGN(const MaybeRow was, versions_.row(merge, key));
    BRAID_ASSIGN(const Sides<MaybeRow> now, history_.recompute(key, stage, merge));
    const MaybeRow& is = now[kOurs];
    bool differs = was.has_value() != is.has_value();
    if (!differs && was != is && cause.kind != Cause::Kind::kExistence) {
      const schema::RecordType& type = *versions_.type(key.table).record;
      differs = cause.kind == Cause::Kind::kAnyValue ||
                table::all_unique_tuples(type, *was) != table::all_unique_tuples(type, *is);
    }
    if (differs == cause.needs_one) return differs;
  }
  return !cause.needs_one;
}

Result<bool> Losers::is_left(const Loser& loser, Cause& cause) {
  if (cause.is_left) return *cause.is_left;
  const Commit& merge = *loser.merge->commit;
  const auto is_its_own = [&](const table::Mark& mark) {
    return mark.detail.front() == kOverrulingRow && mark.detail.substr(1) == cause.conflict;
  };
  // Only the rows that the undo concerns are tracked.
  cause.is_left =
      std::cmp_less(cause.rows.size(), std::ranges::count_if(merge.overruled, is_its_own));
  for (const RowKey& key : cause.rows) {
    BRAID_ASSIGN(const auto base, history_.recompute(key, kAfter, loser.merge->bases));
    BRAID_ASSIGN(
        const auto own,
        history_.recompute(key, kAfter, loser.side == merge.parent ? merge.source : merge.parent));
    if (own[kOurs] != base[kOurs]) cause.is_left = true;
  }
  return *cause.is_left;
}

// A released node releases its edges, so this repeats until nothing changes.
Status Losers::release_in(Stage stage) {
  std::map<RowKey, RowKey> successors;
  for (bool has_progress = true; std::exchange(has_progress, false);) {
    for (const Loser& loser : losers_) {
      for (const SharedCause& cause : loser.causes) cause->is_gone.reset();
    }
    for (const Loser& loser : losers_) {
      const Position merge = loser.merge->commit->position;
      std::set<Position>& released = history_.tracks().at(loser.key).released[stage];
      for (const SharedCause& shared : loser.causes) {
        Cause& cause = *shared;
        if (released.contains(merge) || loser.merge->is_emptied[stage]) break;
        if (!cause.is_gone) {
          BRAID_ASSIGN(cause.is_gone, is_gone(cause, merge, stage));
        }
        if (cause.is_gone != true) continue;
        if (cause.kind == Cause::Kind::kUniqueValue) {
          BRAID_ASSIGN(const auto own, history_.recompute(loser.key, stage, loser.side));
          if (!own[kOurs] ||
              successors.try_emplace(cause.rows.front(), loser.key).first->second != loser.key)
            continue;
        }
        released.insert(merge);
        has_progress = true;
      }
    }
  }
  return Unit{};
}

Result<bool> Losers::has_other_replacement(const Loser& loser, const Anchor& anchor) {
  const TableId table = loser.key.table;
  const Position head = history_.scope().head();
  BRAID_ASSIGN(std::vector<RowKey> others,
               edges_beyond(head, loser.side, table, anchor, &loser.row));
  for (const Loser& other : losers_) {
    if (other.key.table != table || node_at(other.row, anchor.end) != anchor.node ||
        !has_same_type(versions_.type(table), other.row, loser.row))
      continue;
    BRAID_ASSIGN(const MaybeRow own, versions_.row(loser.side, other.key));
    if (!own) others.push_back(other.key);
  }
  for (const RowKey& key : others) {
    if (!history_.tracks().contains(key)) return true;
    BRAID_ASSIGN(const Sides<MaybeRow> rows, history_.recompute(key, kAfter, head));
    if (rows[kTheirs]) return true;
  }
  return false;
}

Status Losers::release() {
  for (const Loser& loser : losers_) {  // no side of the merge need have written it
    Commits& steps = history_.tracks().at(loser.key).steps;
    const Position merge = loser.merge->commit->position;
    if (!std::ranges::binary_search(steps, merge))
      steps.insert(std::ranges::lower_bound(steps, merge), merge);
  }
  for (const Stage stage : {kBefore, kAfter}) BRAID_TRY(release_in(stage));
  for (const Loser& loser : losers_) {
    Track& track = history_.tracks().at(loser.key);
    if (!track.released[kBefore].empty() && !track.released[kAfter].empty())
      track.has_earlier_undo = true;
    if (track.released[kBefore] == track.released[kAfter]) continue;
    track.is_affected = true;
    if (!track.released[kAfter].contains(loser.merge->commit->position)) continue;
    for (const SharedCause& cause : loser.causes) {
      BRAID_ASSIGN(const bool stays,
                   cause->conflict.empty() ? Result<bool>(false) : is_left(loser, *cause));
      track.is_release_contested = track.is_release_contested || stays;
    }
    for (const Anchor& anchor : loser.anchors) {
      auto& has_other =
          rivals_.at(site_of(loser, anchor, versions_.type(loser.key.table))).has_other_replacement;
      if (loser.is_dropped && !has_other) {
        BRAID_ASSIGN(has_other, has_other_replacement(loser, anchor));
      }
      track.is_release_contested =
          track.is_release_contested || (loser.is_dropped && has_other == true);
    }
  }
  return Unit{};
}

}  // namespace braid::merge::undo
