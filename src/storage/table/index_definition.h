// SPDX-License-Identifier: Apache-2.0
// Which secondary indexes a table has, and the keys of a row in each (docs/formats/indexes.md).
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/value.h"
#include "storage/schema/types.h"
#include "storage/state/state.h"
#include "storage/table/effects.h"

namespace braid::table {

/// Stored keys are truncated to this length. Readers compare the rest in the rows.
inline constexpr std::size_t kIndexKeyBytesMax = 256;

struct IndexDefinition {
  enum class Kind : std::uint8_t {
    id_order,    ///< a key of one String, which is the row id and needs no entries
    declared,    ///< `@index`
    constraint,  ///< any other `@key`, or `@unique`
    schemaless,  ///< all labels and properties
  };
  Kind kind = Kind::declared;
  /// A hash of the property ids, so it is the same after a rename.
  std::uint64_t id = 0;
  /// Positions in RecordType::properties.
  std::vector<std::size_t> properties;

  /// Whether a commit writes entries for its rows to the state store.
  bool is_in_state() const { return kind == Kind::declared || kind == Kind::schemaless; }
  bool has_files() const { return kind != Kind::id_order; }
};

/// In the order of their kinds; no two have the same properties.
std::vector<IndexDefinition> indexes_of(const schema::RecordType& type);
/// An index that no commit maintains, so that it exists only once a lookup has needed it.
/// Requires: the typed table has these properties, and none is a vector.
IndexDefinition undeclared_index(const schema::RecordType& type,
                                 const std::vector<std::string>& properties);

/// Of a schemaless table: the key of a label or edge type, and the start of a property's keys.
std::string label_key(std::string_view label);
std::string property_key_prefix(std::string_view name);

/// A key is `head` followed by `tail`. The head names a label or property, or is empty.
using KeyVisitor = std::function<void(std::string_view head, std::string_view tail)>;
/// Visits the keys of a row, truncated to `size_max`. Reads only the values of the index.
void for_each_key(const IndexDefinition& index, const std::vector<Value>& values,
                  std::size_t size_max, const KeyVisitor& visit);

/// Appends the state store entries of a live row. With `change`, of which it is the row, those of
/// the kept keys are left out (kept_keys.h).
void append_index_entries(const IndexDefinition& index, TableId table, const RowImage& row,
                          RecordPlace place, std::vector<state::StateWrite>& writes,
                          const RowChange* change = nullptr);
/// Whether for_each_key() gives a schemaless row this stored key.
bool has_schemaless_key(const RowImage& row, std::string_view key);

}  // namespace braid::table
