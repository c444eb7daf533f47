// SPDX-License-Identifier: Apache-2.0
// The keys and foreign keys of a plan, resolved against a schema. A key binds every writer, and
// a foreign key only tells loads which edges to make (docs/user/data/keys.md).
// Layer: schema.
// Threads: immutable; any thread may read.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/schema.h"

namespace braid::schema {

/// The properties of the nodes of one type or label that together hold a key.
struct KeyColumns {
  std::string label;
  const NodeType* type = nullptr;
  std::vector<std::string> key = {};
  /// It is set for a foreign key that is a list in one text.
  char separator = 0;
  /// The plan or the schema says that a value may name several nodes.
  bool may_be_list = false;
};

struct Reference;

/// The nodes of one type or label. `key` is empty unless the plan gives them one.
struct NodeKind : KeyColumns {
  /// The key is a constraint. Otherwise it only identifies the rows of loads.
  bool is_unique = false;
  /// A new node takes its key as its id, or this and its key.
  std::string prefix = {};
  bool is_prefixed = false;
  /// Another branch could give the same id to another label, and a merge would join the nodes.
  bool has_branch_prefix = false;
  /// The kinds are numbered from 1.
  std::uint32_t number = 0;
  /// In a schemaless graph, the word of the clause `column` for each member of the key, if any.
  std::vector<std::string> key_types = {};
  /// The foreign keys that these nodes have.
  std::vector<const Reference*> references = {};
};

/// A foreign key, from whose column loads make edges.
struct Reference {
  /// The type of the edges.
  std::string name;
  const EdgeType* table = nullptr;
  const NodeKind* owner = nullptr;
  const NodeKind* target = nullptr;
  KeyColumns column = {};
  /// The properties of the target that it refers to. Without any, it refers to the `@key` or id.
  KeyColumns referred = {};
  /// Its edges lead from the target to the owner.
  bool is_reversed = false;
  /// Inference made the `@key` of the target an integer, so 007 is not 7.
  bool has_guessed_key = false;
};

class Bindings {
 public:
  /// The schema outlives it.
  Bindings(const Schema& schema, const NamedList& plan);
  Bindings(const Bindings&) = delete;
  Bindings& operator=(const Bindings&) = delete;

  /// Whether no write has anything to observe.
  bool empty() const { return properties_.empty(); }
  const NodeKind* find(std::string_view label) const;
  const std::map<std::string, NodeKind, std::less<>>& kinds() const { return kinds_; }
  const std::deque<Reference>& references() const { return references_; }
  /// The foreign keys whose edge type or columns the schema lacks. Only their names are set.
  const std::vector<Reference>& unresolved() const { return unresolved_; }
  /// Whether it has a foreign key with the owner and the edge type of this one.
  bool has(const Reference& other) const;
  /// Whether a key or a foreign key of any type has a property of this name.
  bool has_property(std::string_view name) const { return properties_.contains(name); }

 private:
  void add_kind(const Schema& schema, const NamedList& plan, const std::string& label);
  void add_reference(const Schema& schema, const NamedList& plan, const NamedDeclaration& owner,
                     std::span<const std::string> arguments);

  std::map<std::string, NodeKind, std::less<>> kinds_;
  std::deque<Reference> references_;
  std::vector<Reference> unresolved_;
  std::set<std::string, std::less<>> properties_;
};

/// The name under which SHOW CONSTRAINTS lists the planned key of a label.
inline std::string key_constraint_name(const std::string& label) { return "key_of_" + label; }
/// Whether the plan has a key, and DROP CONSTRAINT has not allowed it to repeat. It may be null.
bool has_unique_key(const NamedDeclaration* plan);

/// The properties that these columns fill. Those that fill none keep their names.
std::vector<std::string> properties_of(const RecordType& type,
                                       std::span<const std::string> columns);

}  // namespace braid::schema
