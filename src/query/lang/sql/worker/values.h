// SPDX-License-Identifier: Apache-2.0
// Converts between the values of Braid and of DuckDB. Every value that enters or leaves SQL passes
// through here, and one that the other side cannot hold is an error. A TIMESTAMP is in UTC.
// Threads: pure functions.
#pragma once

#include <duckdb.hpp>
#include <duckdb/common/exception/conversion_exception.hpp>

#include "query/lang/sql/protocol.h"

namespace braid::sql {

namespace db = ::duckdb;

inline constexpr const char* kFarTime = "far_time";

/// The greatest DateTime and its negative stand for infinity and -infinity.
bool fits_timestamp(DateTime time);
/// The error for a time that does not fit has the extra information kFarTime.
db::timestamp_t to_timestamp(DateTime time);
/// As the type that holds it exactly. Requires: no list, vector or object.
db::Value to_duckdb(const Value& scalar);
/// A value of a table, for a vector of the column's type.
db::Value to_cell(const Value& value, const db::LogicalType& column);

/// For a result or a property. Decimals become floats, times are cut to milliseconds, and JSON is
/// parsed.
Value to_result(const db::Value& value);
/// The `kind` and `shape` of the values that to_result() makes of this type.
Message describe_result(const db::LogicalType& type);
/// For a user table, without loss: a type that Braid lacks becomes text that casts back to it.
Value to_stored(const db::Value& value);

/// Replaces the casts to TIMESTAMP that change the instant, as by dropping the offset of a text.
void register_timestamp_casts(db::ClientContext& context);

}  // namespace braid::sql
