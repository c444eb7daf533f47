// SPDX-License-Identifier: Apache-2.0
// The JSON that APOC reads (docs/languages/apoc.md): it may have comments, single quotes, names
// without quotes, a backslash before any character, NaN and infinities.
// Layer: datum. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace braid::functions {

/// Returns the same values as strict JSON, apart from NaN, Infinity and -Infinity. It validates
/// nothing: a malformed text stays malformed, and strict JSON stays as it is. The result has at
/// most three times the bytes.
std::string rewrite_lenient_json(std::string_view text);

}  // namespace braid::functions
