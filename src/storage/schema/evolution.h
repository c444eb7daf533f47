// SPDX-License-Identifier: Apache-2.0
// Compares two versions of a schema: which types and properties correspond, and what changed.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "braid/schema_change.h"
#include "storage/schema/schema.h"

namespace braid::schema {

/// A node or edge type. `record` is null for one that does not exist.
struct TypeRef {
  const RecordType* record = nullptr;
  bool is_edge = false;

  explicit operator bool() const { return record != nullptr; }
  const RecordType* operator->() const { return record; }
  /// Null unless the type is of this kind.
  const EdgeType* edge() const { return is_edge ? static_cast<const EdgeType*>(record) : nullptr; }
  const NodeType* node() const { return is_edge ? nullptr : static_cast<const NodeType*>(record); }
};
/// Node types, then edge types, in the order declared.
std::vector<TypeRef> types_of(const Schema& schema);

/// For each member of the later list, the index of its counterpart in the earlier one.
using Pairing = std::vector<std::optional<std::size_t>>;

// Counterparts have the same id. Failing that, they have the same name (or one was renamed from the
// other's), and store alike or one is wider: two branches that add the same thing give it different
// ids, and so does a widening that rewrites the values.
Pairing pair_types(const std::vector<TypeRef>& earlier, const std::vector<TypeRef>& later);
Pairing pair_properties(const RecordType& earlier, const RecordType& later);

/// Whether rows of `earlier` keep their ids as rows of `later`: both have the same key members,
/// with types that print alike.
bool has_same_key(const RecordType& earlier, const RecordType& later);

/// Whether a property can change from one type to the other without losing a value. Nullability is
/// ignored. From an integer to F64, and between I64 and U64, each stored value must also fit.
bool can_widen(const columnar::PropertyType& from, const columnar::PropertyType& to);
/// The same for a member of a key, whose rows must keep their ids.
bool can_widen_key(const columnar::PropertyType& from, const columnar::PropertyType& to);

/// Annotations as the schema language writes them, under keys that identify what they say:
/// "description", "range", "check PATTERN". Keys, tuples and @embed are not included.
using Annotations = std::map<std::string, std::string>;
Annotations annotations_of(const Notes& notes);
Annotations annotations_of(const RecordType& type, std::size_t property);
/// "@embed(...)" for a vector that is computed from the property named `source`.
std::string embed_text(const std::string& source, const std::string& model, bool is_given);
/// "@card(1..3)"; empty if there is no limit.
std::string cardinality_text(const Cardinality& cardinality);

/// Everything that differs, except the order of declarations and @rename_from.
std::vector<SchemaChange> list_changes(const Schema& earlier, const Schema& later);

}  // namespace braid::schema
