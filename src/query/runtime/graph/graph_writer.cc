// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/graph_writer.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/plan/names.h"
#include "query/runtime/graph/property_values.h"

namespace braid::runtime {
namespace {

/// What a changed row and an assigned property take until they are committed.
constexpr std::uint64_t kDraftBytes = 1024;
constexpr std::uint64_t kAssignmentBytes = 256;

Error schema_fault(std::string message) {
  return datum::fault("SemanticError", "SchemaViolation", std::move(message));
}

}  // namespace

Result<Draft*> GraphWriter::change(Element element) {
  Changes& changes = graph_.changes();
  const auto [at, is_first] = changes.drafts.try_emplace(element);
  changes.tables[table_position(element)].log.push_back(element);
  ++changes.version;
  at->second.span = span_;
  BRAID_TRY(memory_.grow(is_first ? kDraftBytes : sizeof(Element)));
  BRAID_TRY(graph_.context().budget.step(16));
  return &at->second;
}

Result<Element> GraphWriter::create(TableReader& table) {
  BRAID_ASSIGN(const Element element, table.allocate());
  BRAID_ASSIGN(Draft* const draft, change(element));
  draft->is_new = true;
  draft->id = next_id_.to_string();
  for (auto byte = next_id_.bytes.rbegin(); byte != next_id_.bytes.rend(); ++byte) {
    if (++*byte != 0) break;
  }
  if (table.type().is_schemaless) draft->labels.emplace();
  graph_.changes().tables[table_position(element)].created.push_back(element);
  return element;
}

Result<Element> GraphWriter::create_node(const std::vector<std::string>& labels) {
  const schema::Schema& schema = graph_.schema();
  const schema::NodeType* type = schema.is_schemaless() ? schema.node_types().data() : nullptr;
  for (const std::string& label : labels) {
    if (type == nullptr) type = schema.node_type(label);
  }
  if (type == nullptr) return schema_fault("a new node needs its node type as a label");
  BRAID_ASSIGN(const Element node, create(graph_.table(type->id)));
  BRAID_TRY(set_labels(node, labels, true));
  return node;
}

Result<Element> GraphWriter::create_edge(const std::string& type, Element source, Element target,
                                         bool is_undirected) {
  BRAID_TRY(graph_.check_exists(source));
  BRAID_TRY(graph_.check_exists(target));
  const schema::Schema& schema = graph_.schema();
  const schema::EdgeType* table = schema.is_schemaless() ? schema.edge_types().data() : nullptr;
  if (table == nullptr) {
    for (const schema::EdgeType* pair : algebra::edge_tables(schema, type)) {
      if (pair->from == table_position(source) && pair->to == table_position(target)) table = pair;
    }
  }
  if (table == nullptr && is_undirected) return create_edge(type, target, source);
  if (table == nullptr) {
    return schema_fault(
        fmt::format("the schema has no edge {}: {} -> {}; check the direction and the labels", type,
                    graph_.table_of(source).type().name, graph_.table_of(target).type().name));
  }
  BRAID_ASSIGN(const Element edge, create(graph_.table(table->id)));
  Draft& draft = graph_.changes().drafts.at(edge);
  draft.source = source;
  draft.target = target;
  if (draft.labels) draft.labels->push_back(type);
  auto& adjacency = graph_.changes().tables[table_position(edge)].edges_of;
  adjacency[0][source].push_back(edge);
  adjacency[1][target].push_back(edge);
  if (table->is_keyed()) BRAID_TRY(update_id(edge, draft));
  return edge;
}

Status GraphWriter::update_id(Element element, Draft& draft) {
  const schema::RecordType& type = graph_.table_of(element).type();
  table::RowImage row;
  row.values.resize(type.properties.size());
  if (draft.source != kNoElement) {
    row.src = graph_.id(draft.source).text();
    row.dst = graph_.id(draft.target).text();
  }
  for (const schema::Member& member : type.key) {
    if (member.kind != schema::Member::Kind::property) continue;
    const auto at = draft.assigned.find(type.properties[member.property].name);
    if (at == draft.assigned.end() || at->second.is_null()) return Unit{};
    BRAID_ASSIGN(row.values[member.property], to_stored(at->second, type, at->first));
  }
  BRAID_ASSIGN(auto id, table::key_id(type, row));
  draft.id = *std::move(id);
  return Unit{};
}

Result<Datum> GraphWriter::stored_form(Element element, const std::string& name,
                                       const Datum& value) {
  const schema::RecordType& type = graph_.table_of(element).type();
  if (type.is_schemaless || value.is_null()) return value;
  BRAID_ASSIGN(const Value stored, to_stored(value, type, name));
  return datum::from_value(stored, graph_.context().f32_as);
}

Status GraphWriter::set_property(Element element, const std::string& name, Datum value,
                                 bool is_copied) {
  BRAID_TRY(graph_.check_exists(element));
  const schema::RecordType& type = graph_.table_of(element).type();
  if (!type.is_schemaless) {
    if (value.is_null() && type.property(name) == nullptr) return Unit{};
    BRAID_ASSIGN(value, stored_form(element, name, value));
  } else if (!is_copied) {
    BRAID_TRY(check_schemaless_value(value, name));
  }
  BRAID_ASSIGN(Draft* const draft, change(element));
  const auto [at, is_first] = draft->assigned.try_emplace(name);
  const std::uint64_t growth =
      value.total_bytes() - std::min(value.total_bytes(), at->second.total_bytes());
  BRAID_TRY(memory_.grow(2 * growth + (is_first ? kAssignmentBytes : 0)));
  at->second = std::move(value);
  const bool is_key = type.is_keyed() && type.is_key_member(*type.property_index(name));
  return draft->is_new && is_key ? update_id(element, *draft) : Unit{};
}

Status GraphWriter::set_labels(Element node, const std::vector<std::string>& labels,
                               bool are_present) {
  BRAID_TRY(graph_.check_exists(node));
  BRAID_ASSIGN(const auto before, graph_.labels(node));
  std::set<std::string> after(before.begin(), before.end());
  for (const std::string& label : labels) {
    const bool is_changed = are_present ? after.insert(label).second : after.erase(label) > 0;
    if (!is_changed || graph_.schema().is_schemaless()) continue;
    return schema_fault(fmt::format(
        "a {} cannot {} the label {}: in a typed graph, labels are the node's type and interfaces",
        before.front(), are_present ? "have" : "lose", label));
  }
  if (after.size() == before.size()) return Unit{};
  BRAID_ASSIGN(Draft* const draft, change(node));
  draft->labels.emplace(after.begin(), after.end());
  return Unit{};
}

Result<std::vector<Hop>> GraphWriter::edges_of(Element node) {
  if (!all_edges_) {
    std::vector<TableId> tables;
    for (const schema::EdgeType& type : graph_.schema().edge_types()) tables.push_back(type.id);
    all_edges_.emplace(graph_, tables, algebra::Direction::both, std::span<const std::string>());
  }
  std::vector<Hop> hops;
  BRAID_TRY(all_edges_->append(node, kNoElement, hops));
  return hops;
}

Status GraphWriter::remove(Element element, bool detach) {
  BRAID_ASSIGN(Draft* const draft, change(element));
  const bool was_deleted = std::exchange(draft->is_deleted, true);
  if (graph_.table_of(element).edge_type() != nullptr) return Unit{};
  if (!detach) {
    if (!was_deleted) undetached_.push_back(element);
    return Unit{};
  }
  if (std::exchange(draft->is_detached, true)) return Unit{};
  BRAID_ASSIGN(const std::vector<Hop> hops, edges_of(element));
  for (const Hop& hop : hops) BRAID_TRY(remove(hop.edge, false));
  return Unit{};
}

Status GraphWriter::check_deleted_nodes() {
  for (const Element node : undetached_) {
    BRAID_ASSIGN(const std::vector<Hop> hops, edges_of(node));
    BRAID_ASSIGN(const bool has_hidden,
                 graph_.context().source.image.hides_edges_of(graph_.table_of(node).type().id,
                                                              graph_.id(node).text()));
    if (hops.empty() && (!has_hidden || graph_.changes().is_new(node))) continue;
    return located(
        Error(ErrorCode::constraint_violation,
              "a deleted node still has relationships; delete them too, or use DETACH DELETE",
              {{"class", "ConstraintVerificationFailed"},
               {"reason", "DeleteConnectedNode"},
               {"id", std::string(graph_.id(node).text())}}),
        graph_.changes().find(node)->span);
  }
  return Unit{};
}

}  // namespace braid::runtime
