// SPDX-License-Identifier: Apache-2.0
// Types and properties as plain values that can be compared across schemas and merged. References
// between them are *slots*: indexes into lists in which counterparts from all three sides share one
// place, whatever their names and ids.
// Threads: values.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "merge/conflicts.h"
#include "schema/evolution.h"

namespace braid::merge {

struct PropertyDefinition {
  std::string name;
  columnar::PropertyType type;
  schema::Annotations annotations;
  /// The slot of the source property, and the model.
  std::optional<std::pair<std::size_t, std::string>> embed;
  friend bool operator==(const PropertyDefinition&, const PropertyDefinition&) = default;
};

/// Member::property is a slot.
using Tuple = std::vector<schema::Member>;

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
  friend bool operator==(const TypeDefinition&, const TypeDefinition&) = default;
};

struct PropertySlot {
  /// Indexes into the properties of each side's type.
  Sides<std::optional<std::size_t>> index;
  Sides<std::optional<PropertyDefinition>> sides;
  /// Absent if the result does not have it.
  std::optional<PropertyDefinition> merged;
};

struct TypeSlot {
  bool is_edge = false;
  Sides<schema::TypeRef> types;
  Sides<std::optional<TypeDefinition>> sides;
  std::vector<PropertySlot> properties;
  std::optional<TypeDefinition> merged;
};

/// The types of all sides with `merged` unset: ours in order, then the others.
std::vector<TypeSlot> align_schemas(const Sides<const schema::Schema*>& schemas);

/// A declaration in the schema language. `side`: whose definitions; nullopt for the merged ones.
/// Empty if that side lacks it.
std::string property_text(const TypeSlot& type, std::size_t slot, std::optional<Side> side);
std::string type_text(const std::vector<TypeSlot>& types, std::size_t slot,
                      std::optional<Side> side);

}  // namespace braid::merge
