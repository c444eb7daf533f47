// SPDX-License-Identifier: Apache-2.0
// What single words of a command line mean. Each answers nothing for what it does not understand.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"

namespace braid::ops {

inline constexpr double kSecondsMax = 86'400;

/// Digits with an optional fraction: neither `nan`, `inf`, `1e3` nor a hexadecimal number.
std::optional<double> seconds_of(std::string_view word);
std::optional<std::uint64_t> count_of(std::string_view word);
/// "3:17": an epoch from 1, and a token.
std::optional<Fence> fence_of(std::string_view word);
/// "30d", "12h", "45m", "10s" in milliseconds; at most a hundred years.
std::optional<std::int64_t> duration_of(std::string_view word);
/// "512M", "4G" in bytes; at most a pebibyte.
std::optional<std::uint64_t> memory_of(std::string_view word);
/// A commit's id, or a time as values are written: 2026-12-17, 2026-12-17T06:00:00Z.
bool read_at(std::string_view word, ReadAt& at);
/// Splits a line at spaces and tabs. Single or double quotes group words; within double quotes a
/// backslash escapes a double quote or a backslash. Nothing if a quote is not closed.
std::optional<std::vector<std::string>> split_words(std::string_view line);

/// `names` are in the order of the enumeration. The first value stands for any other name.
template <class Enum>
Enum enum_named(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? Enum{} : static_cast<Enum>(found - names.begin());
}

}  // namespace braid::ops
