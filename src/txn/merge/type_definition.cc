// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/type_definition.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/convert.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"
#include "txn/merge/edge_groups.h"

namespace braid::merge {
namespace {

using Indexes = Sides<std::optional<std::size_t>>;

/// `pair(a, b)` pairs the items of side b with those of side a.
template <class Pair>
std::vector<Indexes> align(const Sides<std::size_t>& sizes, const Pair& pair) {
  const schema::Pairing ours = pair(kBase, kOurs);
  const schema::Pairing theirs = pair(kBase, kTheirs);
  const schema::Pairing added = pair(kOurs, kTheirs);
  std::vector<Indexes> slots;
  std::vector<std::optional<std::size_t>> slot_of_base(sizes[kBase]);
  for (std::size_t i = 0; i < sizes[kOurs]; ++i) {
    if (ours[i]) slot_of_base[*ours[i]] = i;
    slots.push_back({ours[i], i, std::nullopt});
  }
  for (std::size_t i = 0; i < sizes[kTheirs]; ++i) {
    std::optional<std::size_t> slot = theirs[i] ? slot_of_base[*theirs[i]] : added[i];
    if (!theirs[i] && slot && slots[*slot][kBase]) slot.reset();
    if (slot) {
      slots[*slot][kTheirs] = i;
    } else {
      slots.push_back({theirs[i], std::nullopt, i});
    }
    if (theirs[i] && !slot) slot_of_base[*theirs[i]] = slots.size() - 1;
  }
  for (std::size_t i = 0; i < sizes[kBase]; ++i) {
    if (!slot_of_base[i]) slots.push_back({i, std::nullopt, std::nullopt});
  }
  return slots;
}

struct AddedProperty {
  AddedProperty(const schema::Schema& schema, schema::TypeRef owner, std::size_t index)
      : type(&owner->properties[index].type),
        guess(
            schema::guess_of(schema::find_plan(schema.document().named, owner.is_edge, owner->name),
                             *owner.record, index)) {}

  /// Whether a load would revise its type for the values of the other.
  bool gives_way_to(const AddedProperty& other) const {
    if (other.guess == schema::Guess::kEmpty) return false;
    return guess == schema::Guess::kEmpty ||
           (guess == schema::Guess::kType && columnar::is_widening(*type, *other.type) &&
            !columnar::is_widening(*other.type, *type));
  }

  const columnar::PropertyType* type;
  schema::Guess guess;
};

// A key cannot lose a value. So types that both sides added with different kinds of keys stay two
// declarations, unless a guess gives way, and the resolution of their conflict keeps one.
schema::Pairing pair_added_types(const Sides<const schema::Schema*>& schemas,
                                 const std::vector<schema::TypeRef>& ours,
                                 const std::vector<schema::TypeRef>& theirs) {
  schema::Pairing pairing = schema::pair_types(ours, theirs);
  for (std::size_t i = 0; i < pairing.size(); ++i) {
    const std::optional<std::size_t> paired = pairing[i];
    if (!paired || ours[*paired]->id == theirs[i]->id) continue;
    const auto agree = [&](const schema::Member& a, const schema::Member& b) {
      if (a.is_endpoint()) return true;
      const AddedProperty own(*schemas[kOurs], ours[*paired], a.property);
      const AddedProperty other(*schemas[kTheirs], theirs[i], b.property);
      return own.type->kind == other.type->kind || own.gives_way_to(other) ||
             other.gives_way_to(own);
    };
    if (!std::ranges::equal(ours[*paired]->key, theirs[i]->key, agree)) pairing[i].reset();
  }
  return pairing;
}

void compare_added_properties(TypeSlot& slot, const Sides<const schema::Schema*>& schemas) {
  const auto has_it = [](const PropertySlot::Rival& rival) { return rival.index.has_value(); };
  for (PropertySlot& property : slot.properties) {
    const std::optional<std::size_t> ours = property.index[kOurs];
    const std::optional<std::size_t> theirs = property.index[kTheirs];
    if (!ours || !theirs || property.index[kBase] || std::ranges::any_of(property.rivals, has_it))
      continue;
    const AddedProperty own(*schemas[kOurs], slot.types[kOurs], *ours);
    const AddedProperty other(*schemas[kTheirs], slot.types[kTheirs], *theirs);
    if (own.type->kind == other.type->kind) continue;
    if (own.gives_way_to(other)) property.prevailing = kTheirs;
    if (other.gives_way_to(own)) property.prevailing = kOurs;
    const bool is_picked = !slot.types[kBase] && slot.types[kOurs]->id == slot.types[kTheirs]->id;
    property.is_disputed = !property.prevailing && !is_picked &&
                           !columnar::is_readable_as(*own.type, *other.type) &&
                           !columnar::is_readable_as(*other.type, *own.type);
  }
}

/// For each item of a side, its slot.
std::vector<std::size_t> slots_of(const std::vector<Indexes>& slots, Side side, std::size_t size) {
  std::vector<std::size_t> out(size);
  for (std::size_t slot = 0; slot < slots.size(); ++slot) {
    if (slots[slot][side]) out[*slots[slot][side]] = slot;
  }
  return out;
}

Tuple in_slots(Tuple tuple, const std::vector<std::size_t>& slots) {
  for (schema::Member& member : tuple) {
    if (member.kind == schema::Member::Kind::property) member.property = slots[member.property];
  }
  return tuple;
}

TypeDefinition define_type(schema::TypeRef type, const std::vector<std::size_t>& property_slots,
                           const std::vector<std::size_t>& type_slots) {
  TypeDefinition definition;
  definition.name = type->name;
  definition.annotations = schema::annotations_of(type->notes);
  definition.key = in_slots(type->key, property_slots);
  for (const Tuple& tuple : schema::own_uniques(*type.record))
    definition.uniques.push_back(in_slots(tuple, property_slots));
  for (const Tuple& tuple : schema::own_indexes(*type.record))
    definition.indexes.push_back(in_slots(tuple, property_slots));
  if (type.is_edge) {
    definition.endpoints = {type_slots[type.edge()->from], type_slots[type.edge()->to]};
    definition.cardinality = type.edge()->cardinality;
  } else {
    definition.interfaces = type.node()->interfaces;
  }
  return definition;
}

PropertyDefinition define_property(schema::TypeRef type, std::size_t index,
                                   const std::vector<std::size_t>& property_slots) {
  PropertyDefinition property;
  property.name = type->properties[index].name;
  property.type = type->properties[index].type;
  property.annotations = schema::annotations_of(*type.record, index);
  const schema::Embed* const embed = type.is_edge ? nullptr : type.node()->embed_of(index);
  if (embed != nullptr && embed->index == nullptr)
    property.embed = {property_slots[embed->source], embed->declared_model(), embed->is_given};
  return property;
}

void define_side(TypeSlot& slot, Side side, const std::vector<std::size_t>& property_slots,
                 const std::vector<std::size_t>& type_slots) {
  const schema::TypeRef type = slot.types[side];
  slot.sides[side] = define_type(type, property_slots, type_slots);
  for (std::size_t i = 0; i < type->properties.size(); ++i)
    slot.properties[property_slots[i]].sides[side] = define_property(type, i, property_slots);
}

/// The slot of each of the `size` items of a rival, or kNoSlot. `pair(side)` pairs the items of a
/// side with those of the rival.
template <class Pair>
std::vector<std::size_t> place_rival(const std::vector<Indexes>& slots, std::size_t size,
                                     const Pair& pair) {
  std::vector<std::size_t> placed(size, kNoSlot);
  std::vector<bool> is_taken(slots.size());
  for (const Side side : {kBase, kOurs, kTheirs}) {
    const schema::Pairing pairing = pair(side);
    for (std::size_t slot = 0; slot < slots.size(); ++slot) {
      if (is_taken[slot] || !slots[slot][side]) continue;
      const std::optional<std::size_t> item = pairing[*slots[slot][side]];
      if (!item || placed[*item] != kNoSlot) continue;
      placed[*item] = slot;
      is_taken[slot] = true;
    }
  }
  return placed;
}

/// Fills in the last rival of the slot.
void define_rival(TypeSlot& slot, schema::TypeRef type, const schema::Schema& schema,
                  const std::vector<std::size_t>& type_slots) {
  std::vector<Indexes> indexes;
  indexes.reserve(slot.properties.size());
  for (const PropertySlot& property : slot.properties) indexes.push_back(property.index);
  const std::vector<std::size_t> placed =
      place_rival(indexes, type->properties.size(), [&](Side side) {
        if (!slot.types[side]) return schema::Pairing();
        return schema::pair_properties(*type.record, *slot.types[side].record);
      });
  TypeDefinition definition = define_type(type, placed, type_slots);
  if (type.is_edge)
    definition.interface_pairs = declared_interface_pairs(schema, *type.edge(), type_slots);
  slot.rivals.back() = {type, std::move(definition)};
  for (std::size_t i = 0; i < placed.size(); ++i) {
    if (placed[i] != kNoSlot)
      slot.properties[placed[i]].rivals.back() = {i, define_property(type, i, placed)};
  }
}

void add_rival(std::vector<TypeSlot>& slots, const std::vector<Indexes>& aligned,
               const Sides<std::vector<schema::TypeRef>>& types, const schema::Schema& rival) {
  for (TypeSlot& slot : slots) {
    slot.rivals.emplace_back();
    for (PropertySlot& property : slot.properties) property.rivals.emplace_back();
  }
  const std::vector<schema::TypeRef> own = schema::types_of(rival);
  const std::vector<std::size_t> placed = place_rival(
      aligned, own.size(), [&](Side side) { return schema::pair_types(own, types[side]); });
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (placed[i] != kNoSlot) define_rival(slots[placed[i]], own[i], rival, placed);
  }
}

bool is_single(const Tuple& tuple) {
  return tuple.size() == 1 && tuple.front().kind == schema::Member::Kind::property;
}

/// Calls `visit(name, tuple)` for the key, each unique constraint and each index.
template <class Visit>
void visit_tuples(const TypeDefinition& definition, const Visit& visit) {
  if (!definition.key.empty()) visit("key", definition.key);
  for (const Tuple& tuple : definition.uniques) visit("unique", tuple);
  for (const Tuple& tuple : definition.indexes) visit("index", tuple);
}

}  // namespace

std::vector<TypeSlot> align_schemas(const Sides<const schema::Schema*>& schemas,
                                    std::span<const schema::Schema* const> rivals) {
  Sides<std::vector<schema::TypeRef>> types;
  for (const Side side : {kBase, kOurs, kTheirs}) types[side] = schema::types_of(*schemas[side]);
  const std::vector<Indexes> aligned =
      align({types[kBase].size(), types[kOurs].size(), types[kTheirs].size()}, [&](Side a, Side b) {
        return a == kOurs ? pair_added_types(schemas, types[a], types[b])
                          : schema::pair_types(types[a], types[b]);
      });
  Sides<std::vector<std::size_t>> type_slots;
  for (const Side side : {kBase, kOurs, kTheirs})
    type_slots[side] = slots_of(aligned, side, types[side].size());
  std::vector<TypeSlot> slots;
  for (const Indexes& indexes : aligned) {
    TypeSlot& slot = slots.emplace_back();
    Sides<std::size_t> sizes{};
    for (const Side side : {kBase, kOurs, kTheirs}) {
      if (!indexes[side]) continue;
      slot.types[side] = types[side][*indexes[side]];
      slot.is_edge = slot.types[side].is_edge;
      sizes[side] = slot.types[side]->properties.size();
    }
    const std::vector<Indexes> properties = align(sizes, [&](Side a, Side b) {
      if (!slot.types[a] || !slot.types[b]) return schema::Pairing(sizes[b]);
      return schema::pair_properties(*slot.types[a].record, *slot.types[b].record);
    });
    for (const Indexes& property : properties) slot.properties.push_back({property, {}, {}});
    for (const Side side : {kBase, kOurs, kTheirs}) {
      if (slot.types[side])
        define_side(slot, side, slots_of(properties, side, sizes[side]), type_slots[side]);
    }
  }
  group_edge_tables(slots, schemas, type_slots);
  for (const schema::Schema* const rival : rivals) add_rival(slots, aligned, types, *rival);
  for (TypeSlot& slot : slots) compare_added_properties(slot, schemas);
  return slots;
}

std::string property_text(const TypeSlot& type, std::size_t slot, std::optional<Side> side) {
  const std::optional<PropertyDefinition>& property = definition_of(type.properties[slot], side);
  if (!property) return {};
  std::string text = property->name + ": " + to_string(property->type);
  visit_tuples(*definition_of(type, side), [&](std::string_view name, const Tuple& tuple) {
    if (is_single(tuple) && tuple.front().property == slot) text += fmt::format(" @{}", name);
  });
  for (const auto& [key, annotation] : property->annotations) text += " " + annotation;
  if (property->embed) {
    const auto& source = definition_of(type.properties[property->embed->source], side);
    if (source)
      text +=
          " " + schema::embed_text(source->name, property->embed->model, property->embed->is_given);
  }
  return text;
}

std::string type_text(const std::vector<TypeSlot>& types, std::size_t slot,
                      std::optional<Side> side) {
  const TypeSlot& type = types[slot];
  const std::optional<TypeDefinition>& definition = definition_of(type, side);
  if (!definition) return {};
  std::string text = (type.is_edge ? "edge " : "node ") + definition->name;
  if (type.is_edge) {
    text += ": " + pairs_text(types, type.group, side);
    if (definition->cardinality.limits())
      text += " " + schema::cardinality_text(definition->cardinality);
  }
  for (const auto& [key, annotation] : definition->annotations) text += " " + annotation;
  if (!definition->interfaces.empty())
    text += fmt::format(" implements {}", fmt::join(definition->interfaces, ", "));
  text += " {\n";
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const std::string line = property_text(type, i, side);
    if (!line.empty()) text += "  " + line + "\n";
  }
  visit_tuples(*definition, [&](std::string_view name, const Tuple& tuple) {
    if (is_single(tuple)) return;
    std::vector<std::string> members;
    for (const schema::Member& member : tuple) {
      if (member.kind == schema::Member::Kind::property) {
        members.push_back(definition_of(type.properties[member.property], side)->name);
      } else {
        members.emplace_back(member.kind == schema::Member::Kind::source ? "@src" : "@dst");
      }
    }
    text += fmt::format("  @{}({})\n", name, fmt::join(members, ", "));
  });
  return text + "}";
}

}  // namespace braid::merge
