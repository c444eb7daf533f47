// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/schema_merge.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/convert.h"
#include "txn/merge/attribute_merge.h"
#include "txn/merge/edge_groups.h"

namespace braid::merge {
namespace {

template <class T>
bool contains(const std::vector<T>& list, const T& item) {
  return std::ranges::find(list, item) != list.end();
}

/// Whether the predicate holds for the optional definition in some version of the base.
template <class Slot, class Predicate>
bool in_any_base(const Slot& slot, const Predicate& holds) {
  return holds(slot.sides[kBase]) || std::ranges::any_of(slot.rivals, [&](const auto& rival) {
           return holds(rival.definition);
         });
}

/// Whether a side has changed a definition by more than its @rename_from.
template <class Slot>
bool has_changed(const Slot& slot, Side side) {
  const auto plain = [](auto definition) {
    if (definition) definition->annotations.erase("rename_from");
    // Other pairs of an edge type are other tables.
    if constexpr (std::is_same_v<Slot, TypeSlot>) {
      if (definition) {
        definition->interface_pairs.clear();
        // A merge may order them differently on each branch.
        std::ranges::sort(definition->uniques);
        std::ranges::sort(definition->indexes);
        std::ranges::sort(definition->interfaces);
      }
    }
    return definition;
  };
  return in_any_base(slot,
                     [&](const auto& base) { return plain(slot.sides[side]) != plain(base); });
}

/// Whether the tuple came only with a declaration that has lost to the other side's.
bool is_of_loser(const TypeSlot& type, const Tuple& tuple,
                 std::vector<Tuple> TypeDefinition::* list) {
  return std::ranges::any_of(tuple, [&](const schema::Member& member) {
    if (member.kind != schema::Member::Kind::property) return false;
    const PropertySlot& property = type.properties[member.property];
    const Side winner = property.merged == property.sides[kOurs] ? kOurs : kTheirs;
    return property.is_disputed && !contains((*type.sides[winner]).*list, tuple);
  });
}

Value text_or_null(std::string text) { return text.empty() ? Value() : Value(std::move(text)); }

class DefinitionMerger {
 public:
  DefinitionMerger(std::vector<TypeSlot>& types, const HasNewValues& has_new_values,
                   Conflicts& conflicts)
      : types_(types), has_new_values_(has_new_values), conflicts_(conflicts) {}

  Status run() {
    for (std::size_t type = 0; type < types_.size(); ++type) BRAID_TRY(merge_slot(type));
    for (TypeSlot& type : types_) drop_with_group(type);
    separate_names(types_, std::nullopt);
    for (TypeSlot& type : types_) {
      if (!type.merged || !type.is_edge) continue;
      const auto [from, to] = type.merged->endpoints;
      if (!types_[from].merged || !types_[to].merged) type.merged.reset();
    }
    return Unit{};
  }

  /// Keeps only those constraints of the merged type that the side has too.
  void relax(std::size_t index, Side side) {
    TypeSlot& type = types_[index];
    if (!type.merged) return;
    const TypeDefinition winner = type.sides[side].value_or(TypeDefinition{});
    if (type.merged->cardinality.limits()) type.merged->cardinality = winner.cardinality;
    if (type.sides[side] && type.is_edge && types_[winner.endpoints.first].merged &&
        types_[winner.endpoints.second].merged) {
      type.merged->endpoints = winner.endpoints;
    }
    std::erase_if(type.merged->uniques,
                  [&](const Tuple& tuple) { return !contains(winner.uniques, tuple); });
    for (PropertySlot& property : type.properties) {
      if (property.merged && type.sides[side]) relax(*property.merged, property.sides[side]);
    }
    MergeConflict conflict = conflict_about(
        index, std::nullopt,
        "rows of the winning side break a constraint of the other side, which is removed");
    conflict = conflicts_.resolved(std::move(conflict));
    conflict.resolution = {conflict.id, side == kOurs ? ConflictResolution::Choice::kOurs
                                                      : ConflictResolution::Choice::kTheirs};
    conflicts_.add(std::move(conflict));
  }

 private:
  static void relax(PropertyDefinition& merged, const std::optional<PropertyDefinition>& winner) {
    merged.type.nullable = merged.type.nullable || !winner || winner->type.nullable;
    if (merged.type.nullable) merged.annotations.erase("=");  // the default
    if (!winner) return;
    // A number of the winner may not fit the merged type, but any other widening holds all values.
    const bool holds_all = columnar::is_numeric(merged.type.kind)
                               ? columnar::is_readable_as(winner->type, merged.type)
                               : columnar::is_widening(winner->type, merged.type);
    if (!holds_all || (merged.type.shape == columnar::Shape::enumeration &&
                       winner->type.shape != merged.type.shape)) {
      const bool is_nullable = merged.type.nullable;
      merged.type = winner->type;
      merged.type.nullable = is_nullable;
    }
    std::set<std::string> members(merged.type.enum_values.begin(), merged.type.enum_values.end());
    members.insert(winner->type.enum_values.begin(), winner->type.enum_values.end());
    if (merged.type.shape == columnar::Shape::enumeration)
      merged.type.enum_values.assign(members.begin(), members.end());
    const bool has_range = merged.annotations.contains("range");
    std::erase_if(merged.annotations, [&](const auto& entry) {
      return entry.first == "range" ||
             (entry.first.starts_with("check ") && !winner->annotations.contains(entry.first));
    });
    if (has_range && winner->annotations.contains("range") &&
        columnar::is_numeric(merged.type.kind))
      merged.annotations["range"] = winner->annotations.at("range");
  }

  template <class Slot>
  static const std::string& name_of(const Slot& slot) {
    return (slot.sides[kOurs] ? slot.sides[kOurs] : slot.sides[kTheirs])->name;
  }

  std::string declaration(std::size_t type, std::optional<std::size_t> property, Side side) const {
    return property ? property_text(types_[type], *property, side) : type_text(types_, type, side);
  }

  MergeConflict conflict_about(std::size_t type, std::optional<std::size_t> property,
                               std::string message) const {
    const TypeSlot& slot = types_[type];
    return {.kind = MergeConflict::Kind::kSchemaConflict,
            .type = name_of(slot),
            .is_edge = slot.is_edge,
            .property = property ? name_of(slot.properties[*property]) : "",
            .base = text_or_null(declaration(type, property, kBase)),
            .ours = text_or_null(declaration(type, property, kOurs)),
            .theirs = text_or_null(declaration(type, property, kTheirs)),
            .message = std::move(message)};
  }

  /// Whether a side has changed the type's properties, or begun to use it as an endpoint.
  bool has_changed_around(std::size_t index, Side side) const {
    const auto uses_it = [&](const std::optional<TypeDefinition>& edge) {
      return edge && (edge->endpoints.first == index || edge->endpoints.second == index);
    };
    return std::ranges::any_of(
               types_[index].properties,
               [&](const PropertySlot& property) { return has_changed(property, side); }) ||
           std::ranges::any_of(types_, [&](const TypeSlot& edge) {
             return edge.is_edge && uses_it(edge.sides[side]) &&
                    in_any_base(edge, std::not_fn(uses_it));
           });
  }

  /// Whether a side has put the property into a new unique constraint.
  bool is_newly_unique(const TypeSlot& type, std::size_t property, Side side) const {
    return std::ranges::any_of(type.sides[side]->uniques, [&](const Tuple& tuple) {
      return contains(tuple, {schema::Member::Kind::property, property}) &&
             in_any_base(type, [&](const std::optional<TypeDefinition>& base) {
               return base && !contains(base->uniques, tuple);
             });
    });
  }

  /// Whether `keeper` has changed the table, or one property of it, or the data in it.
  Result<bool> is_used_in_table(std::size_t type, std::optional<std::size_t> property,
                                Side keeper) const {
    const TypeSlot& slot = types_[type];
    const bool is_changed = property
                                ? has_changed(slot.properties[*property], keeper) ||
                                      is_newly_unique(slot, *property, keeper)
                                : has_changed(slot, keeper) || has_changed_around(type, keeper);
    if (is_changed) return true;
    return has_new_values_(keeper, slot, property);
  }

  bool has_group(Side side, std::size_t group) const {
    return std::ranges::any_of(
        types_, [&](const TypeSlot& type) { return type.group == group && type.sides[side]; });
  }

  /// The same for all tables that the other side's drop applies to.
  Result<bool> is_used(std::size_t type, std::optional<std::size_t> property, Side keeper) const {
    const TypeSlot& slot = types_[type];
    const bool is_one_pair = !property && has_group(keeper == kOurs ? kTheirs : kOurs, slot.group);
    if (is_one_pair) return is_used_in_table(type, property, keeper);
    for (const std::size_t other : slots_in_group(types_, slot.group)) {
      if (!types_[other].sides[keeper]) continue;
      const std::vector<PropertySlot>& properties = types_[other].properties;
      std::optional<std::size_t> same;
      for (std::size_t i = 0; property && i < properties.size(); ++i) {
        if (properties[i].index[keeper] == slot.properties[*property].index[keeper]) same = i;
      }
      BRAID_ASSIGN(const bool is_in_use, is_used_in_table(other, same, keeper));
      if (is_in_use) return true;
    }
    return false;
  }

  /// A pair that one side added is dropped if the other side's drop of the edge type has won.
  void drop_with_group(TypeSlot& added) {
    if (!added.merged || added.sides[kBase]) return;
    const Side adder = added.sides[kOurs] ? kOurs : kTheirs;
    if (has_group(adder == kOurs ? kTheirs : kOurs, added.group)) return;
    for (const std::size_t other : slots_in_group(types_, added.group)) {
      if (types_[other].sides[adder] && !types_[other].merged) added.merged.reset();
    }
  }

  /// Merges the definition of a type, or of one of its properties.
  template <class Slot, class MergeBoth>
  Status merge(Slot& slot, std::size_t type, std::optional<std::size_t> property,
               const MergeBoth& merge_both) {
    if (slot.sides[kOurs] && slot.sides[kTheirs]) {
      AttributeMerger merger;
      slot.merged = merge_both(slot, merger);
      if (!merger.has_conflict) return Unit{};
      merger.winner = winner_of(conflicts_.report(
          conflict_about(type, property, "both sides changed the declaration differently")));
      slot.merged = merge_both(slot, merger);
      return Unit{};
    }
    const Side keeper = slot.sides[kOurs] ? kOurs : kTheirs;
    const std::size_t base_count = bases_of(slot).size();
    if (base_count == 0 || !slot.sides[keeper]) {
      slot.merged = slot.sides[keeper];
      return Unit{};
    }
    const char* message = "one side has it, and the merge bases disagree about it";
    if (base_count == (property ? bases_of(types_[type]).size() : slot.rivals.size() + 1)) {
      BRAID_ASSIGN(const bool is_in_use, is_used(type, property, keeper));
      if (!is_in_use) return Unit{};
      message = keeper == kOurs ? "theirs dropped it, and ours changed it or its data"
                                : "ours dropped it, and theirs changed it or its data";
    }
    if (winner_of(conflicts_.report(conflict_about(type, property, message))) == keeper)
      slot.merged = slot.sides[keeper];
    return Unit{};
  }

  Status merge_slot(std::size_t index) {
    TypeSlot& type = types_[index];
    BRAID_TRY(merge(type, index, std::nullopt, merge_type));
    if (!type.merged) return Unit{};
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      PropertySlot& property = type.properties[i];
      if (type.sides[kOurs] && type.sides[kTheirs]) {
        BRAID_TRY(merge(property, index, i, merge_property));
      } else {
        property.merged = property.sides[type.sides[kOurs] ? kOurs : kTheirs];
      }
    }
    separate_names(type.properties, index);
    for (const auto list : {&TypeDefinition::uniques, &TypeDefinition::indexes}) {
      std::erase_if((*type.merged).*list, [&](const Tuple& tuple) {
        return !has_members(type, tuple, std::nullopt) || is_of_loser(type, tuple, list);
      });
    }
    return Unit{};
  }

  /// The slots that are one declaration with `slot`.
  static std::vector<std::size_t> declared_with(const std::vector<PropertySlot>& /*slots*/,
                                                std::size_t slot) {
    return {slot};
  }
  static std::vector<std::size_t> declared_with(const std::vector<TypeSlot>& slots,
                                                std::size_t slot) {
    return slots_in_group(slots, slots[slot].group);
  }

  static std::string name_key(const PropertySlot& slot) { return slot.merged->name; }
  static std::string name_key(const TypeSlot& slot) {
    return slot.is_edge ? "edge " + base::lower_case(slot.merged->name) : slot.merged->name;
  }

  /// Two definitions with one name both become what the winner has: renamed, or absent.
  /// `type`: the slot of the type whose properties these are.
  template <class Slot>
  void separate_names(std::vector<Slot>& slots, std::optional<std::size_t> type) {
    // Mixed resolutions may not converge; the schema is then rejected as a whole.
    for (std::size_t round = 0; round < slots.size(); ++round) {
      std::map<std::string, std::size_t> by_name;
      std::optional<std::pair<std::size_t, std::size_t>> clash;
      for (std::size_t i = 0; i < slots.size() && !clash; ++i) {
        if (!slots[i].merged) continue;
        const auto [first, is_new] = by_name.emplace(name_key(slots[i]), i);
        if (!is_new && !contains(declared_with(slots, i), first->second))
          clash = {first->second, i};
      }
      if (!clash) return;
      const Side winner = winner_of(conflicts_.report(name_conflict(slots, *clash, type)));
      std::vector<std::size_t> affected = declared_with(slots, clash->first);
      for (const std::size_t i : declared_with(slots, clash->second)) affected.push_back(i);
      for (const std::size_t i : affected) {
        if (!slots[i].merged) continue;
        if (slots[i].sides[winner]) {
          slots[i].merged->name = slots[i].sides[winner]->name;
          slots[i].merged->annotations.erase("rename_from");
        } else {
          slots[i].merged.reset();
        }
      }
    }
  }

  template <class Slot>
  MergeConflict name_conflict(const std::vector<Slot>& slots,
                              std::pair<std::size_t, std::size_t> clash,
                              std::optional<std::size_t> type) const {
    const std::string& name = slots[clash.first].merged->name;
    MergeConflict conflict =
        conflict_about(type.value_or(clash.first), type ? std::optional(clash.first) : std::nullopt,
                       "each side gives this name to a different declaration");
    (type ? conflict.property : conflict.type) = name;
    for (const auto& [side, value] :
         {std::pair(kBase, &conflict.base), std::pair(kOurs, &conflict.ours),
          std::pair(kTheirs, &conflict.theirs)}) {
      *value = Value();
      for (const std::size_t i : {clash.first, clash.second}) {
        if (!slots[i].sides[side] ||
            base::lower_case(slots[i].sides[side]->name) != base::lower_case(name))
          continue;
        *value = declaration(type.value_or(i), type ? std::optional(i) : std::nullopt, side);
      }
    }
    return conflict;
  }

  std::vector<TypeSlot>& types_;
  const HasNewValues& has_new_values_;
  Conflicts& conflicts_;
};

}  // namespace

Status merge_definitions(std::vector<TypeSlot>& types, const HasNewValues& has_new_values,
                         const std::map<std::size_t, Side>& relaxed, Conflicts& conflicts) {
  DefinitionMerger merger(types, has_new_values, conflicts);
  BRAID_TRY(merger.run());
  for (const auto& [group, side] : relaxed) {
    for (const std::size_t type : slots_in_group(types, group)) merger.relax(type, side);
  }
  complete_edge_groups(types);
  return Unit{};
}

}  // namespace braid::merge
