// SPDX-License-Identifier: Apache-2.0
// The keys that identify the rows of a label or edge type in a schemaless graph: that of its load
// plan, and those of its unique and key constraints.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/history.h"
#include "storage/schema/schema.h"

namespace braid::engine {

/// As RowName::type, it selects a schemaless row by its id alone.
inline constexpr std::string_view kAnyLabel = "*";

/// Requires: the schema is schemaless.
const schema::RecordType& schemaless_table(const schema::Schema& schema, bool is_edge);

class LabelKeys {
 public:
  struct Key {
    std::vector<std::string> properties;
    /// The position of its constraint in RecordType::uniques, under the schema that was added
    /// first.
    std::optional<std::uint32_t> unique = {};
  };
  /// One way to read a text as a key. The text `7`, for example, is a number or a string.
  struct Reading {
    const Key* key;
    std::vector<Value> values;
    /// It is among tuples_of() a row that has these values.
    std::string tuple;
  };

  /// `label` may be several labels joined by ":", as a diff prints them.
  LabelKeys(const std::string& label, bool is_edge);
  /// Adds the keys that a schemaless schema declares. Earlier readings become invalid.
  void add(const schema::Schema& schema);

  /// True for kAnyLabel, and for the names that a diff gives a node without labels.
  bool is_any() const { return labels_.empty(); }
  /// Whether a row with these labels, or with this edge type, has the label.
  bool fits(std::span<const std::string> labels) const;

  std::vector<Reading> readings_of(std::string_view text) const;
  /// One for each key whose properties the row has.
  std::vector<std::string> tuples_of(const Value::Object& properties) const;
  /// The ids that a load gives the key in the ID spaces of the label.
  std::set<std::string> spaced_ids(const std::string& text) const;

 private:
  void add_key(Key key);

  /// The label as written, and then its parts if it has several.
  std::vector<std::string> labels_;
  bool is_edge_;
  std::vector<Key> keys_;
  std::set<std::string> spaces_;
};

}  // namespace braid::engine
