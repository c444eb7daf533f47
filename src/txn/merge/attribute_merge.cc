// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/attribute_merge.h"

#include <algorithm>
#include <functional>
#include <string>

#include "base/value/convert.h"

namespace braid::merge {
namespace {

/// The versions of one definition. `get` selects an attribute of a definition.
template <class Definition>
struct Attributes {
  /// Empty if both sides added the definition.
  std::vector<const Definition*> bases;
  const Definition* ours = nullptr;
  const Definition* theirs = nullptr;
  AttributeMerger* merger = nullptr;

  template <class Get>
  auto value(const Get& get) const {
    const auto is_unchanged = [&](const Definition* side) {
      return !bases.empty() && std::ranges::all_of(bases, [&](const Definition* base) {
        return std::invoke(get, *base) == std::invoke(get, *side);
      });
    };
    Side side = merger->winner;
    if (std::invoke(get, *ours) == std::invoke(get, *theirs) || is_unchanged(theirs)) {
      side = kOurs;
    } else if (is_unchanged(ours)) {
      side = kTheirs;
    } else {
      merger->has_conflict = true;
    }
    return std::invoke(get, side == kOurs ? *ours : *theirs);
  }

  /// For attributes that may be absent: what both sides added was absent before.
  Attributes or_from(const Definition& empty) const {
    return {bases.empty() ? std::vector{&empty} : bases, ours, theirs, merger};
  }

  /// What either side added, and what neither removed. `is_removed(side, item)` tells whether the
  /// absence of an item from that side counts as a removal.
  template <class Get, class IsRemoved>
  auto list(const Get& get, const IsRemoved& is_removed) const {
    std::decay_t<decltype(std::invoke(get, *ours))> merged;
    const auto is_kept = [&](const auto& item, Side lacking) {
      const auto has_it = [&](const Definition& one) {
        return std::ranges::count(std::invoke(get, one), item) > 0;
      };
      return bases.empty() || !is_removed(lacking, item) || value(has_it);
    };
    for (const auto& item : std::invoke(get, *ours)) {
      if (std::ranges::count(std::invoke(get, *theirs), item) > 0 || is_kept(item, kTheirs))
        merged.push_back(item);
    }
    for (const auto& item : std::invoke(get, *theirs)) {
      if (std::ranges::count(std::invoke(get, *ours), item) == 0 && is_kept(item, kOurs))
        merged.push_back(item);
    }
    return merged;
  }

  /// `name`: the merged name of the definition. @rename_from goes with it, and is never a conflict.
  /// Requires: there is a base.
  schema::Annotations annotations(const std::string& name) const {
    schema::Annotations merged = ours->annotations;
    merged.insert(theirs->annotations.begin(), theirs->annotations.end());
    for (auto& entry : merged) {
      const auto text_in = [&entry](const Definition& one) {
        const auto found = one.annotations.find(entry.first);
        return found == one.annotations.end() ? std::string() : found->second;
      };
      if (entry.first != "rename_from") {
        entry.second = value(text_in);
        continue;
      }
      const bool is_theirs =
          theirs->name == name && (ours->name != name || text_in(*ours) == text_in(*bases.front()));
      entry.second = text_in(is_theirs ? *theirs : *ours);
    }
    std::erase_if(merged, [](const auto& entry) { return entry.second.empty(); });
    return merged;
  }
};

constexpr auto kAlwaysRemoved = [](Side, const auto&) { return true; };

bool is_enum_definition(const PropertyDefinition* one) {
  return one->type.shape == columnar::Shape::enumeration;
}

/// Where both sides have changed the type: the one that the other widens to. Null if there is none.
const PropertyDefinition* wider_of(const Attributes<PropertyDefinition>& all) {
  const auto is_new_kind = [&](const PropertyDefinition* side) {
    return std::ranges::any_of(all.bases, [&](const PropertyDefinition* base) {
      return base->type.kind != side->type.kind;
    });
  };
  const bool is_theirs = columnar::is_widening(all.ours->type, all.theirs->type);
  if (!is_new_kind(all.ours) || !is_new_kind(all.theirs) ||
      all.ours->type.kind == all.theirs->type.kind ||
      is_theirs == columnar::is_widening(all.theirs->type, all.ours->type))
    return nullptr;
  return is_theirs ? all.theirs : all.ours;
}

/// Whether it has a default or a constraint that a side declared for another kind of value.
bool has_foreign_annotation(const Attributes<PropertyDefinition>& all,
                            const PropertyDefinition& merged) {
  const columnar::ScalarKind ours = all.ours->type.kind;
  const columnar::ScalarKind theirs = all.theirs->type.kind;
  if (ours == theirs || (columnar::is_numeric(ours) && columnar::is_numeric(theirs))) return false;
  const schema::Annotations& own = (ours == merged.type.kind ? all.ours : all.theirs)->annotations;
  return std::ranges::any_of(merged.annotations, [&](const auto& entry) {
    const auto found = own.find(entry.first);
    return (entry.first == "=" || entry.first == "range" || entry.first.starts_with("check ")) &&
           (found == own.end() || found->second != entry.second);
  });
}

}  // namespace

PropertyDefinition merge_property(const PropertySlot& slot, AttributeMerger& merger) {
  const Attributes<PropertyDefinition> all{bases_of(slot), &*slot.sides[kOurs],
                                           &*slot.sides[kTheirs], &merger};
  PropertyDefinition merged;
  merged.name = all.value(&PropertyDefinition::name);
  if (!all.bases.empty() && std::ranges::all_of(all.bases, is_enum_definition) &&
      is_enum_definition(all.ours) && is_enum_definition(all.theirs)) {
    merged.type = all.ours->type;
    merged.type.enum_values =
        all.list([](const PropertyDefinition& one) -> const auto& { return one.type.enum_values; },
                 kAlwaysRemoved);
    std::ranges::sort(merged.type.enum_values);
  }
  if (const PropertyDefinition* const wider =
          slot.prevailing ? &*slot.sides[*slot.prevailing] : wider_of(all)) {
    merged.type = wider->type;
  } else if (merged.type.enum_values.empty()) {
    merged.type = all.value([](const PropertyDefinition& one) {
      columnar::PropertyType type = one.type;
      type.nullable = false;
      return type;
    });
  }
  merged.type.nullable = all.value([](const PropertyDefinition& one) { return one.type.nullable; });
  const PropertyDefinition none;
  merged.annotations = all.or_from(none).annotations(merged.name);
  merged.embed = all.or_from(none).value(&PropertyDefinition::embed);
  // One side made it an enumeration, and the other gave it what only a String can have.
  const auto is_check = [](const auto& entry) { return entry.first.starts_with("check "); };
  const bool is_optional_with_default = merged.type.nullable && merged.annotations.contains("=");
  if ((is_enum_definition(&merged) && std::ranges::any_of(merged.annotations, is_check)) ||
      is_optional_with_default || slot.is_disputed || has_foreign_annotation(all, merged)) {
    merger.has_conflict = true;
    return *slot.sides[merger.winner];
  }
  return merged;
}

bool has_members(const TypeSlot& type, const Tuple& tuple, std::optional<Side> side) {
  return std::ranges::all_of(tuple, [&](const schema::Member& member) {
    return member.kind != schema::Member::Kind::property ||
           definition_of(type.properties[member.property], side).has_value();
  });
}

TypeDefinition merge_type(const TypeSlot& slot, AttributeMerger& merger) {
  const Attributes<TypeDefinition> all{bases_of(slot), &*slot.sides[kOurs], &*slot.sides[kTheirs],
                                       &merger};
  const TypeDefinition none;
  // A tuple that went with a dropped property comes back if the property is kept.
  const auto is_removed = [&](Side side, const Tuple& tuple) {
    return has_members(slot, tuple, side);
  };
  const std::string name = all.value(&TypeDefinition::name);
  // A key can only go (schema::keeps_ids()), or come back when that is undone.
  const bool is_undone =
      slot.sides[kBase] && slot.sides[kBase]->key.empty() && all.ours->key.empty();
  const Tuple& key = all.theirs->key.empty() || is_undone ? all.theirs->key : all.ours->key;
  return {name,
          all.or_from(none).annotations(name),
          all.list(&TypeDefinition::interfaces, kAlwaysRemoved),
          all.value(&TypeDefinition::endpoints),
          all.value(&TypeDefinition::cardinality),
          key,
          all.list(&TypeDefinition::uniques, is_removed),
          all.list(&TypeDefinition::indexes, is_removed),
          all.list(&TypeDefinition::interface_pairs, kAlwaysRemoved)};
}

}  // namespace braid::merge
