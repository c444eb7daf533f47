// SPDX-License-Identifier: Apache-2.0
// What a resolved schema says about its types: properties, keys and constraints, ready to use.
//
// Positions: constraints name properties by index into `properties`. Every rule of
// docs/languages/pg.md holds.
// Layer: schema.
// Threads: immutable once resolved; any thread may read.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "base/util/persistent_map.h"
#include "base/value/type.h"
#include "braid/error.h"
#include "braid/ids.h"
#include "braid/value.h"
#include "storage/schema/ast.h"
#include "storage/schema/pattern.h"

namespace braid::schema {

/// What people wrote about a type or property.
struct Notes {
  /// Empty: none.
  std::string description;
  /// For agents. Empty: none.
  std::string instruction;
  /// The name before a migration. Empty: none.
  std::string rename_from;
  /// Annotations that Braid does not know: kept, never interpreted.
  std::vector<Annotation> unknown_annotations;
};

/// One property of a node or edge type.
struct Property {
  /// Zero until identities are assigned.
  PropertyId id;
  std::string name;
  columnar::PropertyType type;
  Notes notes;
  /// The interface that it came from; empty when the type declares it itself.
  std::string from_interface;
  SourceSpan span;
  /// What a new row without a value gets. Null: there is no default.
  Value default_value;
  /// As `.pg` writes it.
  std::string default_text;
};

/// A part of a key, unique tuple or index: a property, or an edge's endpoint. A unique tuple of a
/// schemaless table is a `label`, which the row must have, and then `field`s of its properties.
struct Member {
  enum class Kind : std::uint8_t { source = 1, target = 2, property = 3, field = 4, label = 5 };
  Kind kind = Kind::property;
  /// The column that holds the value, unless the member is an endpoint.
  std::size_t property = 0;
  /// Only of a field or label.
  std::string name = {};
  bool is_endpoint() const { return kind == Kind::source || kind == Kind::target; }
  friend auto operator<=>(const Member&, const Member&) = default;
};

/// A bound in the width of the property's kind: std::int64_t for I32 and I64, std::uint64_t for
/// U32 and U64, double for F32 (rounded to F32) and F64.
using RangeLimit = std::variant<std::int64_t, std::uint64_t, double>;

/// `@range`: a value that is there lies between the limits, both included.
struct Range {
  std::size_t property = 0;
  std::optional<RangeLimit> low;
  std::optional<RangeLimit> high;

  /// Use the overload of the property's kind (see RangeLimit). NaN lies in no range.
  bool admits(std::int64_t value) const;
  bool admits(std::uint64_t value) const;
  bool admits(double value) const;
};

/// `@check`: the pattern is found somewhere in a value that is there.
struct Check {
  std::size_t property = 0;
  Pattern pattern;
};

/// `@card`: how many edges of the type may leave one source node.
struct Cardinality {
  std::uint64_t min = 0;
  /// None: no upper limit.
  std::optional<std::uint64_t> max;
  bool limits() const { return min > 0 || max.has_value(); }
  friend bool operator==(const Cardinality&, const Cardinality&) = default;
};

/// A vector that is computed from a text of the same node, as `@embed` or a vector index declares.
struct Embed {
  /// The columns of the vector and of the String. In a schemaless table, that of the properties.
  std::size_t property = 0;
  std::size_t source = 0;
  /// Declared or recorded. Empty: the next vector records the configured one.
  std::string model;
  std::size_t dimensions = 0;
  /// Null for `@embed`. In a schemaless table, a node needs one of its labels.
  std::shared_ptr<const NamedDeclaration> index = nullptr;
  /// The names within the column, in a schemaless table. Otherwise empty.
  std::string vector_field = {};
  std::string text_field = {};
  /// A write has recorded the model, which the schema does not declare.
  bool is_recorded = false;
  /// A vector that a write gives together with its text is stored as it is.
  bool is_given = false;

  std::string declared_model() const { return is_recorded ? std::string() : model; }
  Member vector() const { return member_at(property, vector_field); }
  Member text() const { return member_at(source, text_field); }

 private:
  static Member member_at(std::size_t column, const std::string& field) {
    return {field.empty() ? Member::Kind::property : Member::Kind::field, column, field};
  }
};

/// What a schemaless table requires of the rows with one label or edge type.
struct LabelConstraints {
  /// Members of RecordType::unique_serials.
  std::vector<std::uint64_t> uniques;
  /// Those that constrain values, in the order declared.
  std::vector<std::shared_ptr<const NamedDeclaration>> values;
};

/// What node and edge types have in common.
struct RecordType {
  /// Zero until identities are assigned.
  TableId id;
  std::string name;
  Notes notes;
  SourceSpan span;
  /// As declared, then what the interfaces add, in the order they are named.
  std::vector<Property> properties;
  /// Empty: rows get a ULID. Before identities are assigned in the order declared; afterwards
  /// source, target, then the properties by id: the order of the parts of an identity.
  std::vector<Member> key;
  /// No tuple twice, none with a member twice.
  base::PersistentList<std::vector<Member>> uniques;
  /// Declared intent, and the key's implied one is not repeated here.
  std::vector<std::vector<Member>> indexes;
  /// At most one a property.
  std::vector<Range> ranges;
  std::vector<Check> checks;
  /// One of the two tables of a schemaless graph (schemaless.h).
  bool is_schemaless = false;
  /// The named declarations that can apply to rows of this table, in the order declared. A
  /// schemaless table omits the indexes that are only names.
  base::PersistentList<std::shared_ptr<const NamedDeclaration>> named;
  /// Only a schemaless table has these two. Each of `uniques` has a serial number, which ascends
  /// like its position but stays when an earlier one is dropped.
  base::PersistentList<std::uint64_t> unique_serials;
  base::PersistentMap<std::string, LabelConstraints, std::hash<std::string_view>> by_label;
  /// How many of `uniques` and of `indexes`, at their ends, only `named` asks for.
  std::size_t named_unique_count = 0;
  std::size_t named_index_count = 0;
  /// Whether one of `named` is a key, required or type constraint.
  bool has_named_value_constraints = false;
  /// Whether one of `named` is a merge rule GREATEST.
  bool has_greatest_rule = false;
  bool has_merge_rule = false;

  /// The index into `properties`, or nothing.
  std::optional<std::size_t> property_index(std::string_view property_name) const;
  std::optional<std::size_t> property_index(PropertyId property_id) const;
  /// The property, or nullptr.
  const Property* property(std::string_view property_name) const;
  const Property* property(PropertyId property_id) const;
  bool is_keyed() const { return !key.empty(); }
  bool is_key_member(std::size_t property_position) const;
  /// The range on a property, or nullptr.
  const Range* range_of(std::size_t property_position) const;

  /// A hash of the ids, order and stored types of the properties. Two versions of a type with the
  /// same layout read and write rows alike.
  std::uint64_t layout() const { return layout_; }

  /// Makes the look-ups answer; called by whoever fills or renumbers `properties`.
  void rebuild_lookups();

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };
  std::unordered_map<std::string, std::size_t, Hash, std::equal_to<>> by_name_;
  std::unordered_map<PropertyId, std::size_t> by_id_;
  std::uint64_t layout_ = 0;
};

struct NodeType : RecordType {
  /// Index into Schema::node_types().
  std::size_t position = 0;
  std::vector<std::string> interfaces;
  /// Those of `@embed`, and then those of indexes by name.
  std::vector<Embed> embeds;
  /// The embed that fills a property of a typed table, or nullptr.
  const Embed* embed_of(std::size_t property_position) const;
  /// The embed that fills a property of the nodes with a label, in any table, or nullptr. Only a
  /// schemaless table looks at the label, and an empty one then stands for any.
  const Embed* embed_of(std::string_view label, std::string_view property_name) const;
};

/// The table of the edges of one type between one pair of node types. An edge type that joins
/// several pairs has several tables, with the same `name` and properties but with different ids.
struct EdgeType : RecordType {
  /// Index into Schema::node_types().
  std::size_t from = 0;
  std::size_t to = 0;
  /// Limits the sum over all tables of the edge type that have this source type.
  Cardinality cardinality;
  /// Unique in the schema: `name`, or `Likes__Person__Post` if the edge type has several tables.
  std::string table_name;
  /// The tables of the edge type are `table_count` consecutive members of Schema::edge_types().
  std::size_t first_table = 0;
  std::size_t table_count = 1;
  /// Index into Document::declarations. Not set in a schemaless graph.
  std::size_t declaration = 0;
};

}  // namespace braid::schema
