// SPDX-License-Identifier: Apache-2.0
// Reads a value as a time, so that rows match however their times are written.
// Layer: load.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "braid/input.h"
#include "storage/schema/load_declaration.h"

namespace braid::write {

/// Milliseconds since 1970. A schemaless graph gets one time as a date from a file, as text from a
/// frame, and without a zone from Parquet.
std::optional<std::int64_t> instant_in(const Value* value, const schema::NamedDeclaration* plan,
                                       const std::string& column, DateOrder assumed);

}  // namespace braid::write
