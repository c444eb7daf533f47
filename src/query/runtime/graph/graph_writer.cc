// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/graph_writer.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "query/datum/compare.h"
#include "query/plan/names.h"
#include "query/runtime/graph/derived_ids.h"
#include "query/runtime/graph/property_values.h"
#include "storage/table/row_fields.h"

namespace braid::runtime {
namespace {

Error schema_fault(std::string message) {
  return datum::fault("SemanticError", "SchemaViolation", std::move(message));
}

}  // namespace

void GraphWriter::add_to_pattern(Element created, const std::vector<std::string>& labels) {
  pattern_.rows.push_back(created);
  for (const std::string& label : labels) pattern_.hash += base::xxh3_128(label).low;
  const Draft& draft = graph_.changes().draft_of(created);
  for (const Element end : {draft.source, draft.target}) {
    if (end == kNoElement || std::ranges::count(pattern_.rows, end) > 0) continue;
    pattern_.is_private = pattern_.is_private || graph_.changes().is_new(end);
    if (!pattern_.is_private)
      pattern_.hash += base::xxh3_128(graph_.id(end).text(), table_position(end)).high;
  }
}

void GraphWriter::add_to_pattern(std::string_view property, const Datum& value) {
  pattern_.hash += base::xxh3_128(property, datum::hash_of(value)).low;
}

void GraphWriter::end_pattern() {
  if (!pattern_.is_private) patterns_.push_back(pattern_.hash);
  pattern_.rows.clear();
  pattern_.hash = 0;
  pattern_.is_private = false;
}

void GraphWriter::derive_ids(const IdBasis& basis) {
  graph_.changes().derived_ids = std::make_shared<DerivedIds>(
      graph_, basis, [this](Element edge, Draft& draft) { return update_id(edge, draft); });
}

Result<Draft*> GraphWriter::change(Element element) {
  Changes& changes = graph_.changes();
  if (element != last_.element) {
    const std::size_t count = changes.size();
    last_ = {element, &changes.draft_of(element), &changes.tables[table_position(element)]};
    if (changes.size() > count) BRAID_TRY(memory_.grow(kDraftBytes));
  }
  std::vector<std::uint32_t>& log = last_.table->log;
  if (log.size() == log.capacity()) BRAID_TRY(memory_.grow(log.size() * sizeof(log[0])));
  log.push_back(last_.draft->number);
  ++changes.version;
  last_.draft->span = span_;
  BRAID_TRY(graph_.context().budget.step(16));
  return last_.draft;
}

Result<const std::vector<std::string>*> GraphWriter::intern_labels(
    std::vector<std::string> sorted) {
  const auto [at, is_first] = graph_.changes().label_sets.insert(std::move(sorted));
  if (is_first) BRAID_TRY(memory_.grow(kAssignmentBytes + 2 * at->size() * sizeof(std::string)));
  return &*at;
}

Result<Element> GraphWriter::create(const NewRows& kind) {
  BRAID_ASSIGN(const Element element, kind.table->allocate());
  BRAID_ASSIGN(Draft* const draft, change(element));
  draft->is_new = true;
  draft->id = next_id_.to_string();
  for (auto byte = next_id_.bytes.rbegin(); byte != next_id_.bytes.rend(); ++byte) {
    if (++*byte != 0) break;
  }
  draft->labels = kind.stored_labels;
  last_.table->created.push_back(element);
  ++(kind.table->edge_type() == nullptr ? counts_.nodes_created : counts_.edges_created);
  counts_.labels_added += kind.distinct_labels;
  for (const schema::Property& property : kind.table->type().properties) {
    if (property.default_value.is_null()) continue;
    PropertyName name{property.name};
    BRAID_TRY(write_property(element, name, {}));
  }
  return element;
}

Result<Element> GraphWriter::create_node(NewRows& kind) {
  if (kind.table != nullptr) return create(kind);
  const schema::Schema& schema = graph_.schema();
  const auto misfit = [&](const schema::NodeType& candidate) {
    const auto lacks = [&](const std::string& label) {
      return !algebra::has_label(candidate, label);
    };
    return std::ranges::any_of(kind.labels, lacks) ? SIZE_MAX : candidate.interfaces.size();
  };
  const schema::NodeType* type = schema.is_schemaless() ? &schema.node_types().front() : nullptr;
  for (const std::string& label : kind.labels) {
    const schema::NodeType* const named =
        schema.is_schemaless() ? nullptr : schema.node_type(label);
    // A label can name both a node type and an interface of another.
    if (type == nullptr || (named != nullptr && misfit(*named) < misfit(*type))) type = named;
  }
  if (type == nullptr) return schema_fault("a new node needs its node type as a label");
  kind.table = &graph_.table(type->id);
  kind.distinct_labels = 1;
  if (type->is_schemaless || kind.labels.size() > 1) {
    const std::set<std::string> distinct(kind.labels.begin(), kind.labels.end());
    kind.distinct_labels = distinct.size();
    if (type->is_schemaless) {
      BRAID_ASSIGN(kind.stored_labels, intern_labels({distinct.begin(), distinct.end()}));
    }
  }
  BRAID_ASSIGN(const Element node, create(kind));
  // This checks that the other labels are interfaces of the type.
  if (kind.labels.size() > 1) BRAID_TRY(set_labels(node, kind.labels, true));
  return node;
}

Result<Element> GraphWriter::create_edge(NewRows& kind, Element source, Element target,
                                         bool is_undirected) {
  BRAID_TRY(graph_.check_exists(source));
  BRAID_TRY(graph_.check_exists(target));
  const schema::Schema& schema = graph_.schema();
  const std::string& type = kind.labels.front();
  const auto fits = [&](const schema::EdgeType* table) {
    return table->from == table_position(source) && table->to == table_position(target);
  };
  if (kind.table == nullptr && schema.is_schemaless()) {
    kind.table = &graph_.table(schema.edge_types().front().id);
    BRAID_ASSIGN(kind.stored_labels, intern_labels({type}));
  } else if (kind.table == nullptr || !fits(kind.table->edge_type())) {
    kind.table = nullptr;
    for (const schema::EdgeType* table : algebra::edge_tables(schema, type)) {
      if (fits(table)) kind.table = &graph_.table(table->id);
    }
  }
  if (kind.table == nullptr && is_undirected) return create_edge(kind, target, source);
  if (kind.table == nullptr) {
    return schema_fault(
        fmt::format("the schema has no edge {}: {} -> {}; check the direction and the labels", type,
                    graph_.table_of(source).type().name, graph_.table_of(target).type().name));
  }
  BRAID_ASSIGN(const Element edge, create(kind));
  last_.draft->source = source;
  last_.draft->target = target;
  if (kind.table->type().is_keyed()) BRAID_TRY(update_id(edge, *last_.draft));
  return edge;
}

Status GraphWriter::inherit_id(Element edge, Element replaced) {
  if (table_position(edge) != table_position(replaced)) return Unit{};
  const Datum id = graph_.id(replaced);
  BRAID_ASSIGN(Draft* const earlier, change(replaced));
  BRAID_ASSIGN(Draft* const draft, change(edge));
  draft->is_moved = !earlier->is_new || earlier->is_moved;
  if (graph_.table_of(edge).type().is_keyed()) return Unit{};
  draft->id = id.text();
  draft->has_given_id = true;
  earlier->heir = draft;
  return Unit{};
}

Status GraphWriter::update_id(Element element, Draft& draft) {
  const schema::RecordType& type = graph_.table_of(element).type();
  if (!type.is_keyed())
    return draft.source == kNoElement ? take_planned_id(element, draft) : Unit{};
  table::RowImage& row = key_;  // only the members of the key are read
  if (draft.source != kNoElement) {
    // DerivedIds calls this again for an edge of the open pattern.
    const auto id_of = [this](Element node) {
      const Changes& changes = graph_.changes();
      const Draft* const made = changes.derived_ids ? changes.find(node) : nullptr;
      return made != nullptr && changes.derived_ids->is_open(*made) ? Datum::view(made->id)
                                                                    : graph_.id(node);
    };
    // Reading an id may settle a pattern, which uses `key_` too.
    const Datum source = id_of(draft.source);
    const Datum target = id_of(draft.target);
    row.src = source.text();
    row.dst = target.text();
  }
  row.values.resize(type.properties.size());
  for (const schema::Member& member : type.key) {
    if (member.kind != schema::Member::Kind::property) continue;
    const auto at = draft.assigned.find(type.properties[member.property].name);
    if (at == draft.assigned.end() || at->second.is_null()) return Unit{};
    BRAID_ASSIGN(row.values[member.property], to_stored(at->second, type, at->first));
  }
  BRAID_ASSIGN(auto id, table::key_id(type, row));
  draft.id.swap(*id);  // frees the provisional id
  return Unit{};
}

Status GraphWriter::take_planned_id(Element node, Draft& draft) {
  const schema::RecordType& type = graph_.table_of(node).type();
  const schema::NodeKind* kind = graph_.schema().bindings().find(type.name);
  if (type.is_schemaless) kind = nullptr;
  for (std::size_t i = 0; type.is_schemaless && kind == nullptr && i < draft.labels->size(); ++i)
    kind = graph_.schema().bindings().find((*draft.labels)[i]);
  if (kind == nullptr || kind->key.empty()) return Unit{};
  // If the key may repeat, only MERGE says that two branches mean the same node.
  if (!kind->is_unique && draft.pattern == 0) return Unit{};
  std::vector<std::string> members;
  for (const std::string& name : kind->key) {
    const auto at = draft.assigned.find(name);
    if (at == draft.assigned.end()) return Unit{};
    BRAID_ASSIGN(const Value value, type.is_schemaless ? graph_.to_value(at->second)
                                                       : to_stored(at->second, type, name));
    members.push_back(table::key_text_of(&value));
  }
  const std::string key = table::joined_key(members);
  if (key.empty() || key.size() > table::kRowIdBytesMax / 2) return Unit{};
  const table::Image& image = graph_.context().source.image;
  if (draft.has_planned_id) planned_ids_.erase({table_position(node), draft.id});
  const auto is_used = [&](const std::string& id) -> Result<bool> {
    if (planned_ids_.contains({table_position(node), id})) return true;
    BRAID_ASSIGN(const auto stored, image.whole().find(type.id, id));
    return stored.has_value();
  };
  const bool has_branches = graph_.changes().derived_ids != nullptr;
  BRAID_ASSIGN(draft.id, table::id_for_key(*kind, key, has_branches, is_used));
  draft.has_given_id = draft.has_planned_id = true;
  planned_ids_.emplace(table_position(node), draft.id);
  return memory_.grow(2 * draft.id.size());
}

Result<Datum> GraphWriter::stored_form(Element element, std::string_view name, const Datum& value) {
  const schema::RecordType& type = graph_.table_of(element).type();
  if (type.is_schemaless) return value;
  if (value.is_null()) {
    const schema::Property* const declared = type.property(name);
    if (declared == nullptr) return value;
    return datum::from_value(declared->default_value, graph_.context().f32_as);
  }
  BRAID_ASSIGN(const Value stored, to_stored(value, type, name));
  return datum::from_value(stored, graph_.context().f32_as);
}

void GraphWriter::resolve(PropertyName& name, const schema::RecordType& type) {
  name = {name.text, &type};
  if (type.is_schemaless) {
    auto& names = graph_.changes().names;
    const auto known = names.find(name.text);
    name.text = known == names.end() ? *names.emplace(name.text).first : *known;
  } else if (const auto position = type.property_index(name.text)) {
    const schema::Property& declared = type.properties[*position];
    name = {declared.name, &type, &declared, type.is_key_member(*position)};
  }
  if (!type.is_keyed()) name.is_key = graph_.schema().bindings().has_property(name.text);
}

bool GraphWriter::has_property(Element element, std::string_view name) {
  const schema::RecordType& type = graph_.table_of(element).type();
  if (!type.is_schemaless && type.property(name) == nullptr) return false;
  // A value that is too large to read can still be removed.
  const Result<Datum> value = graph_.property(element, name);
  return !value || !value->is_null();
}

Status GraphWriter::set_property(Element element, PropertyName& name, Datum value) {
  if (!value.is_null() || has_property(element, name.text)) ++counts_.properties_set;
  return write_property(element, name, std::move(value));
}

bool GraphWriter::is_alias(Element node, std::string_view name, const Datum& value) const {
  const auto found = aliases_.find({node, std::string(name)});
  return found != aliases_.end() && std::ranges::any_of(found->second, [&](const Datum& each) {
           return datum::compare(datum::Comparison::equal, each, value).value_or(false);
         });
}

Status GraphWriter::add_alias(Element node, const std::string& name, const Datum& value) {
  if (is_alias(node, name, value)) return Unit{};
  aliases_[{node, name}].push_back(value);
  return memory_.grow(kAssignmentBytes + value.total_bytes());
}

Status GraphWriter::write_property(Element element, PropertyName& name, Datum value) {
  if (element != last_.element || last_.draft->is_deleted) BRAID_TRY(graph_.check_exists(element));
  if (!aliases_.empty() && is_alias(element, name.text, value)) return Unit{};
  const schema::RecordType& type = graph_.table_of(element).type();
  if (name.type != &type) resolve(name, type);
  if (type.is_schemaless) {
    BRAID_TRY(check_schemaless_value(value, name.text));
  } else if (name.declared == nullptr && value.is_null()) {
    return Unit{};
  } else if (name.declared == nullptr || !is_stored_as_is(value, name.declared->type)) {
    BRAID_ASSIGN(value, stored_form(element, name.text, value));
  }
  BRAID_ASSIGN(Draft* const draft, change(element));
  const std::size_t count = draft->assigned.size();
  const auto at = draft->assigned.try_emplace(draft->assigned.end(), name.text);
  const bool is_first = draft->assigned.size() > count;
  const std::uint64_t growth =
      value.total_bytes() - std::min(value.total_bytes(), at->second.total_bytes());
  BRAID_TRY(memory_.grow(2 * growth + (is_first ? kAssignmentBytes : 0)));
  at->second = std::move(value);
  return draft->is_new && name.is_key ? update_id(element, *draft) : Unit{};
}

Status GraphWriter::set_labels(Element node, const std::vector<std::string>& labels,
                               bool are_present) {
  BRAID_TRY(graph_.check_exists(node));
  BRAID_TRY(graph_.context().budget.step(16));
  BRAID_ASSIGN(const auto before, graph_.labels(node));
  std::set<std::string> after(before.begin(), before.end());
  for (const std::string& label : labels) {
    const bool is_changed = are_present ? after.insert(label).second : after.erase(label) > 0;
    if (is_changed) ++(are_present ? counts_.labels_added : counts_.labels_removed);
    if (!is_changed || graph_.schema().is_schemaless()) continue;
    return schema_fault(fmt::format(
        "a {} cannot {} the label {}: in a typed graph, labels are the node's type and interfaces",
        before.front(), are_present ? "have" : "lose", label));
  }
  if (after.size() == before.size()) return Unit{};
  BRAID_ASSIGN(Draft* const draft, change(node));
  if (!draft->is_new) last_.table->has_relabelled = true;
  BRAID_ASSIGN(draft->labels, intern_labels({after.begin(), after.end()}));
  return draft->is_new && are_present && !draft->has_planned_id ? take_planned_id(node, *draft)
                                                                : Unit{};
}

Result<std::span<const Hop>> GraphWriter::edges_of(Element node) {
  if (!all_edges_) {
    std::vector<TableId> tables;
    for (const schema::EdgeType& type : graph_.schema().edge_types()) tables.push_back(type.id);
    all_edges_.emplace(graph_, tables, algebra::Direction::both, std::span<const std::string>());
  }
  hops_.clear();
  BRAID_TRY(all_edges_->append(node, kNoElement, hops_));
  return std::span<const Hop>(hops_);
}

Status GraphWriter::remove(Element element, bool detach) {
  BRAID_ASSIGN(Draft* const draft, change(element));
  const bool was_deleted = std::exchange(draft->is_deleted, true);
  if (!draft->is_new) last_.table->has_deleted = true;
  const bool is_edge = graph_.table_of(element).edge_type() != nullptr;
  if (!was_deleted) ++(is_edge ? counts_.edges_deleted : counts_.nodes_deleted);
  if (is_edge) return Unit{};
  if (!detach) {
    if (!was_deleted) undetached_.push_back(element);
    return Unit{};
  }
  if (std::exchange(draft->is_detached, true)) return Unit{};
  BRAID_ASSIGN(const auto hops, edges_of(element));
  for (const Hop& hop : hops) BRAID_TRY(remove(hop.edge, false));
  return Unit{};
}

Status GraphWriter::remove_absorbed(Element element, Element survivor) {
  graph_.changes().absorptions.emplace_back(survivor, element);
  return remove(element, /*detach=*/false);
}

Status GraphWriter::check_deleted_nodes() {
  for (const Element node : undetached_) {
    BRAID_ASSIGN(const auto hops, edges_of(node));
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
