// SPDX-License-Identifier: Apache-2.0
// The steps of IdentityJoins, its successors and its identifiers. identity_keys.cc has its keys.
#include "txn/merge/identity_joins.h"

#include <algorithm>
#include <span>
#include <utility>

#include "txn/merge/new_rows.h"
#include "txn/merge/row_cells.h"
#include "txn/merge/row_merge.h"

namespace braid::merge {
namespace {

/// A branch that merges main or its parent keeps their ids, as it would in the opposite merge.
Side yielding_side(const MergeInputs& inputs) {
  const history::CommitView& ours = *inputs.ours->commits().front();
  const history::Lineage theirs = history::lineage_of(inputs.theirs->commits().front()->branch);
  if (theirs.empty() || ours.branch.incarnation == manifest::kMainIncarnation) return kTheirs;
  const bool is_upstream =
      theirs.front().branch == manifest::kMainIncarnation ||
      std::ranges::count(ours.branch.forks, theirs.front().branch, &manifest::Fork::branch) > 0;
  return is_upstream ? kOurs : kTheirs;
}

bool is_on_both_sides(const MergedTable& table) {
  return table.slot().types[kOurs] && table.slot().types[kTheirs];
}

}  // namespace

IdentityJoins::IdentityJoins(const CorrectedSides& sides, const JoinedInputs* earlier,
                             Conflicts& conflicts)
    : sides_(sides),
      earlier_(earlier),
      conflicts_(conflicts),
      sight_(store(), sides.inputs),
      yielding_(yielding_side(sides.inputs)) {
  for (const MergeInput* const base : sides.inputs.bases)
    bases_.push_back(std::make_unique<RenamedInput>(store(), *base));
  for (const Side side : {kOurs, kTheirs}) {
    own_[side] = std::make_unique<RenamedInput>(store(), sides.inputs.of(side));
    holders_[side] = std::make_unique<KeyHolders>(store(), image(side));
    successors_[side] =
        std::make_unique<history::Successors>(sides.reach(side), sides.reach(side).lineage());
  }
}

Status IdentityJoins::run() {
  if (sides_.history.is_merge()) BRAID_TRY(follow_successors());
  for (const bool is_edge : {false, true}) {  // edges are compared with their new endpoints
    for (const Side side : {yielding_, opposite(yielding_)}) {
      Renames renames;
      for (const auto& [id, table] : sides_.tables) {
        if (table.type().is_edge != is_edge || !is_on_both_sides(table) || table.type()->is_keyed())
          continue;
        BRAID_TRY(join_table(side, table, renames));
        if (!is_edge || side != yielding_ || !sides_.history.is_merge()) continue;
        BRAID_TRY(join_moved_edges(table, renames));
        BRAID_TRY(join_hashed_edges(table, renames));
      }
      BRAID_TRY(follow_references(side));
      BRAID_TRY(rename(side, renames, false));
    }
  }
  return Unit{};
}

MergeInputs IdentityJoins::inputs() const {
  MergeInputs out = sides_.inputs;
  const auto choose = [](const RenamedInput& renamed, const MergeInput*& input) {
    if (!renamed.replaced().empty()) input = &renamed;
  };
  for (std::size_t i = 0; i < bases_.size(); ++i) choose(*bases_[i], out.bases[i]);
  choose(*own_[kOurs], out.ours);
  choose(*own_[kTheirs], out.theirs);
  return out;
}

std::map<TableId, std::set<std::string>> IdentityJoins::affected() const {
  std::map<TableId, std::set<std::string>> ids;
  const auto add = [&](const auto& rows) {
    for (const auto& entry : rows) ids[entry.first.first].insert(entry.first.second);
  };
  for (const auto& base : bases_) add(base->replaced());
  for (const Side side : {kOurs, kTheirs}) add(own_[side]->replaced());
  add(ambiguous_);
  return ids;
}

const MergedTable* IdentityJoins::table_of(Side side, TableId table) const {
  for (const auto& [id, merged] : sides_.tables) {
    if (merged.slot().types[side] && merged.slot().types[side]->id == table) return &merged;
  }
  return nullptr;
}

Result<MaybeRow> IdentityJoins::row(Side side, const MergedTable& table,
                                    const std::string& id) const {
  const schema::TypeRef type = table.slot().types[side];
  if (!type) return MaybeRow();
  return side == kBase ? sides_.inputs.of(kBase).row(type->id, id) : own_[side]->row(type->id, id);
}

Result<MaybeRow> IdentityJoins::base_row(Side side, const MergedTable& table,
                                         const std::string& id) const {
  BRAID_ASSIGN(const MaybeRow stored, row(kBase, table, id));
  return stored ? MaybeRow(in_columns(table.slot(), kBase, side, *stored)) : MaybeRow();
}

Status IdentityJoins::visit_changed(Side side, const MergedTable& table,
                                    const std::function<Status(const std::string&)>& visit) {
  const TableId own = table.slot().types[side]->id;
  const auto renamed = std::make_shared<history::ChargedIds>(store());
  for (const auto& entry : own_[side]->replaced()) {
    if (entry.first.first == own) BRAID_TRY(renamed->insert(entry.first.second));
  }
  if (earlier_ != nullptr && earlier_->affected().contains(own)) {
    for (const std::string& id : earlier_->affected().at(own)) BRAID_TRY(renamed->insert(id));
  }
  BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, side));
  ids.add(0, renamed);
  return visit_ids(store(), ids, visit);
}

// It spares a large merge the reading of its rows.
Result<bool> IdentityJoins::may_have_successors(const MergedTable& nodes) const {
  if (!is_shared(nodes)) return false;
  const history::AncestryIndex& index = sides_.reach(kOurs).index();
  const TableId table = nodes.slot().types[kBase]->id;
  if (!sides_.history.is_large)
    return index.has_marks(table::MarkKind::kJoined, table, manifest::kMainIncarnation);
  std::set<table::CommitPlace> origins;
  BRAID_TRY(index.scan(
      table::mark_kind_prefix(table, manifest::kMainIncarnation, table::MarkKind::kJoined),
      [&](const table::Mark& mark) { origins.insert(mark.origin); }));
  for (const table::CommitPlace origin : origins) {
    BRAID_ASSIGN(const bool is_ours, index.contains(sides_.reach(kOurs).lineage(), origin));
    BRAID_ASSIGN(const bool is_theirs, index.contains(sides_.reach(kTheirs).lineage(), origin));
    if (is_ours != is_theirs) return true;
  }
  return false;
}

Status IdentityJoins::follow_successors() {
  std::map<TableId, const MergedTable*> marked;  // by the table of theirs
  for (const auto& [id, table] : sides_.tables) {
    BRAID_ASSIGN(const bool may_have,
                 table.type().is_edge ? Result<bool>(false) : may_have_successors(table));
    if (may_have) marked[table.slot().types[kTheirs]->id] = &table;
  }
  Sides<Renames> renames;
  std::set<RowId> seen;
  history::Charge memory(store());
  const auto add = [&](const RowId& node) -> Status {
    if (!marked.contains(node.first) || !seen.insert(node).second) return Unit{};
    BRAID_TRY(memory.grow((2 * sizeof(node)) + node.second.size()));
    return add_successor(*marked.at(node.first), node.second, renames);
  };
  for (const auto& entry : sides_.tables) {
    const MergedTable& table = entry.second;
    const schema::TypeRef type = table.slot().types[kTheirs];
    if (marked.empty() || !type) continue;
    BRAID_TRY(visit_changed(kTheirs, table, [&](const std::string& id) -> Status {
      if (!type.is_edge) return add({type->id, id});
      BRAID_ASSIGN(const Sides<MaybeRow> edges, table.rows(id));
      for (const MaybeRow& edge : {edges[kBase], edges[kTheirs]}) {
        if (!edge) continue;
        for (const RowId& node : ends_of(sides_.inputs.theirs->schema(), type, *edge))
          BRAID_TRY(add(node));
      }
      return Unit{};
    }));
  }
  for (const Side side : {kOurs, kTheirs}) BRAID_TRY(rename(side, renames[side], true));
  const auto keep = [](schema::TypeRef type, auto&, table::RowImage present,
                       table::RowImage moved) {
    return Result<table::RowImage>(with_missing_cells(type, std::move(moved), std::move(present)));
  };
  for (const auto& base : bases_) BRAID_TRY(base->rename(renames[kBase], keep));
  return Unit{};
}

Result<bool> IdentityJoins::has_changed_node(Side side, const MergedTable& nodes,
                                             const std::string& id) const {
  std::set<std::pair<const MergedTable*, std::string>> compared{{&nodes, id}};
  for (const Side each : {kBase, side}) {
    BRAID_ASSIGN(const auto edges,
                 edges_at(sides_.inputs.of(each), {nodes.slot().types[each]->id, id}));
    for (const RowId& edge : edges) compared.emplace(table_of(each, edge.first), edge.second);
  }
  for (const auto& [table, own] : compared) {
    BRAID_TRY(store().step_row());
    if (table == nullptr) continue;
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table->rows(own));
    if (rows[kBase] != rows[side]) return true;
  }
  return false;
}

Status IdentityJoins::add_successor(const MergedTable& nodes, const std::string& id,
                                    Sides<Renames>& renames) {
  BRAID_ASSIGN(const Sides<MaybeRow> rows, nodes.rows(id));
  if (!rows[kBase] || rows[kOurs].has_value() == rows[kTheirs].has_value()) return Unit{};
  const Side side = rows[kOurs] ? kOurs : kTheirs;
  const Sides<schema::TypeRef>& types = nodes.slot().types;
  MaybeRow heir;
  const auto exists = [&](const std::string& next) -> Result<bool> {
    BRAID_ASSIGN(heir, row(opposite(side), nodes, next));
    return heir.has_value();
  };
  BRAID_ASSIGN(const auto successor,
               successors_[opposite(side)]->find(types[kBase]->id, sides_.hash_of(id), exists,
                                                 sides_.reach(side).lineage()));
  if (!successor || !heir) return Unit{};
  BRAID_ASSIGN(const Sides<MaybeRow> heirs, nodes.rows(*successor));
  BRAID_ASSIGN(const bool is_hidden, sight_.hides(nodes, *successor));
  // A side that has deleted the successor conflicts, and so does a row whose key would change.
  if (is_hidden || (!heirs[side] && (heirs[kBase] || nodes.type()->is_keyed()))) return Unit{};
  BRAID_ASSIGN(const bool has_changed, has_changed_node(side, nodes, id));
  BRAID_ASSIGN(const MaybeRow own, row(side, nodes, id));
  if (!has_changed || !own) return Unit{};
  BRAID_TRY(note_identifiers(side, nodes, *own, *heir));
  for (const Side each : {kBase, side}) renames[each][{types[each]->id, id}] = *successor;
  return Unit{};
}

// A value that several rows have is a reference or a category, whatever its property is called.
Result<bool> IdentityJoins::has_one_holder(Side side, const std::string& property,
                                           const Value& uuid) {
  std::set<RowId> holders;
  for (const schema::TypeRef type : schema::types_of(image(side).schema())) {
    for (const std::string& name : std::set<std::string>{property, "uuid", "id"}) {
      const schema::Property* const declared = type->is_schemaless ? nullptr : type->property(name);
      if (declared != nullptr && (declared->type.shape != columnar::Shape::scalar ||
                                  declared->type.kind != columnar::ScalarKind::string))
        continue;
      BRAID_ASSIGN(const Rows found, holders_[side]->find(type, {{}, {name}}, {uuid}, 2));
      for (const table::RowImage& each : found) holders.emplace(type->id, each.id);
    }
  }
  return holders.size() < 2;
}

Result<bool> IdentityJoins::note_identifiers(Side side, const MergedTable& table,
                                             const table::RowImage& own,
                                             const table::RowImage& other) {
  const schema::RecordType& type = *table.slot().types[side].record;
  const table::RowImage kept = in_columns(table.slot(), opposite(side), side, other);
  bool has_any = false;
  for (const std::string& name : differing_identifiers(image(side).schema(), type, own, kept)) {
    const Value& lost = table::property_named(type, own, name);
    const Value& stays = table::property_named(type, kept, name);
    BRAID_ASSIGN(const bool is_own, has_one_holder(side, name, lost));
    BRAID_ASSIGN(const bool is_others, has_one_holder(opposite(side), name, stays));
    if (!is_own || !is_others) continue;
    lost_[side][*lost.as<std::string>()] = *stays.as<std::string>();
    has_any = true;
  }
  return has_any;
}

Status IdentityJoins::follow_references(Side side) {
  const LostIdentifiers lost = std::exchange(lost_[side], {});
  for (const auto& entry : sides_.tables) {
    const MergedTable& table = entry.second;
    const schema::TypeRef type = table.slot().types[side];
    if (lost.empty() || !type) continue;
    BRAID_TRY(visit_changed(side, table, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(MaybeRow own, row(side, table, id));
      const schema::TypeRef earlier = table.slot().types[kBase];
      BRAID_ASSIGN(MaybeRow base,
                   own && earlier ? bases_.front()->row(earlier->id, id) : MaybeRow());
      if (base) base = in_columns(table.slot(), kBase, side, *base);
      if (!own || !follow_identifiers(lost, *type.record, pointer_to(base), *own)) return Unit{};
      return own_[side]->replace({type->id, id}, std::move(own));
    }));
  }
  return Unit{};
}

Status IdentityJoins::rename(Side side, const Renames& renames, bool is_named) {
  if (renames.empty()) return Unit{};
  const auto fold = [&](schema::TypeRef type, const std::string& earlier_id,
                        table::RowImage present, table::RowImage moved) -> Result<table::RowImage> {
    const MergedTable* const table = table_of(side, type->id);
    if (table == nullptr) return present;  // the merge drops it
    Sides<MaybeRow> rows;
    BRAID_ASSIGN(rows[kBase], base_row(side, *table, earlier_id));
    const std::string id = present.id;
    if (rows[kBase]) {
      rows[kBase]->id = id;
      rows[kBase]->src = moved.src;
      rows[kBase]->dst = moved.dst;
      BRAID_ASSIGN(MaybeRow known, base_row(side, *table, id));
      present = with_missing_cells(type, rows[kBase], std::move(present), std::move(known));
    }
    rows[side] = std::move(moved);
    rows[opposite(side)] = present;
    BRAID_ASSIGN(MaybeRow both, merge_row_by({nullptr, table->type().record}, TableCells(type), id,
                                             std::move(rows), {}, conflicts_));
    return std::move(both).value_or(std::move(present));
  };
  const std::size_t known = own_[side]->renamed().size();
  BRAID_TRY(own_[side]->rename(renames, fold));
  for (const commit::JoinedRow& each : std::span(own_[side]->renamed()).subspan(known))
    joined_.insert({each.table, each.id, each.earlier_id, is_named});
  return Unit{};
}

}  // namespace braid::merge
