// SPDX-License-Identifier: Apache-2.0
// What Braid needs to know of a SQL text before the worker parses it.
// Layer: sql. Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::sql {

inline constexpr std::size_t kTextBytesMax = std::size_t{16} << 20U;

/// Decided by the main keyword; the worker checks it again. Fails for a text that is too long, is
/// not UTF-8 or has a zero byte.
Result<bool> is_write(std::string_view text);

/// The words and quoted names that stand where a table can.
std::set<std::string> possible_tables(std::string_view text);

/// The position of the token that starts at `byte`.
SourceSpan span_at(std::string_view text, std::size_t byte);

}  // namespace braid::sql
