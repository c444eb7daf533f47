// SPDX-License-Identifier: Apache-2.0
// The properties by which a row is known: those of MERGES AS KEY, IS KEY or @key.
// Layer: table. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/schema/schema.h"
#include "storage/table/change_set.h"

namespace braid::table {

struct DeclaredKey {
  /// A label or an edge type.
  std::string label;
  std::vector<std::string> properties;
  /// No two rows of one commit have the same values.
  bool is_unique = false;
};

/// It omits the @key of an edge type.
std::vector<DeclaredKey> declared_keys(schema::TypeRef type);

/// Null if the row lacks it.
const Value& property_named(const schema::RecordType& type, const RowImage& row,
                            std::string_view name);

/// Nullopt if the row lacks the label or one of the values.
std::optional<std::vector<Value>> key_values(const schema::RecordType& type, const DeclaredKey& key,
                                             const RowImage& row);

/// It is the same for values that compare equal.
std::string key_bytes(std::span<const Value> values);

/// Mark::row of the kJoined mark that leads from a key to the absorbed node that had it.
std::uint64_t alias_hash(std::uint64_t salt, const DeclaredKey& key, std::span<const Value> values);

}  // namespace braid::table
