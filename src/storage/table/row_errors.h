// SPDX-License-Identifier: Apache-2.0
// The errors for rows that violate a constraint.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/table/validators.h"

namespace braid::table {

/// `constraint_violation` with the details of row_error().
Error row_violation(std::string constraint, std::string message, const RowRef& row);

/// The errors of validate_image(). `unique` is an index into the type's uniques, and `which` is
/// "from" or "to".
Error not_unique(const RowRef& row, std::uint32_t unique, const std::string& holder);
Error missing_endpoint(const RowRef& edge, const schema::NodeType& node_type, std::string_view id,
                       std::string_view which);
Error removed_endpoint(const schema::Schema& schema, const schema::EdgeType& type,
                       const RowImage& edge, bool is_source);
Error wrong_cardinality(const RowRef& row, const schema::EdgeType& type,
                        const schema::NodeType& from, std::string_view source,
                        std::uint64_t degree);

}  // namespace braid::table
