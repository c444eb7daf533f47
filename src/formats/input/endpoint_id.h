// SPDX-License-Identifier: Apache-2.0
// Converts the ways to write an edge's endpoint to the id of its node.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "formats/input/value_context.h"
#include "storage/table/endpoint_ids.h"

namespace braid::load {

/// The id for a JSON number; nothing unless a 64-bit integer property would accept it.
std::optional<std::string> integer_key_id(std::string_view number);

/// The id for a JSON array of strings, numbers and booleans; nothing for any other text.
/// Requires: UTF-8.
std::optional<std::string> composite_key_id(std::string_view array);

/// Reads the dates and times of a key as those of a property. Digits are an id, unless
/// `has_numbers` and the load states their unit. The context must outlive the reader.
table::KeyTimeReader key_time_reader(const ValueContext& context, bool has_numbers);

}  // namespace braid::load
