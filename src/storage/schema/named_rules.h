// SPDX-License-Identifier: Apache-2.0
// The rules of named declarations, and what they add to the tables of a schema.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/schema/schema.h"

namespace braid::schema {

inline constexpr std::size_t kNamedDeclarationsMax = 16'384;
/// Of the labels of one declaration, and of its properties.
inline constexpr std::size_t kNamedMembersMax = 256;

/// The rules that do not depend on the rest of the schema. Errors: `type_error`.
Status check_named(const NamedDeclaration& declaration);

/// The tables whose rows can have a label or edge type, as Cypher spells it.
std::vector<const RecordType*> tables_with_label(const Schema& schema, bool is_edge,
                                                 std::string_view label);

/// The unique tuples and the indexes that the type itself declares.
inline std::vector<std::vector<Member>> own_uniques(const RecordType& type) {
  const auto count = static_cast<std::ptrdiff_t>(type.uniques.size() - type.named_unique_count);
  return {type.uniques.begin(), std::next(type.uniques.begin(), count)};
}
inline std::span<const std::vector<Member>> own_indexes(const RecordType& type) {
  return {type.indexes.data(), type.indexes.size() - type.named_index_count};
}

/// The members of a constraint or range index in one of its tables.
std::vector<Member> members_of(const NamedDeclaration& declaration, const RecordType& type);
/// The position in RecordType::uniques for one of RecordType::unique_serials.
inline std::uint32_t unique_with_serial(const RecordType& type, std::uint64_t serial) {
  return static_cast<std::uint32_t>(
      type.unique_serials.partition_point([serial](std::uint64_t each) { return each < serial; }));
}
/// The first named constraint that asks for one of RecordType::uniques, or nullptr.
const NamedDeclaration* owner_of_unique(const RecordType& type, std::size_t unique);
/// Whether a row that is valid in `before` may break a named value constraint of `after`.
bool has_new_value_constraint(const RecordType& before, const RecordType& after);

}  // namespace braid::schema
