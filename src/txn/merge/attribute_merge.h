// SPDX-License-Identifier: Apache-2.0
// Merges the attributes of a type or property that both sides have. A side has left an attribute
// unchanged if its value equals that of every version of the base.
// Threads: one.
#pragma once

#include <optional>
#include <type_traits>
#include <vector>

#include "txn/merge/type_definition.h"

namespace braid::merge {

struct AttributeMerger {
  /// Decides an attribute that both sides changed differently, and `has_conflict` notes it.
  Side winner = kOurs;
  bool has_conflict = false;
};

PropertyDefinition merge_property(const PropertySlot& slot, AttributeMerger& merger);
/// Without the properties.
TypeDefinition merge_type(const TypeSlot& slot, AttributeMerger& merger);

/// `side`: nullopt for the merged definitions.
bool has_members(const TypeSlot& type, const Tuple& tuple, std::optional<Side> side);

/// The definitions in those versions of the base that have one.
template <class Slot>
auto bases_of(const Slot& slot) {
  std::vector<const std::decay_t<decltype(*slot.merged)>*> bases;
  if (slot.sides[kBase]) bases.push_back(&*slot.sides[kBase]);
  for (const auto& rival : slot.rivals) {
    if (rival.definition) bases.push_back(&*rival.definition);
  }
  return bases;
}

}  // namespace braid::merge
