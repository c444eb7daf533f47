// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_foreign_key.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "storage/table/conflict_terms.h"
#include "storage/table/foreign_keys.h"
#include "storage/table/row_filter.h"
#include "txn/load/refresh_load.h"

namespace braid::write {

Result<std::vector<std::string>> PlannedReference::ids_before(const std::string& key) const {
  if (targets != nullptr) return targets->ids_before(key);
  return table::ids_of_key(*this, key);
}

Result<LinkedEdges> PlannedReference::edges_of(const table::Image& image,
                                               const std::string& node) const {
  LinkedEdges found;
  if (loses_edges) return found;
  const auto add = [&](const table::AdjacentEdge& edge) -> Status {
    BRAID_ASSIGN(table::StoredRow stored, image.read(table->id, edge.pointer));
    std::string other = table::target_of(*this, stored.row);
    if (table::is_edge_of(*this, stored.row))
      found.emplace(std::move(other), std::move(stored.row));
    return Unit{};
  };
  BRAID_TRY(image.edges(table->id, node, table::direction_of(*this), add));
  return found;
}

Status PlannedReference::give_way(const table::Image& image, const RowFields& earlier,
                                  LinkedEdges& others,
                                  std::vector<table::RowImage>& outdated) const {
  // A node that has lost its label still has the id of its key.
  const auto ids = table::ids_of_key(*this, earlier.key(column));
  for (auto& [id, edge] : others) {
    BRAID_ASSIGN(const bool is_target, is_stored_as(image, *target, id));
    if (!is_target && std::ranges::count(ids, id) == 0) continue;
    outdated.push_back(std::move(edge));
    break;
  }
  return Unit{};
}

Status PlannedReference::check_visible(const table::Image& image, const RowFields& earlier,
                                       const std::vector<std::string>& keys,
                                       std::size_t ordinal) const {
  for (const std::string& key : earlier.keys(column)) {
    if (std::ranges::count(keys, key) > 0) continue;
    // A missing node gives the same answer, which so reveals nothing.
    bool is_visible = false;
    BRAID_ASSIGN(const auto ids, ids_before(key));
    for (const std::string& id : ids) {
      BRAID_ASSIGN(const bool is_stored, is_stored_as(image, *target, id));
      is_visible = is_visible || is_stored;
    }
    if (is_visible) continue;
    return Error(ErrorCode::denied,
                 fmt::format("{}.{} cannot change, because it refers to no node that you may see",
                             owner->label, column.key.front()))
        .with("row", ordinal)
        .with("remedy", "load this row as an actor without row rules");
  }
  return Unit{};
}

Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         const schema::Bindings& plan,
                                                         table::NodeFinder& stored) {
  for (const schema::Reference& each : plan.unresolved()) {
    if (!load.rows.types().contains(each.owner->type) || !load.given.empty()) continue;
    std::pair ends(each.column.label, each.referred.label);
    if (each.is_reversed) std::swap(ends.first, ends.second);
    BRAID_TRY(
        load.warn({"not_a_foreign_key",
                   fmt::format("the column gives no edges, because the schema lacks it or "
                               "\"edge {}: {} -> {}\"; correct the reference in \"load node {}\"",
                               each.name, ends.first, ends.second, each.column.label),
                   "", 0, each.column.key.front()}));
  }
  std::vector<PlannedReference> references;
  for (const schema::Reference& each : plan.references()) {
    PlannedReference& made = references.emplace_back(PlannedReference{each});
    if (!each.referred.key.empty())
      made.targets =
          std::make_shared<TargetColumn>(*each.target, each.referred, stored, load.limits);
    made.is_new = !image.schema().bindings().has(each);
    BRAID_ASSIGN(made.is_first_load, load.is_first_load(image, each.table->id));
  }
  return references;
}

Result<std::optional<std::string>> ReferenceEdgeIds::find_in_target(
    const PlannedReference& reference, const std::string& owner, const std::string& target) const {
  std::optional<std::string> found;
  if (load_.refresh == nullptr || reference.table->is_keyed()) return found;
  const table::Image& graph = load_.refresh->target();
  const schema::RecordType* const type = table::type_of(graph.schema(), reference.table->id);
  if (type == nullptr) return found;
  const auto consider = [&](const table::AdjacentEdge& edge) -> Status {
    BRAID_ASSIGN(const auto known, image_.find(type->id, edge.id));
    if (known) return Unit{};
    BRAID_ASSIGN(table::StoredRow stored, graph.read(type->id, edge.pointer));
    if ((!type->is_schemaless || RowFields(*type, stored.row).has_label(reference.name)) &&
        table::target_of(reference, stored.row) == target)
      found = std::move(stored.row.id);
    return Unit{};
  };
  BRAID_TRY(graph.edges(type->id, owner, table::direction_of(reference), consider));
  return found;
}

Result<std::optional<std::string>> ReferenceEdgeIds::new_id(const PlannedReference& reference,
                                                            const std::string& owner,
                                                            const std::string& target) {
  const schema::EdgeType& type = *reference.table;
  if (reference.is_first_load || type.is_keyed()) return std::optional<std::string>();
  const std::vector<std::string> labels{reference.name};
  const std::string scope =
      image_.is_restricted()
          ? image_.filter()->scope(type.id, type.is_schemaless ? &labels : nullptr)
          : std::string();
  const auto is_used = [&](const std::string& id) -> Result<bool> {
    BRAID_ASSIGN(const auto stored, image_.whole().find(type.id, id));
    if (stored || load_.refresh == nullptr) return stored.has_value();
    return load_.refresh->is_in_target(type.id, id);
  };
  BRAID_ASSIGN(std::string id,
               table::id_for_edge(patterns_, reference, owner, target, scope, is_used));
  return std::optional(std::move(id));
}

bool has_values(const RowFields& edge) {
  bool has_any = false;
  edge.for_each_value([&](const std::string&, const Value&) { has_any = true; });
  return has_any;
}

void rely_on(const NodeKind& kind, table::Footprint& reads) {
  table::Predicate& all = reads.predicates.emplace_back(table::Predicate{kind.type->id, nullptr});
  if (kind.type->is_schemaless) all.terms.push_back({table::label_term(all.table, kind.label)});
}

}  // namespace braid::write
