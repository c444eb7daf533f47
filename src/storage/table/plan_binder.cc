// SPDX-License-Identifier: Apache-2.0
#include "storage/table/plan_binder.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "storage/schema/schemaless.h"
#include "storage/table/change_builder.h"
#include "storage/table/endpoint_ids.h"

namespace braid::table {
namespace {

std::string shown_key(std::string_view key) {
  constexpr std::size_t kBytesMax = 80;
  key = key.substr(0, kBytesMax);
  return std::string(key.substr(0, base::utf8_end(key)));
}

std::string names_of_key(const schema::KeyColumns& columns) {
  return fmt::to_string(fmt::join(columns.key, ", "));
}

/// The text by which the foreign key names a node. It is empty if the node lacks the label.
std::string referred_key(const schema::Reference& reference, const RowImage* row) {
  if (row == nullptr) return {};
  const schema::NodeKind& kind = *reference.target;
  const RowFields node(*kind.type, *row);
  if (!node.has_label(kind.label)) return {};
  if (!reference.referred.key.empty()) return node.key(reference.referred);
  if (!kind.type->is_keyed())
    return row->id.substr(row->id.starts_with(kind.prefix) ? kind.prefix.size() : 0);
  std::vector<std::string> members;
  members.reserve(kind.type->key.size());
  for (const schema::Member& member : kind.type->key)
    members.push_back(key_text_of(&row->values[member.property]));
  return joined_key(members);
}

/// Whether a column with this word in the plan would hold the value's text in another type.
bool has_other_type(const std::string& planned, const Value& value) {
  const bool is_text = value.is<std::string>() && value.tag() == Value::Tag::kNone;
  if (planned == "string") return value.is<std::int64_t>() || value.is<double>();
  if (!is_text || (planned != "long" && planned != "date")) return false;
  using enum columnar::ScalarKind;
  const std::string& text = *value.as<std::string>();
  const Value read = parse_key_member(planned == "long" ? i64 : date, text);
  return key_text_of(&read) == text && !text.empty();
}

}  // namespace

void PlanBinder::add_node(const schema::RecordType& type, const RowImage* before,
                          const RowImage& after) {
  const RowFields node(type, after);
  const RowFields earlier(type, before != nullptr ? *before : after);
  std::vector<const schema::NodeKind*> kinds = node.kinds(plan_);
  for (const schema::NodeKind* const kind : earlier.kinds(plan_)) {
    if (std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
  }
  for (const schema::NodeKind* const kind : kinds) {
    for (const schema::Reference* const each : kind->referrers) {
      const std::string was = referred_key(*each, before);
      const std::string is = referred_key(*each, &after);
      if (was != is && !was.empty()) changes_[each].lost.insert(after.id);
      if (was != is && !is.empty()) changes_[each].gained[is].insert(after.id);
    }
    if (!node.has_label(kind->label)) continue;
    const bool is_new = before == nullptr || !earlier.has_label(kind->label);
    const std::string key = node.key(*kind);
    if (!key.empty() && (is_new || key != earlier.key(*kind)))
      keys_[kind->label][key].insert(after.id);
    for (const schema::Reference* const each : kind->references) {
      std::vector<std::string> keys = node.keys(each->column);
      if (is_new || keys != earlier.keys(each->column))
        changes_[each].owners[after.id] = {
            std::move(keys), node.is_list(each->column) || earlier.is_list(each->column)};
    }
  }
}

Result<PlanBinder::Ids> PlanBinder::nodes_with(const schema::KeyColumns& columns,
                                               const std::string& key, Ids found) {
  for (NodeFinder* const finder : stored_) {
    BRAID_ASSIGN(const std::vector<std::string> ids, finder->find(columns, key));
    for (const std::string& id : ids) {
      if (found.contains(id)) continue;
      BRAID_ASSIGN(const auto row, rows_.row(columns.type->id, id));
      if (!row) continue;
      const RowFields node(*columns.type, *row);
      if (node.has_label(columns.label) && node.key(columns) == key) found.insert(id);
    }
  }
  return found;
}

Result<std::vector<PlanBinder::RepeatedKey>> PlanBinder::repeated_keys() {
  std::vector<RepeatedKey> repeated;
  for (const auto& [label, keys] : keys_) {
    const schema::NodeKind& kind = *plan_.find(label);
    for (NodeFinder* const finder : stored_) finder->expect(keys.size());
    for (const auto& [key, written] : keys) {
      BRAID_ASSIGN(const Ids ids, nodes_with(kind, key, written));
      if (ids.size() > 1) repeated.push_back({&kind, key, {ids.begin(), ids.end()}});
    }
  }
  return repeated;
}

Result<bool> PlanBinder::has_label(const schema::NodeKind& kind, const std::string& id) {
  BRAID_ASSIGN(const auto row, rows_.row(kind.type->id, id));
  return row && RowFields(*kind.type, *row).has_label(kind.label);
}

Result<std::string> PlanBinder::find_target(const schema::Reference& reference,
                                            const std::string& key) {
  Changes& changes = changes_[&reference];
  if (const auto known = changes.targets.find(key); known != changes.targets.end())
    return known->second;
  Ids ids;
  if (!reference.referred.key.empty()) {
    const auto gained = changes.gained.find(key);
    BRAID_ASSIGN(ids, nodes_with(reference.referred, key,
                                 gained == changes.gained.end() ? Ids() : gained->second));
  } else {
    for (const std::string& id : ids_of_key(reference, key)) {
      BRAID_ASSIGN(const bool exists, has_label(*reference.target, id));
      if (exists && ids.empty()) ids.insert(id);
    }
  }
  if (ids.size() > 1) return ambiguous_key(reference.referred, key);
  return changes.targets[key] = ids.empty() ? "" : *ids.begin();
}

Result<PlanBinder::Ids> PlanBinder::targets_of(const schema::Reference& reference,
                                               const ForeignKey& keys) {
  Ids targets;
  for (const std::string& key : keys.keys) {
    BRAID_ASSIGN(std::string id, find_target(reference, key));
    if (!id.empty()) targets.insert(std::move(id));
  }
  return targets;
}

Result<std::optional<PlanBinder::ForeignKey>> PlanBinder::foreign_key_of(
    const schema::Reference& reference, const std::string& owner) {
  BRAID_ASSIGN(const auto row, rows_.row(reference.owner->type->id, owner));
  std::optional<ForeignKey> found;
  if (!row) return found;
  const RowFields node(*reference.owner->type, *row);
  if (node.has_label(reference.owner->label))
    found = {node.keys(reference.column), node.is_list(reference.column)};
  return found;
}

Result<std::multimap<std::string, RowImage>> PlanBinder::edges_of(
    const schema::Reference& reference, const std::string& node, bool is_owner) {
  const bool leave = is_owner != reference.is_reversed;
  BRAID_ASSIGN(std::vector<RowImage> edges,
               rows_.edges(reference.table->id, node,
                           leave ? state::Direction::kOut : state::Direction::kIn));
  std::multimap<std::string, RowImage> found;
  for (RowImage& edge : edges) {
    std::string other = leave ? edge.dst : edge.src;
    if (RowFields(*reference.table, edge).has_label(reference.name))
      found.emplace(std::move(other), std::move(edge));
  }
  return found;
}

std::vector<PlanBinder::Link> PlanBinder::links_of(const schema::Bindings& plan,
                                                   const schema::RecordType& type,
                                                   const RowImage& edge) {
  std::vector<Link> links;
  for (const schema::Reference& each : plan.references()) {
    if (each.table->id != type.id || RowFields(type, edge).label() != each.name) continue;
    links.push_back(each.is_reversed ? Link{&each, edge.dst, edge.src}
                                     : Link{&each, edge.src, edge.dst});
  }
  return links;
}

Status PlanBinder::check_written(const Link& link, bool is_added) {
  const schema::Reference& reference = *link.reference;
  const Changes& changes = changes_[&reference];
  BRAID_ASSIGN(const bool is_target, has_label(*reference.target, link.target));
  // The edges of a row that has changed follow it anyway.
  if (!is_target || (!is_added && changes.owners.contains(link.owner))) return Unit{};
  BRAID_ASSIGN(const auto keys, foreign_key_of(reference, link.owner));
  if (!keys) return Unit{};
  BRAID_ASSIGN(const Ids wanted, targets_of(reference, *keys));
  BRAID_ASSIGN(const auto edges, edges_of(reference, link.owner, true));
  const std::size_t count = edges.count(link.target);
  const std::size_t allowed = wanted.count(link.target);
  const auto has_new_key = [&](const std::string& key) { return changes.gained.contains(key); };
  const bool is_wrong =
      is_added ? count > allowed : count < allowed && std::ranges::none_of(keys->keys, has_new_key);
  return is_wrong ? Status(edge_of_foreign_key(reference)) : Unit{};
}

Status PlanBinder::add_concerned_owners(const schema::Reference& reference, Changes& changes) {
  Ids owners;
  Ids keys;
  for (const auto& entry : changes.gained) keys.insert(keys.end(), entry.first);
  for (std::size_t i = 0; i < stored_.size() && !keys.empty(); ++i) {
    BRAID_ASSIGN(Ids waiting, stored_[i]->find_referring(reference.column, keys));
    owners.merge(waiting);
  }
  for (const std::string& target : changes.lost) {
    BRAID_ASSIGN(const auto edges, edges_of(reference, target, false));
    for (const auto& entry : edges) owners.insert(entry.first);
  }
  for (const std::string& owner : owners) {
    if (changes.owners.contains(owner)) continue;
    BRAID_ASSIGN(auto own, foreign_key_of(reference, owner));
    if (own) changes.owners.emplace(owner, *std::move(own));
  }
  return Unit{};
}

// The only edge of a foreign key moves, and so keeps its id and its properties.
Result<RowImage> PlanBinder::make_edge(const Link& link, bool is_list,
                                       std::vector<RowImage>& outdated) {
  const schema::Reference& reference = *link.reference;
  const schema::EdgeType& type = *reference.table;
  RowWrite write;
  write.type = &type;
  write.is_edge = true;
  write.src = link.owner;
  write.dst = link.target;
  if (reference.is_reversed) std::swap(write.src, write.dst);
  if (!is_list && !outdated.empty()) {
    for (const Value& value : outdated.back().values)
      write.assigned.emplace_back(write.assigned.size(), value);
    if (!type.is_keyed()) write.id = outdated.back().id;
    if (write.id) outdated.pop_back();
  } else if (type.is_schemaless) {
    write.assigned.emplace_back(schema::kTypeProperty, reference.name);
    write.assigned.emplace_back(schema::kPropertiesProperty, Value::Object());
  }
  if (!write.id && !type.is_keyed()) {
    const auto is_used = [&](const std::string& id) -> Result<bool> {
      BRAID_ASSIGN(const auto row, rows_.row(type.id, id));
      return row.has_value();
    };
    std::uint64_t number = 0;
    BRAID_ASSIGN(write.id, unused_id(edge_seed(reference, link.owner, is_list ? link.target : ""),
                                     number, is_used));
  }
  RowImage edge;
  BRAID_TRY(make_row(write, edge));
  return edge;
}

Status PlanBinder::settle(const schema::Reference& reference, const std::string& owner,
                          const ForeignKey& keys, std::vector<EdgeChange>& out) {
  BRAID_ASSIGN(Ids wanted, targets_of(reference, keys));
  BRAID_ASSIGN(auto edges, edges_of(reference, owner, true));
  std::vector<RowImage> outdated;
  for (auto& [other, edge] : edges) {
    if (wanted.erase(other) > 0) continue;
    BRAID_ASSIGN(const bool is_target, has_label(*reference.target, other));
    if (is_target || changes_[&reference].lost.contains(other)) outdated.push_back(std::move(edge));
  }
  for (const std::string& target : wanted) {
    BRAID_ASSIGN(RowImage edge, make_edge({&reference, owner, target}, keys.is_list, outdated));
    std::string id = edge.id;
    out.push_back({&reference, owner, std::move(id), std::move(edge)});
  }
  for (RowImage& edge : outdated) out.push_back({&reference, owner, std::move(edge.id), {}});
  return Unit{};
}

Result<std::vector<PlanBinder::EdgeChange>> PlanBinder::edge_changes() {
  std::vector<EdgeChange> all;
  for (const schema::Reference& reference : plan_.references()) {
    const auto found = changes_.find(&reference);
    if (found == changes_.end()) continue;
    BRAID_TRY(add_concerned_owners(reference, found->second));
    for (const auto& [owner, keys] : found->second.owners)
      BRAID_TRY(settle(reference, owner, keys, all));
  }
  return all;
}

bool changes_bound_values(const schema::Bindings& plan, const schema::RecordType& type,
                          const RowImage& before, const RowImage& after) {
  const RowFields earlier(type, before);
  const RowFields later(type, after);
  const std::vector<const schema::NodeKind*> kinds = later.kinds(plan);
  const auto changes_column = [&](const schema::Reference* each) {
    return earlier.keys(each->column) != later.keys(each->column);
  };
  const auto changes_referred = [&](const schema::Reference* each) {
    return referred_key(*each, &before) != referred_key(*each, &after);
  };
  return kinds != earlier.kinds(plan) || std::ranges::any_of(kinds, [&](const auto* kind) {
           return earlier.key(*kind) != later.key(*kind) ||
                  std::ranges::any_of(kind->references, changes_column) ||
                  std::ranges::any_of(kind->referrers, changes_referred);
         });
}

Status check_key_types(const schema::Bindings& plan, const schema::RecordType& type,
                       const RowImage* before, const RowImage& after) {
  const RowFields node(type, after);
  for (const schema::NodeKind* const kind : node.kinds(plan)) {
    for (std::size_t i = 0; i < kind->key.size(); ++i) {
      const std::string& name = kind->key[i];
      const Value* const value = node.find(name);
      if (value == nullptr || !has_other_type(kind->key_types[i], *value)) continue;
      const Value* const was = before == nullptr ? nullptr : RowFields(type, *before).find(name);
      if (was != nullptr && *was == *value) continue;
      const std::string& planned = kind->key_types[i];
      const bool is_text = planned == "string";
      return Error(ErrorCode::type_error,
                   fmt::format("the key {}.{} is {}, but the value {} is {}", kind->label, name,
                               is_text ? "text" : (planned == "date" ? "a date" : "an integer"),
                               shown_key(key_text_of(value)), is_text ? "a number" : "text"))
          .with("type", kind->label)
          .with("field", name)
          .with("remedy",
                fmt::format("convert it with {}()",
                            is_text ? "toString" : (planned == "date" ? "date" : "toInteger")));
    }
  }
  return Unit{};
}

Error repeated_key(const schema::NodeKind& kind, const std::string& key) {
  return Error(ErrorCode::key_conflict, fmt::format("another {} has the key {} = {}", kind.label,
                                                    names_of_key(kind), shown_key(key)))
      .with("type", kind.label)
      .with("field", names_of_key(kind))
      .with("value", shown_key(key));
}

Error ambiguous_key(const schema::KeyColumns& columns, const std::string& key) {
  return Error(ErrorCode::constraint_violation,
               fmt::format("several {} nodes have {} = {}, which should name one of them",
                           columns.label, names_of_key(columns), shown_key(key)))
      .with("constraint", "unique")
      .with("type", columns.label)
      .with("field", names_of_key(columns))
      .with("value", shown_key(key))
      .with("remedy", "correct one of those nodes, or let the plan refer to other columns");
}

Error edge_of_foreign_key(const schema::Reference& reference) {
  const schema::KeyColumns& column = reference.column;
  return Error(ErrorCode::constraint_violation,
               fmt::format("the {} edges follow from {}.{}, and this write disagrees with it",
                           reference.name, column.label, names_of_key(column)))
      .with("constraint", "foreign_key")
      .with("type", reference.name)
      .with("field", names_of_key(column))
      .with("remedy", fmt::format("change the property instead, as in SET n.{} = $key, and the "
                                  "edge follows; or remove the reference from the plan of {}",
                                  base::in_backticks(column.key.front()), column.label));
}

}  // namespace braid::table
