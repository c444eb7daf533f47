// SPDX-License-Identifier: Apache-2.0
// A GraphQL schema, in which each field says what it means in the graph. A type reference is its
// text, such as "[Person!]!".
// Layer: graphql. Threads: immutable once generated.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::schema {
class Schema;
}  // namespace braid::schema

namespace braid::graphql {

enum class Role : std::uint8_t {
  kPlain,  ///< its name identifies it
  kTypeName,
  kId,
  kProperty,
  kFrom,
  kTo,
  kLookup,
  kList,
  kCount,
  kCreate,
  kUpsert,
  kUpdate,
  kDelete,
};

/// A field, argument, input field, enum value or directive.
struct Field {
  std::string name;
  std::string type = {};
  std::vector<Field> arguments = {};
  std::string description = {};
  Role role = Role::kPlain;
  /// In the graph: the property, the enum value, or the edge type to follow.
  std::string stored = {};
  /// The object or interface type of the rows that it reads or writes.
  std::string subject = {};
  /// The object types that those rows can have.
  std::set<std::string> targets = {};
  bool is_incoming = false;
  bool defaults_to_false = false;
  /// Of a directive.
  std::set<std::string> locations = {};
};
using Fields = std::vector<Field>;

struct Type {
  enum class Kind : std::uint8_t { kScalar, kObject, kInterface, kEnum, kInput };
  Kind kind = Kind::kScalar;
  std::string name = {};
  Fields fields = {};
  std::string description = {};
  std::set<std::string> interfaces = {};
  /// An object type itself, or the implementations of an interface.
  std::set<std::string> possible = {};

  // Of the types of nodes and edges.
  std::string stored = {};
  bool is_edge = false;
  /// An edge type has a table for each pair of node types, and an id is unique only in its table.
  bool has_several_tables = false;
  /// An interface has the name of this node type, so its label also matches other types.
  bool shares_label = false;
  std::vector<std::string> key = {};
  std::string filter = {};
  std::string order = {};

  bool is_composite() const { return kind == Kind::kObject || kind == Kind::kInterface; }
};

inline bool is_required(std::string_view type) { return type.ends_with('!'); }
inline bool is_list(std::string_view type) { return type.starts_with('['); }
inline std::string_view nullable(std::string_view type) {
  return type.substr(0, type.size() - (is_required(type) ? 1 : 0));
}
inline std::string_view element_of(std::string_view type) {
  return type.substr(1, nullable(type).size() - 2);
}
/// Null if there is none.
const Field* find(const Fields& fields, std::string_view name);
/// Adds the most similar name as the remedy.
Error suggesting(const Error& error, std::string_view name, const Fields& fields);

struct TypeSystem {
  std::map<std::string, Type, std::less<>> types;
  Fields directives;
  Fields meta_fields;

  Type& add(Type::Kind kind, const std::string& name, Fields fields = {},
            std::string description = {});
  /// The named type within the reference, or null.
  const Type* named(std::string_view reference) const;
  /// Requires: the type exists.
  const Type& at(std::string_view reference) const;
  /// Also finds __typename, __schema and __type.
  const Field* field(const Type& parent, std::string_view name) const;
  /// In the schema definition language.
  std::string print() const;
};

/// The part that all graphs share.
TypeSystem built_in_types();
/// `unsupported` for a schemaless graph.
Result<TypeSystem> generate(const schema::Schema& graph);

}  // namespace braid::graphql
