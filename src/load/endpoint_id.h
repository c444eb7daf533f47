// SPDX-License-Identifier: Apache-2.0
// Converts the ways to write an edge's endpoint to the id of its node.
// Layer: load.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace braid::load {

/// The id for a JSON number; nothing unless a 64-bit integer property would accept it.
std::optional<std::string> integer_key_id(std::string_view number);

/// The id for a JSON array of strings, integers and booleans; nothing for any other text.
/// Requires: UTF-8.
std::optional<std::string> composite_key_id(std::string_view array);

}  // namespace braid::load
