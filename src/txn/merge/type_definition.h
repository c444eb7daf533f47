// SPDX-License-Identifier: Apache-2.0
// Types and properties as plain values that can be compared across schemas and merged. References
// between them are *slots*: indexes into lists in which counterparts from all three sides share one
// place, whatever their names and ids. If the merge bases conflict, the side kBase is the first
// version of their merge, and the other versions are its *rivals* (virtual_base.h).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/schema/evolution.h"
#include "txn/merge/conflicts.h"

namespace braid::merge {

/// In the definitions of a rival: a type or property that none of the three sides has.
inline constexpr std::size_t kNoSlot = SIZE_MAX;

struct PropertyDefinition {
  std::string name;
  columnar::PropertyType type;
  schema::Annotations annotations;
  struct Embed {
    /// A slot.
    std::size_t source = 0;
    /// The declared one. merge_models() merges those that are recorded.
    std::string model;
    bool is_given = false;
    friend bool operator==(const Embed&, const Embed&) = default;
  };
  std::optional<Embed> embed;
  friend bool operator==(const PropertyDefinition&, const PropertyDefinition&) = default;
};

/// Member::property is a slot.
using Tuple = std::vector<schema::Member>;

/// An endpoint as an edge type declares it: an interface, or else the slot of a node type.
struct DeclaredEnd {
  std::string interface;
  std::size_t node = 0;
  friend bool operator==(const DeclaredEnd&, const DeclaredEnd&) = default;
};
using DeclaredPair = std::pair<DeclaredEnd, DeclaredEnd>;

/// Without the properties.
struct TypeDefinition {
  std::string name;
  schema::Annotations annotations;
  std::vector<std::string> interfaces;
  /// Of an edge type: slots of node types.
  std::pair<std::size_t, std::size_t> endpoints;
  schema::Cardinality cardinality;
  Tuple key;
  std::vector<Tuple> uniques;
  std::vector<Tuple> indexes;
  /// Of an edge type: the declared pairs that name an interface.
  std::vector<DeclaredPair> interface_pairs = {};
  friend bool operator==(const TypeDefinition&, const TypeDefinition&) = default;
};

struct PropertySlot {
  /// Indexes into the properties of each side's type.
  Sides<std::optional<std::size_t>> index;
  Sides<std::optional<PropertyDefinition>> sides;
  /// Absent if the result does not have it.
  std::optional<PropertyDefinition> merged;

  struct Rival {
    std::optional<std::size_t> index;
    std::optional<PropertyDefinition> definition;
  };
  std::vector<Rival> rivals = {};

  // Only if both sides added it, with different kinds of values.

  /// The side whose type the result takes, because that of the other is a guess that gives way.
  std::optional<Side> prevailing = {};
  /// Otherwise one declaration wins a conflict, and keeps the other's values that it can hold.
  bool is_disputed = false;
};

/// One table.
struct TypeSlot {
  /// The first slot of the type. Only the tables of one edge type share it (edge_groups.h).
  std::size_t group = 0;
  bool is_edge = false;
  Sides<schema::TypeRef> types;
  Sides<std::optional<TypeDefinition>> sides;
  std::vector<PropertySlot> properties;
  std::optional<TypeDefinition> merged;

  struct Rival {
    schema::TypeRef type;
    std::optional<TypeDefinition> definition;
  };
  std::vector<Rival> rivals;

  /// The table in one version of the base: 0 is the side kBase, and the rivals follow.
  schema::TypeRef base_type(std::size_t base) const {
    return base == 0 ? types[kBase] : rivals[base - 1].type;
  }
};

/// The definition of one side, or the merged one for nullopt.
template <class Slot>
const auto& definition_of(const Slot& slot, std::optional<Side> side) {
  return side ? slot.sides[*side] : slot.merged;
}

/// The types of all sides with `merged` unset: ours in order, then the others.
std::vector<TypeSlot> align_schemas(const Sides<const schema::Schema*>& schemas,
                                    std::span<const schema::Schema* const> rivals);

/// A declaration in the schema language. `side`: whose definitions; nullopt for the merged ones.
/// Empty if that side lacks it.
std::string property_text(const TypeSlot& type, std::size_t slot, std::optional<Side> side);
std::string type_text(const std::vector<TypeSlot>& types, std::size_t slot,
                      std::optional<Side> side);

}  // namespace braid::merge
