// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/refreshed_references.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "storage/schema/named_rules.h"
#include "storage/schema/schemaless.h"
#include "storage/table/foreign_keys.h"
#include "storage/table/named_constraints.h"
#include "txn/commit/clone_state.h"
#include "txn/merge/lost_references.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/schemaless_columns.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

using table::owner_of;
using table::target_of;

Cell cell_of_column(const schema::Reference& reference) {
  schema::NamedDeclaration column;
  column.labels = {reference.owner->label};
  column.properties = reference.column.key;
  Cell cell = schema::members_of(column, *reference.owner->type);
  if (reference.owner->type->is_schemaless) cell.erase(cell.begin());  // the label
  return cell;
}

table::RowFields fields_of_owner(const schema::Reference& reference, const table::RowImage& row) {
  return {*reference.owner->type, row};
}

bool holds_list(const schema::Reference& reference, const table::RowImage& row) {
  const table::RowFields node = fields_of_owner(reference, row);
  return node.is_list(reference.column) || table::may_be_unplanned_list(reference, node);
}

std::set<std::string> targets_among(const schema::Reference& reference,
                                    const std::map<std::string, table::RowImage>& edges) {
  std::set<std::string> targets;
  for (const auto& entry : edges) targets.insert(target_of(reference, entry.second));
  return targets;
}

/// Null if no edge leads to the node.
const table::RowImage* edge_to_target(const schema::Reference& reference,
                                      const std::map<std::string, table::RowImage>& edges,
                                      const std::string& target) {
  const auto found = std::ranges::find_if(
      edges, [&](const auto& entry) { return target_of(reference, entry.second) == target; });
  return found == edges.end() ? nullptr : &found->second;
}

std::string shown_targets(const std::set<std::string>& targets) {
  constexpr std::size_t kShown = 5;
  if (targets.empty()) return "no node";
  if (targets.size() > kShown) return fmt::format("{} nodes", targets.size());
  return fmt::format(R"("{}")", fmt::join(targets, R"(", ")"));
}

}  // namespace

bool RefreshedReferences::is_new(const Reference& reference) const {
  return !sides_.inputs.ours->schema().bindings().has(reference);
}

table::NodeFinder& RefreshedReferences::finder(Side side) {
  if (finders_[side]) return *finders_[side];
  return finders_[side].emplace(
      view(side).image, table::NodeFinder::Limits{sides_.salt(), write::working_bytes(store()) / 32,
                                                  [this] { return store().poll(); }});
}

Result<std::string> RefreshedReferences::find_target(const Reference& reference, Side side,
                                                     const std::string& key) {
  if (!reference.referred.key.empty()) {
    BRAID_ASSIGN(const auto ids, finder(side).find(reference.referred, key));
    return ids.size() == 1 ? ids.front() : std::string();
  }
  for (const std::string& id : table::ids_of_key(reference, key)) {
    BRAID_ASSIGN(const Sides<MaybeRow> nodes, table_of(reference.target->type).rows(id));
    if (nodes[side] && !table::referred_key(reference, *nodes[side]).empty()) return id;
  }
  return std::string();
}

Result<table::RowImage> RefreshedReferences::make_edge(const Reference& reference,
                                                       const std::string& owner,
                                                       const std::string& target) {
  table::RowWrite write;
  write.type = reference.table;
  write.is_edge = true;
  write.src = reference.is_reversed ? target : owner;
  write.dst = reference.is_reversed ? owner : target;
  if (write.type->is_schemaless) {
    write.assigned.emplace_back(schema::kTypeProperty, reference.name);
    write.assigned.emplace_back(schema::kPropertiesProperty, Value::Object());
  }
  if (!patterns_) {
    BRAID_ASSIGN(auto first_names, commit::first_names_of(*view(kOurs).root));
    patterns_.emplace(schema_, table::IdBasis{store().graph, std::move(first_names)});
  }
  const auto is_used = [&](const std::string& id) -> Result<bool> {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table_of(reference.table).rows(id));
    return rows[kOurs] || rows[kTheirs];
  };
  if (!write.type->is_keyed()) {
    BRAID_ASSIGN(write.id, table::id_for_edge(*patterns_, reference, owner, target, {}, is_used));
  }
  table::RowImage edge;
  BRAID_TRY(table::make_row(write, edge));
  return edge;
}

Result<Side> RefreshedReferences::smaller_side() const {
  if (!sides_.history.is_large) return kTheirs;
  Sides<std::uint64_t> rows{};
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(const history::WrittenRows written,
                 history::WrittenRows::between(store(), *view(kOurs).root, view(kBase), view(side),
                                               written_id_bytes_max(store())));
    for (const schema::TypeRef type : schema::types_of(view(side).image.schema()))
      rows[side] += written.extent(type->id).rows;
  }
  return rows[kOurs] <= rows[kTheirs] ? kOurs : kTheirs;
}

Status RefreshedReferences::decide() {
  if (schema_.bindings().references().empty()) return Unit{};
  BRAID_ASSIGN(const Side smaller, smaller_side());
  for (const Reference& each : schema_.bindings().references()) {
    // Any row of ours may wait for the edges of a new foreign key.
    const Side side = is_new(each) ? kOurs : smaller;
    BRAID_TRY(examine_changes(each, side));
    if (side == kTheirs) BRAID_TRY(examine_referrers(each));
  }
  return Unit{};
}

Status RefreshedReferences::examine_changes(const Reference& reference, Side side) {
  const MergedTable& nodes = table_of(reference.owner->type);
  const MergedTable& edges = table_of(reference.table);
  BRAID_ASSIGN(history::IdMerge owners, sides_.candidates(nodes, side));
  BRAID_TRY(visit_ids(store(), owners, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, nodes.rows(id));
    return have_same_column(reference, rows[kBase], rows[side]) ? Unit{} : examine(reference, id);
  }));
  BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(edges, side));
  return visit_ids(store(), ids, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, edges.rows(id));
    std::set<std::string> ends;
    for (const Side each : {kBase, side}) {
      if (rows[kBase] != rows[side] && rows[each] && table::is_edge_of(reference, *rows[each]))
        ends.insert(owner_of(reference, *rows[each]));
    }
    for (const std::string& owner : ends) BRAID_TRY(examine(reference, owner));
    return Unit{};
  });
}

// The source branch does not know the rows that only ours has, or whose column it has changed.
Status RefreshedReferences::examine_referrers(const Reference& reference) {
  const MergedTable& targets = table_of(reference.target->type);
  history::Charge memory(store());
  std::set<std::string> keys;
  BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(targets, kTheirs));
  BRAID_TRY(visit_ids(store(), ids, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, targets.rows(id));
    const std::string key = rows[kTheirs] ? table::referred_key(reference, *rows[kTheirs]) : "";
    if (key.empty() || (rows[kBase] && table::referred_key(reference, *rows[kBase]) == key))
      return Unit{};
    keys.insert(key);
    return memory.grow((2 * sizeof(std::string)) + key.size());
  }));
  if (keys.empty()) return Unit{};
  BRAID_ASSIGN(const auto owners, finder(kOurs).find_referring(reference.column, keys));
  for (const std::string& owner : owners) BRAID_TRY(examine(reference, owner));
  return Unit{};
}

Status RefreshedReferences::examine(const Reference& reference, const std::string& id) {
  if (decisions_.contains({&reference, id})) return Unit{};
  BRAID_ASSIGN(Sides<MaybeRow> versions, table_of(reference.owner->type).rows(id));
  Versions owner{reference, id, std::move(versions)};
  const Sides<MaybeRow>& rows = owner.rows;
  const auto is_owner = [&](const MaybeRow& row) {
    return row && fields_of_owner(reference, *row).has_label(reference.owner->label);
  };
  const bool has_our_column = !have_same_column(reference, rows[kBase], rows[kOurs]);
  if (has_our_column && is_owner(rows[kOurs])) BRAID_TRY(note_waiting(owner));
  if (!is_owner(rows[kTheirs]) || (!rows[kOurs] && !rows[kBase])) return Unit{};
  BRAID_TRY(read_edges(owner));
  if (rows[kOurs] && !has_our_column && owner.edges[kOurs] == owner.edges[kBase]) return Unit{};
  BRAID_TRY(drop_edges_to_other_labels(owner));
  const bool has_their_column = !have_same_column(reference, rows[kBase], rows[kTheirs]);
  if (owner.edges[kTheirs] == owner.edges[kBase] &&
      (!has_their_column || have_same_column(reference, rows[kOurs], rows[kTheirs])))
    return Unit{};
  // The conflict about a row that ours has deleted also decides its edges.
  BRAID_ASSIGN(Decision decision, !rows[kOurs]       ? edges_of_side(owner, kTheirs)
                                  : has_their_column ? decide_column(owner)
                                                     : decide_edges(owner));
  return record(owner, std::move(decision));
}

Status RefreshedReferences::read_edges(Versions& owner) const {
  const MergedTable& edges = table_of(owner.reference.table);
  std::set<std::string> ids;
  for (const Side side : {kBase, kOurs, kTheirs}) {
    BRAID_ASSIGN(const auto own,
                 edges.edges_at(side, owner.id, table::direction_of(owner.reference)));
    ids.insert(own.begin(), own.end());
  }
  for (const std::string& id : ids) {
    BRAID_TRY(store().step_row());
    BRAID_ASSIGN(Sides<MaybeRow> rows, edges.rows(id));
    for (const Side side : {kBase, kOurs, kTheirs}) {
      MaybeRow& edge = rows[side];
      if (edge && table::is_edge_of(owner.reference, *edge) &&
          owner_of(owner.reference, *edge) == owner.id)
        owner.edges[side].emplace(id, *std::move(edge));
    }
  }
  return Unit{};
}

Status RefreshedReferences::drop_edges_to_other_labels(Versions& owner) const {
  const Reference& reference = owner.reference;
  if (!reference.table->is_schemaless) return Unit{};
  const auto is_target = [&](const MaybeRow& node) {
    if (!node) return false;
    // The source branch has a node of ours without its labels.
    const table::RowFields fields(*reference.target->type, *node);
    return fields.has_label(reference.target->label) || fields.label().empty();
  };
  for (Edges& edges : owner.edges) {
    for (const std::string& id : targets_among(reference, edges)) {
      BRAID_ASSIGN(const Sides<MaybeRow> nodes, table_of(reference.target->type).rows(id));
      if (std::ranges::any_of(nodes, is_target)) continue;
      std::erase_if(edges,
                    [&](const auto& each) { return target_of(reference, each.second) == id; });
    }
  }
  return Unit{};
}

Status RefreshedReferences::note_waiting(const Versions& owner) {
  const Reference& reference = owner.reference;
  for (std::string& key : fields_of_owner(reference, *owner.rows[kOurs]).keys(reference.column)) {
    BRAID_ASSIGN(std::string target, find_target(reference, kTheirs, key));
    for (const Side side : {kBase, kOurs}) {
      if (target.empty() || is_new(reference)) break;
      // Only a new foreign key connects a row to a node that was there before.
      BRAID_ASSIGN(const std::string known, find_target(reference, side, key));
      if (!known.empty()) target.clear();
    }
    if (target.empty() && is_new(reference)) {
      BRAID_ASSIGN(target, find_target(reference, kOurs, key));
    }
    if (target.empty()) continue;
    BRAID_TRY(memory_.grow(sizeof(Waiting) + owner.id.size() + key.size() + target.size()));
    waiting_.push_back({&reference, owner.id, std::move(key), std::move(target)});
  }
  return Unit{};
}

Result<RefreshedReferences::Decision> RefreshedReferences::edges_of_side(const Versions& owner,
                                                                         Side side) const {
  Decision decision;
  for (const Side each : {kBase, kTheirs}) {
    for (const auto& entry : owner.edges[each]) {
      BRAID_ASSIGN(Sides<MaybeRow> rows, table_of(owner.reference.table).rows(entry.first));
      if (rows[kBase] != rows[kTheirs]) decision.edges[entry.first] = std::move(rows[side]);
    }
  }
  return decision;
}

Result<RefreshedReferences::Decision> RefreshedReferences::decide_edges(
    const Versions& owner) const {
  const Reference& reference = owner.reference;
  const auto names = [&](Side side, const std::string& key) {
    const auto keys =
        table::possible_keys(reference, fields_of_owner(reference, *owner.rows[side]));
    return std::ranges::count(keys, key) > 0;
  };
  const std::set<std::string> ours = targets_among(reference, owner.edges[kOurs]);
  const std::set<std::string> base = targets_among(reference, owner.edges[kBase]);
  const bool may_gain = ours == base || holds_list(reference, *owner.rows[kOurs]);
  BRAID_ASSIGN(Decision decision, edges_of_side(owner, kOurs));
  // The edges that are left in the decision stay as ours has them.
  for (auto at = decision.edges.begin(); at != decision.edges.end();) {
    const auto theirs = owner.edges[kTheirs].find(at->first);
    bool stays = false;
    if (theirs == owner.edges[kTheirs].end()) {
      stays = at->second && !base.contains(target_of(reference, *at->second));
    } else if (const std::string& id = target_of(reference, theirs->second); !base.contains(id)) {
      BRAID_ASSIGN(const MaybeRow node, table_of(reference.target->type).row(kTheirs, id, {}));
      const std::string key = node ? table::referred_key(reference, *node) : "";
      // A file of edges has stated one that the column does not name.
      const bool is_stated = !key.empty() && !names(kTheirs, key);
      const bool is_named =
          have_same_column(reference, owner.rows[kOurs], owner.rows[kTheirs]) || names(kOurs, key);
      stays = !is_stated && (ours.contains(id) || !is_named || !may_gain);
    }
    at = stays ? std::next(at) : decision.edges.erase(at);
  }
  return decision;
}

Result<RefreshedReferences::Decision> RefreshedReferences::replace_edges(
    const Versions& owner, table::RowImage row, const Edges& wanted) const {
  BRAID_ASSIGN(Decision decision, edges_of_side(owner, kOurs));
  decision.column = std::move(row);
  for (const auto& entry : owner.edges[kOurs]) decision.edges[entry.first].reset();
  for (const auto& [id, edge] : wanted) {
    const auto same = owner.edges[kOurs].find(id);
    const std::string& target = target_of(owner.reference, edge);
    const table::RowImage* const own =
        same != owner.edges[kOurs].end() && target_of(owner.reference, same->second) == target
            ? &same->second
            : edge_to_target(owner.reference, owner.edges[kOurs], target);
    decision.edges[own != nullptr ? own->id : id] = own != nullptr ? *own : edge;
  }
  return decision;
}

Result<RefreshedReferences::Decision> RefreshedReferences::take_value(const Versions& owner,
                                                                      const Value& value) {
  const Reference& reference = owner.reference;
  const schema::RecordType& type = *reference.owner->type;
  const schema::Member member = cell_of_column(reference).front();
  BRAID_ASSIGN(const Value converted, type.is_schemaless
                                          ? resolved_field(value)
                                          : resolution_value(type, member.property, value));
  table::RowImage row = *owner.rows[kOurs];
  table::assign_member(row.values, member, converted);
  const table::RowFields node(type, row);
  const bool has_parts = table::may_be_unplanned_list(reference, node);
  std::set<std::string> targets;
  const std::vector<std::string> keys = table::possible_keys(reference, node);
  for (const std::string& key : keys) {
    BRAID_ASSIGN(std::string target, find_target(reference, kTheirs, key));
    BRAID_ASSIGN(target, target.empty() ? find_target(reference, kOurs, key) : target);
    if (target.empty()) continue;
    targets.insert(std::move(target));
    if (has_parts && key == keys.front()) break;
  }
  Edges wanted;
  for (const std::string& target : targets) {
    const table::RowImage* const theirs = edge_to_target(reference, owner.edges[kTheirs], target);
    BRAID_ASSIGN(table::RowImage edge,
                 theirs != nullptr ? *theirs : make_edge(reference, owner.id, target));
    wanted.emplace(std::string(edge.id), std::move(edge));
  }
  return replace_edges(owner, std::move(row), wanted);
}

Result<RefreshedReferences::Decision> RefreshedReferences::decide_column(const Versions& owner) {
  const Reference& reference = owner.reference;
  const Sides<MaybeRow>& rows = owner.rows;
  Sides<std::set<std::string>> targets;
  for (const Side side : {kBase, kOurs, kTheirs})
    targets[side] = targets_among(reference, owner.edges[side]);
  BRAID_ASSIGN(Decision theirs, replace_edges(owner, *rows[kTheirs], owner.edges[kTheirs]));
  const auto is_known = [&](const std::string& id) {
    return targets[kBase].contains(id) || targets[kTheirs].contains(id);
  };
  const auto loses_values = [&](const auto& entry) {
    const auto values = plain_values(*reference.table, entry.second);
    const table::RowImage* const was =
        edge_to_target(reference, owner.edges[kBase], target_of(reference, entry.second));
    return !theirs.edges.at(entry.first) && !values.empty() &&
           (was == nullptr || was->values != entry.second.values);
  };
  const bool agrees =
      have_same_column(reference, rows[kOurs], rows[kTheirs])
          ? std::ranges::all_of(targets[kOurs], is_known)
          : have_same_column(reference, rows[kOurs], rows[kBase]) &&
                (targets[kOurs] == targets[kBase] || targets[kOurs] == targets[kTheirs]);
  if (agrees && std::ranges::none_of(owner.edges[kOurs], loses_values)) return theirs;
  const MergedTable& nodes = table_of(reference.owner->type);
  const Cell cell = cell_of_column(reference);
  const std::optional<ConflictResolution> resolution = conflicts_.report(
      {.kind = rows[kBase] ? MergeConflict::Kind::kDivergentUpdate
                           : MergeConflict::Kind::kDivergentInsert,
       .type = nodes.type_name(rows),
       .row = owner.id,
       .property = nodes.cell_name(cell),
       .base = nodes.cell_value(rows[kBase], cell),
       .ours = nodes.cell_value(rows[kOurs], cell),
       .theirs = nodes.cell_value(rows[kTheirs], cell),
       .message = fmt::format("both sides changed the foreign key or its {} edges, which lead to "
                              "{} in ours and to {} in theirs",
                              reference.name, shown_targets(targets[kOurs]),
                              shown_targets(targets[kTheirs]))},
      nodes.type()->id);
  if (winner_of(resolution) == kTheirs) return theirs;
  if (resolution && resolution->choice == ConflictResolution::Choice::kValue && cell.size() == 1)
    return take_value(owner, resolution->value);
  BRAID_ASSIGN(Decision ours, edges_of_side(owner, kOurs));
  ours.column = rows[kOurs];
  return ours;
}

Status RefreshedReferences::record(const Versions& owner, Decision decision) {
  constexpr std::uint64_t kEntryBytes = 384;
  const Reference& reference = owner.reference;
  const MergedTable& edges = table_of(reference.table);
  std::uint64_t bytes = kEntryBytes + (decision.column ? memory_of(*decision.column) : 0);
  for (const std::string& name : reference.column.key) {
    if (decision.column) conflicts_.leave_out(reference.owner->type->id, owner.id, name);
  }
  for (const auto& [id, edge] : decision.edges) {
    conflicts_.leave_out(reference.table->id, id, {});
    conflicts_.leave_out(reference.table->id, id, edges.cell_name(edges.cells().front()));
    bytes += kEntryBytes + (edge ? memory_of(*edge) : 0);
  }
  decisions_.emplace(std::pair(&reference, owner.id), std::move(decision));
  return memory_.grow(bytes + conflicts_.take_new_bytes());
}

Status RefreshedReferences::apply(Draft& draft) {
  for (const auto& [owner, decision] : decisions_)
    BRAID_TRY(write_decision(*owner.first, owner.second, decision, draft));
  // The source branch has only what the inputs say.
  if (draft.plan() == nullptr) return Unit{};
  for (const Waiting& each : waiting_) BRAID_TRY(connect(each, draft));
  return Unit{};
}

Status RefreshedReferences::write_decision(const Reference& reference, const std::string& owner,
                                           const Decision& decision, Draft& draft) const {
  BRAID_ASSIGN(Draft::Row* const node, draft.row(reference.owner->type->id, owner));
  if (node->after && decision.column) {
    copy_cell(*decision.column, *node->after, cell_of_column(reference));
    node->is_rechecked = true;
  }
  for (const auto& [id, edge] : decision.edges) {
    BRAID_ASSIGN(Draft::Row* const row, draft.row(reference.table->id, id));
    if (!node->after) {
      BRAID_ASSIGN(Sides<MaybeRow> rows, table_of(reference.table).rows(id));
      row->after = std::move(rows[kOurs]);
    } else if (edge && row->after) {  // its properties have merged as usual
      row->after->src = edge->src;
      row->after->dst = edge->dst;
    } else {
      row->after = edge;
    }
  }
  return Unit{};
}

Result<std::set<std::string>> RefreshedReferences::merged_targets(const Reference& reference,
                                                                  const std::string& owner,
                                                                  Draft& draft) const {
  const state::Direction direction = table::direction_of(reference);
  BRAID_ASSIGN(auto ids, draft.stored_edges(reference.table->id, owner, direction));
  BRAID_ASSIGN(const auto theirs, table_of(reference.table).edges_at(kTheirs, owner, direction));
  ids.insert(ids.end(), theirs.begin(), theirs.end());
  if (const auto decided = decisions_.find({&reference, owner}); decided != decisions_.end()) {
    for (const auto& entry : decided->second.edges) ids.push_back(entry.first);
  }
  std::set<std::string> targets;
  for (const std::string& id : ids) {
    BRAID_ASSIGN(const MaybeRow edge, draft.peek(reference.table->id, id));
    if (edge && table::is_edge_of(reference, *edge) && owner_of(reference, *edge) == owner)
      targets.insert(target_of(reference, *edge));
  }
  return targets;
}

Status RefreshedReferences::connect(const Waiting& row, Draft& draft) {
  const Reference& reference = *row.reference;
  BRAID_ASSIGN(const Draft::Row* const owner, draft.row(reference.owner->type->id, row.owner));
  BRAID_ASSIGN(const bool has_target, draft.exists(reference.target->type->id, row.target));
  if (!owner->after || !has_target) return Unit{};
  const auto keys = fields_of_owner(reference, *owner->after).keys(reference.column);
  BRAID_ASSIGN(const auto targets, merged_targets(reference, row.owner, draft));
  if (std::ranges::count(keys, row.key) == 0 || targets.contains(row.target) ||
      targets.size() >= keys.size())
    return Unit{};
  BRAID_ASSIGN(table::RowImage edge, make_edge(reference, row.owner, row.target));
  BRAID_ASSIGN(Draft::Row* const made, draft.row(reference.table->id, edge.id));
  made->after = std::move(edge);
  return Unit{};
}

Result<bool> RefreshedReferences::keep_columns(Draft& draft) const {
  bool has_changed = false;
  for (const Reference& reference : schema_.bindings().references()) {
    for (const auto& [id, edge] : draft.rows(reference.table->id)) {
      if (!edge.after || !table::is_edge_of(reference, *edge.after)) continue;
      BRAID_ASSIGN(const MaybeRow moved, table_of(reference.table).row(kTheirs, id, {}));
      if (!moved || target_of(reference, *moved) == target_of(reference, *edge.after)) continue;
      const std::string& owner = owner_of(reference, *edge.after);
      BRAID_ASSIGN(const bool has_target,
                   draft.exists(reference.target->type->id, target_of(reference, *moved)));
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table_of(reference.owner->type).rows(owner));
      BRAID_ASSIGN(Draft::Row* const node, draft.row(reference.owner->type->id, owner));
      if (has_target || !node->after || !rows[kOurs] ||
          !have_same_column(reference, node->after, rows[kTheirs]) ||
          have_same_column(reference, node->after, rows[kOurs]))
        continue;
      copy_cell(*rows[kOurs], *node->after, cell_of_column(reference));
      has_changed = true;
    }
  }
  return has_changed;
}

Result<const schema::Reference*> RefreshedReferences::reference_of(TableId table,
                                                                   const table::RowImage& edge,
                                                                   Draft& draft) const {
  for (const Reference& each : schema_.bindings().references()) {
    if (each.table->id != table || !table::is_edge_of(each, edge)) continue;
    BRAID_ASSIGN(const MaybeRow owner, draft.peek(each.owner->type->id, owner_of(each, edge)));
    if (owner && fields_of_owner(each, *owner).has_label(each.owner->label)) return &each;
  }
  return static_cast<const Reference*>(nullptr);
}

Result<bool> RefreshedReferences::may_restore(const Reference& reference,
                                              const table::RowImage& edge, Side keeper,
                                              Draft& draft) const {
  const std::string& id = owner_of(reference, edge);
  BRAID_ASSIGN(const Sides<MaybeRow> rows, table_of(reference.owner->type).rows(id));
  BRAID_ASSIGN(const MaybeRow merged, draft.peek(reference.owner->type->id, id));
  if (!merged || !have_same_column(reference, merged, rows[keeper])) return false;
  BRAID_ASSIGN(std::set<std::string> targets, merged_targets(reference, id, draft));
  if (targets.contains(target_of(reference, edge))) return false;
  // An edge that only the other side has may have taken its place.
  Versions owner{reference, id, rows};
  BRAID_TRY(read_edges(owner));
  return holds_list(reference, *merged) ||
         std::ranges::includes(targets_among(reference, owner.edges[keeper]), targets);
}

}  // namespace braid::merge
