// SPDX-License-Identifier: Apache-2.0
// Text by code points. All functions require valid UTF-8.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/utf8.h"

namespace braid::functions {

using base::starts_character;
std::int64_t count_characters(std::string_view text);
/// The size in bytes of the first `count` characters, or of all if there are fewer.
std::size_t prefix_bytes(std::string_view text, std::int64_t count);
/// Requires: `text` is not empty.
std::string_view last_character(std::string_view text);
bool is_white_space(std::string_view character);

/// Full case mappings without locale rules. The result has at most three times the bytes.
std::string upper_case(std::string_view text);
std::string lower_case(std::string_view text);

}  // namespace braid::functions
