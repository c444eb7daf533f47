// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/joined_inputs.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/value/derived_id.h"
#include "storage/table/row_hash.h"
#include "txn/merge/renamed_input.h"

namespace braid::merge {
namespace {

history::Lineage lineage_of_input(const MergeInput& commit) {
  return history::lineage_of(commit.commits().front()->branch);
}

constexpr history::CommitSpan kAllJoins{manifest::kMainIncarnation, {}, table::kNoLimit};

}  // namespace

Result<bool> JoinedInputs::has_unshared_joins(bool is_large) const {
  if (!is_large) return index_.has_marks(table::MarkKind::kJoined, {}, kAllJoins.branch);
  BRAID_ASSIGN(const auto joins, index_.marks(table::MarkKind::kJoined, {}, 0, kAllJoins));
  for (const table::Mark& join : joins) {
    std::set<bool> answers;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      BRAID_ASSIGN(const bool is_contained, index_.contains(lineages_[side], join.origin));
      answers.insert(is_contained);
    }
    if (answers.size() > 1 || (answers.contains(true) && commits_.bases.size() > 1)) return true;
  }
  return false;
}

Status JoinedInputs::find(const MergeInputs& commits, bool is_large, bool is_replay) {
  commits_ = commits;
  is_replay_ = is_replay;
  for (const Side side : {kBase, kOurs, kTheirs})
    lineages_[side] = lineage_of_input(commits.of(side));
  if (lineages_[kBase] == lineages_[kOurs]) return Unit{};
  BRAID_ASSIGN(const bool has_joins, has_unshared_joins(is_large));
  std::vector<const schema::Schema*> bases;
  for (const MergeInput* const base : commits.bases) bases.push_back(&base->schema());
  const auto is_of_other_kind = [&](const schema::Schema* other) {
    return other->is_schemaless() != commits.ours->schema().is_schemaless();
  };
  if (!has_joins || is_of_other_kind(&commits.theirs->schema()) ||
      std::ranges::any_of(bases, is_of_other_kind))
    return Unit{};
  salt_ = table::content_hash_salt(index_.store().graph);
  slots_ = align_schemas({bases.front(), &commits.ours->schema(), &commits.theirs->schema()},
                         std::span(bases).subspan(1));
  for (const TypeSlot& slot : slots_) {
    BRAID_ASSIGN(auto tables, tables_with_joins(slot));
    if (!tables.empty()) marked_tables_[&slot] = std::move(tables);
  }
  for (const TypeSlot& slot : slots_) BRAID_TRY(add_changed_rows(slot));
  for (Entity& entity : entities_) {
    bool is_new = true;
    for (const MergeInput* const base : commits.bases) {
      BRAID_ASSIGN(const auto own, ids_in(*base, entity));
      is_new = is_new && own.empty();
    }
    entity.is_new = is_new;
    BRAID_ASSIGN(entity.chosen_id, choose_id(entity));
  }
  return Unit{};
}

Result<std::vector<TableId>> JoinedInputs::tables_with_joins(const TypeSlot& slot) const {
  std::vector<TableId> tables;
  if (!slot.types[kOurs] || !slot.types[kTheirs]) return tables;
  for (const schema::TypeRef type : slot.types) {
    if (!type || type->is_keyed() || std::ranges::count(tables, type->id) > 0) continue;
    BRAID_ASSIGN(const bool has_any,
                 index_.has_marks(table::MarkKind::kJoined, type->id, kAllJoins.branch));
    if (has_any) tables.push_back(type->id);
  }
  return tables;
}

const TypeSlot* JoinedInputs::slot_of(Side side, TableId table) const {
  const auto found = std::ranges::find_if(slots_, [&](const TypeSlot& slot) {
    return slot.types[kOurs] && slot.types[kTheirs] && slot.types[side] &&
           slot.types[side]->id == table;
  });
  return found == slots_.end() ? nullptr : &*found;
}

Status JoinedInputs::add_changed_rows(const TypeSlot& slot) {
  const schema::TypeRef type = slot.types[kTheirs];
  if (!type) return Unit{};
  const auto end_slot = [&](state::Direction end) {
    return type.is_edge ? slot_of(kTheirs, end_table(commits_.theirs->schema(), type, end))
                        : nullptr;
  };
  const TypeSlot* const sources = end_slot(state::Direction::kOut);
  const TypeSlot* const targets = end_slot(state::Direction::kIn);
  const bool reads_ends = marked_tables_.contains(sources) || marked_tables_.contains(targets);
  if (!reads_ends && !marked_tables_.contains(&slot)) return Unit{};
  BRAID_ASSIGN(history::IdMerge ids, changes_.candidates(commits_, kTheirs, type));
  return visit_ids(index_.store(), ids, [&](const std::string& id) -> Status {
    BRAID_TRY(add_entity(&slot, id));
    for (std::size_t i = 0; reads_ends && i <= commits_.bases.size(); ++i) {
      const bool is_base = i < commits_.bases.size();
      const schema::TypeRef own = is_base ? slot.base_type(i) : type;
      if (!own) continue;
      BRAID_ASSIGN(const MaybeRow edge,
                   (is_base ? commits_.bases[i] : commits_.theirs)->row(own->id, id));
      if (!edge) continue;
      BRAID_TRY(add_entity(sources, edge->src));
      BRAID_TRY(add_entity(targets, edge->dst));
    }
    return Unit{};
  });
}

Status JoinedInputs::add_entity(const TypeSlot* slot, const std::string& id) {
  const auto tables = marked_tables_.find(slot);
  if (tables == marked_tables_.end() || seen_.contains({slot, id})) return Unit{};
  Entity entity{slot, {id}, {}, false, {}};
  for (std::vector<std::string> open{id}; !open.empty();) {
    const std::string own = std::move(open.back());
    open.pop_back();
    for (const TableId table : tables->second) {
      BRAID_ASSIGN(const auto marks, index_.marks(table::MarkKind::kJoined, table,
                                                  table::row_mark_hash(salt_, own), kAllJoins));
      for (const table::Mark& mark : marks) {
        BRAID_ASSIGN(const bool is_ours, index_.contains(lineages_[kOurs], mark.origin));
        BRAID_ASSIGN(const bool is_theirs, index_.contains(lineages_[kTheirs], mark.origin));
        BRAID_ASSIGN(const bool is_ignored, is_replay_
                                                ? index_.contains(lineages_[kBase], mark.origin)
                                                : Result<bool>(false));
        if ((!is_ours && !is_theirs) || is_ignored) continue;
        const table::JoinEnd end = table::JoinEnd::decode(mark.detail);
        if (end.is_absorbed) continue;  // identity_joins.h follows it
        entity.joins.insert(end.is_earlier ? Join{own, end.other_id, mark.origin}
                                           : Join{end.other_id, own, mark.origin});
        entity.has_named_pairs = entity.has_named_pairs || end.is_named;
        if (entity.ids.insert(end.other_id).second) open.push_back(end.other_id);
      }
    }
  }
  if (entity.joins.empty()) return Unit{};
  for (const std::string& each : entity.ids) {
    seen_.emplace(slot, each);
    BRAID_TRY(memory_.grow(commit::moved_edge_memory(each, id)));
  }
  entities_.push_back(std::move(entity));
  return Unit{};
}

// An id that the commit's latest join has given up is that of another row if it is there again.
// An id that a user chose on an unrelated branch says nothing about the entity either.
Result<std::vector<std::string>> JoinedInputs::ids_in(const MergeInput& input,
                                                      const Entity& entity) const {
  std::vector<std::string> found;
  const schema::TypeRef type =
      changes_.counterpart(input.schema(), commits_.ours->schema(), entity.slot->types[kOurs]);
  const history::Lineage lineage = lineage_of_input(input);
  for (const std::string& id : entity.ids) {
    BRAID_TRY(index_.store().step_row());
    BRAID_ASSIGN(const MaybeRow row, type ? input.row(type->id, id) : Result<MaybeRow>(MaybeRow()));
    if (!row) continue;
    const Join* latest = nullptr;
    for (const Join& join : entity.joins) {
      if ((join.id != id && join.earlier_id != id) ||
          (latest != nullptr && latest->commit.position > join.commit.position))
        continue;
      BRAID_ASSIGN(const bool is_contained, index_.contains(lineage, join.commit));
      if (is_contained) latest = &join;
    }
    const bool is_unrelated = entity.is_new && !Ulid::parse(id) && !columnar::DerivedId::parse(id);
    if (latest == nullptr ? !is_unrelated : latest->id == id) found.push_back(id);
  }
  return found;
}

Result<bool> JoinedInputs::leads_to(const Entity& entity, Side side,
                                    const Sides<std::string>& ids) const {
  std::vector<std::string> reached{ids[opposite(side)]};
  for (std::size_t i = 0; i < reached.size(); ++i) {
    for (const Join& join : entity.joins) {
      if (join.earlier_id != reached[i] || std::ranges::count(reached, join.id) > 0) continue;
      BRAID_ASSIGN(const bool is_known, index_.contains(lineages_[opposite(side)], join.commit));
      if (!is_known) reached.push_back(join.id);
    }
  }
  return std::ranges::count(reached, ids[side]) > 0;
}

// Whether the row or one of its edges differs from the base.
Result<bool> JoinedInputs::is_changed(Side side, const TypeSlot& slot,
                                      const std::string& id) const {
  std::set<std::pair<const TypeSlot*, std::string>> compared{{&slot, id}};
  for (const Side each : {kBase, side}) {
    BRAID_ASSIGN(const auto edges, edges_at(commits_.of(each), {slot.types[each]->id, id}));
    for (const RowId& edge : edges) compared.emplace(slot_of(each, edge.first), edge.second);
  }
  for (const auto& [table, row] : compared) {
    BRAID_TRY(index_.store().step_row());
    if (table == nullptr || !table->types[kBase]) return true;
    BRAID_ASSIGN(const MaybeRow was, commits_.of(kBase).row(table->types[kBase]->id, row));
    BRAID_ASSIGN(const MaybeRow is, commits_.of(side).row(table->types[side]->id, row));
    if (was != is) return true;
  }
  return false;
}

Result<std::string> JoinedInputs::choose_id(const Entity& entity) const {
  std::vector<const MergeInput*> inputs = commits_.bases;
  inputs.insert(inputs.end(), {commits_.ours, commits_.theirs});
  Sides<std::string> ids;
  for (const MergeInput* const input : inputs) {
    BRAID_ASSIGN(const auto own, ids_in(*input, entity));
    if (own.size() > 1) return std::string();
    const Side side = input == commits_.ours ? kOurs : kTheirs;
    if (!own.empty()) ids[input == &commits_.of(side) ? side : kBase] = own.front();
  }
  if (ids[kOurs].empty() || ids[kOurs] == ids[kTheirs]) return ids[kTheirs];
  if (ids[kTheirs].empty()) return ids[kOurs];
  for (const Side side : {kOurs, kTheirs}) {
    if (commits_.bases.size() > 1 || ids[side] != ids[kBase]) continue;
    // The other side's deletion and insertion then merge as they are, and in bulk.
    BRAID_ASSIGN(const bool has_changed, is_changed(side, *entity.slot, ids[side]));
    if (!has_changed) return std::string();
  }
  BRAID_ASSIGN(const bool has_theirs_replaced, leads_to(entity, kTheirs, ids));
  BRAID_ASSIGN(const bool has_ours_replaced, leads_to(entity, kOurs, ids));
  return ids[has_theirs_replaced && !has_ours_replaced ? kTheirs : kOurs];
}

Result<const MergeInput*> JoinedInputs::rename(const MergeInput& input, Side side) {
  std::map<RowId, std::string> ids;
  bool has_named_pairs = false;
  for (const Entity& entity : entities_) {
    if (entity.chosen_id.empty()) continue;
    BRAID_ASSIGN(const auto own, ids_in(input, entity));
    if (own.size() != 1 || own.front() == entity.chosen_id) continue;
    const TableId table =
        changes_.counterpart(input.schema(), commits_.ours->schema(), entity.slot->types[kOurs])
            ->id;
    BRAID_ASSIGN(const MaybeRow other, input.row(table, entity.chosen_id));
    if (other) continue;
    ids[{table, own.front()}] = entity.chosen_id;
    has_named_pairs = has_named_pairs || entity.has_named_pairs;
  }
  if (ids.empty()) return &input;
  auto renamed = std::make_unique<RenamedInput>(index_.store(), input);
  BRAID_TRY(renamed->rename(ids, [](auto, auto&, const auto&, table::RowImage moved) {
    return Result<table::RowImage>(std::move(moved));
  }));
  for (const auto& [row, image] : renamed->replaced()) affected_[row.first].insert(row.second);
  for (const commit::JoinedRow& row : renamed->renamed()) {
    if (side != kBase) renamed_.insert({row.table, row.id, row.earlier_id, has_named_pairs});
  }
  return static_cast<const MergeInput*>(owned_.emplace_back(std::move(renamed)).get());
}

}  // namespace braid::merge
