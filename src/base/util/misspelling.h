// SPDX-License-Identifier: Apache-2.0
// Tells a misspelt label, edge type or property from a name that differs on purpose. It is stricter
// than similar_name.h, because statements and policies are refused by it.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/similar_name.h"

namespace braid::base {

/// Whether the names differ only in case and separators, in a plural, in a leading `is`, or by a
/// slip within a word. A number in `written`, a prefix such as `in` or `un`, and a suffix such as
/// `ed` make another name.
bool may_misspell(std::string_view written, std::string_view meant);

/// The first of the nearest names that `written` may misspell.
template <class Names>
std::optional<std::string> misspelt_name(std::string_view written, const Names& names) {
  std::optional<std::string> best;
  for (const std::string_view name : names) {
    if (may_misspell(written, name) &&
        (!best || misspelling_distance(written, name) < misspelling_distance(written, *best)))
      best = name;
  }
  return best;
}

}  // namespace braid::base
