// SPDX-License-Identifier: Apache-2.0
// The types of computed values.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "query/lang/cypher/scope.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// Of a library function, operator or aggregate. `declared`: what its definition says.
StaticType result_type(std::string_view name, TypeSet declared,
                       std::span<const StaticType> arguments);
/// Of `owner.name`.
StaticType member_type(const schema::Schema& schema, const StaticType& owner,
                       std::string_view name);
/// Nothing unless all values are scalars of one kind, or lists of these.
std::optional<columnar::PropertyType> column_type(const StaticType& type);

}  // namespace braid::cypher
