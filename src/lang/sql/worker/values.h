// SPDX-License-Identifier: Apache-2.0
// Converts between the values of Braid and of DuckDB.
// Threads: pure functions.
#pragma once

#include <duckdb.hpp>

#include "lang/sql/protocol.h"

namespace braid::sql {

namespace db = ::duckdb;

db::Value to_duckdb(const Value& value);
/// For a result. Decimals become floats, and times are cut to milliseconds.
Value to_result(const db::Value& value);
/// For storage, without loss: a type that Braid lacks becomes text that casts back to it.
Value to_stored(const db::Value& value);

}  // namespace braid::sql
