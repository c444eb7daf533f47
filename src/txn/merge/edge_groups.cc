// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/edge_groups.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace braid::merge {
namespace {

using SlotPair = std::pair<std::size_t, std::size_t>;

void join_groups(std::vector<TypeSlot>& slots, std::size_t first, std::size_t second) {
  if (first == second) return;
  for (TypeSlot& slot : slots) {
    if (slot.group == std::max(first, second)) slot.group = std::min(first, second);
  }
}

/// The pairs of node types that a declared pair stands for.
std::vector<SlotPair> expand_pair(const std::vector<TypeSlot>& slots, const DeclaredPair& declared,
                                  std::optional<Side> side) {
  const auto matches = [&](const DeclaredEnd& end, std::size_t slot) {
    const std::optional<TypeDefinition>& node = definition_of(slots[slot], side);
    if (!node) return false;
    return end.interface.empty() ? end.node == slot
                                 : std::ranges::count(node->interfaces, end.interface) > 0;
  };
  std::vector<SlotPair> pairs;
  for (std::size_t from = 0; from < slots.size(); ++from) {
    if (!matches(declared.first, from)) continue;
    for (std::size_t to = 0; to < slots.size(); ++to) {
      if (matches(declared.second, to)) pairs.emplace_back(from, to);
    }
  }
  return pairs;
}

/// A bit for each side that has the table.
unsigned sides_with(const TypeSlot& slot) {
  unsigned bits = 0;
  for (const Side side : {kBase, kOurs, kTheirs}) bits |= slot.types[side] ? 1U << side : 0U;
  return bits;
}

/// `table` with the definitions of `model`. On each side, the tables of an edge type have the same
/// properties in the same order, so the model's property indexes apply.
TypeSlot modelled_on(TypeSlot model, const TypeSlot& table, SlotPair endpoints) {
  for (std::size_t i = 0; i < model.rivals.size(); ++i) {
    const schema::TypeRef own = i < table.rivals.size() ? table.rivals[i].type : schema::TypeRef();
    const schema::TypeRef of_model = std::exchange(model.rivals[i].type, own);
    if (own && of_model && own->name == of_model->name) continue;
    for (PropertySlot& property : model.properties) property.rivals[i] = {};
  }
  model.types = table.types;
  model.merged->endpoints = endpoints;
  for (const Side side : {kBase, kOurs, kTheirs}) {
    if (table.sides[side]) {
      model.sides[side]->endpoints = table.sides[side]->endpoints;
      continue;
    }
    model.sides[side].reset();
    for (PropertySlot& property : model.properties) {
      property.index[side].reset();
      property.sides[side].reset();
    }
  }
  return model;
}

bool can_follow(const TypeSlot& table, const TypeSlot& model) {
  return sides_with(table) != sides_with(model) &&
         std::ranges::all_of(Sides<Side>{kBase, kOurs, kTheirs}, [&](Side side) {
           return !table.types[side] ||
                  (model.types[side] && model.types[side]->name == table.types[side]->name);
         });
}

void complete_group(std::vector<TypeSlot>& slots, const std::vector<std::size_t>& members) {
  const TypeSlot model =
      slots[std::ranges::max(members, {}, [&](std::size_t i) { return sides_with(slots[i]); })];
  std::set<SlotPair> present;
  for (const std::size_t i : members) {
    const SlotPair endpoints = slots[i].merged->endpoints;
    present.insert(endpoints);
    if (can_follow(slots[i], model)) slots[i] = modelled_on(model, slots[i], endpoints);
  }
  for (const DeclaredPair& declared : model.merged->interface_pairs) {
    for (const SlotPair& endpoints : expand_pair(slots, declared, std::nullopt)) {
      if (present.size() > schema::kEdgePairsMax) return;  // the merged schema is rejected
      if (present.insert(endpoints).second) slots.push_back(modelled_on(model, {}, endpoints));
    }
  }
}

}  // namespace

std::vector<DeclaredPair> declared_interface_pairs(const schema::Schema& schema,
                                                   const schema::EdgeType& edge,
                                                   const std::vector<std::size_t>& type_slots) {
  const auto end_of = [&](const schema::Name& name) -> DeclaredEnd {
    const schema::NodeType* const node = schema.node_type(name.text);
    if (node == nullptr) return {name.text};
    return {"", type_slots[node->position]};
  };
  std::vector<DeclaredPair> pairs;
  if (schema.is_schemaless()) return pairs;
  const auto& declaration =
      std::get<schema::EdgeDeclaration>(schema.document().declarations[edge.declaration]);
  for (const schema::Endpoints& written : declaration.endpoints) {
    DeclaredPair pair(end_of(written.from), end_of(written.to));
    if (!pair.first.interface.empty() || !pair.second.interface.empty())
      pairs.push_back(std::move(pair));
  }
  return pairs;
}

void group_edge_tables(std::vector<TypeSlot>& slots, const Sides<const schema::Schema*>& schemas,
                       const Sides<std::vector<std::size_t>>& type_slots) {
  for (std::size_t i = 0; i < slots.size(); ++i) slots[i].group = i;
  for (const Side side : {kBase, kOurs, kTheirs}) {
    const schema::Schema& schema = *schemas[side];
    const auto slot_of = [&](std::size_t edge) -> TypeSlot& {
      return slots[type_slots[side][schema.node_types().size() + edge]];
    };
    std::vector<DeclaredPair> declared;
    for (std::size_t i = 0; i < schema.edge_types().size(); ++i) {
      const schema::EdgeType& edge = schema.edge_types()[i];
      if (i == edge.first_table)
        declared = declared_interface_pairs(schema, edge, type_slots[side]);
      slot_of(i).sides[side]->interface_pairs = declared;
      join_groups(slots, slot_of(edge.first_table).group, slot_of(i).group);
    }
  }
}

std::vector<std::size_t> slots_in_group(const std::vector<TypeSlot>& slots, std::size_t group) {
  std::vector<std::size_t> members;
  for (std::size_t i = group; i < slots.size(); ++i) {
    if (slots[i].group == group) members.push_back(i);
  }
  return members;
}

void complete_edge_groups(std::vector<TypeSlot>& slots) {
  std::map<std::size_t, std::vector<std::size_t>> groups;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (slots[i].is_edge && slots[i].merged) groups[slots[i].group].push_back(i);
  }
  for (const auto& [group, members] : groups) complete_group(slots, members);
}

std::string pairs_text(const std::vector<TypeSlot>& slots, std::size_t group,
                       std::optional<Side> side) {
  const auto end_text = [&](const DeclaredEnd& end) {
    return end.interface.empty() ? definition_of(slots[end.node], side)->name : end.interface;
  };
  std::vector<std::string> texts;
  std::set<SlotPair> covered;
  for (const std::size_t i : slots_in_group(slots, group)) {
    const std::optional<TypeDefinition>& edge = definition_of(slots[i], side);
    if (!edge) continue;
    if (covered.empty()) {
      for (const DeclaredPair& declared : edge->interface_pairs) {
        const std::vector<SlotPair> pairs = expand_pair(slots, declared, side);
        covered.insert(pairs.begin(), pairs.end());
        if (!pairs.empty())
          texts.push_back(end_text(declared.first) + " -> " + end_text(declared.second));
      }
    }
    if (covered.insert(edge->endpoints).second) {
      texts.push_back(end_text({"", edge->endpoints.first}) + " -> " +
                      end_text({"", edge->endpoints.second}));
    }
  }
  return fmt::format("{}", fmt::join(texts, ", "));
}

}  // namespace braid::merge
