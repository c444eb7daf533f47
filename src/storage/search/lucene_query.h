// SPDX-License-Identifier: Apache-2.0
// Parses the classic query syntax of Lucene (docs/user/queries/search.md).
// Layer: search. Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::search {

struct LuceneQuery {
  enum class Kind : std::uint8_t { group, term, phrase, fuzzy, wildcard, pattern, range };
  enum class Role : std::uint8_t { optional, required, prohibited };
  struct Bound {
    std::string text;
    bool is_inclusive = false;
  };

  Kind kind = Kind::group;
  /// In the group around it.
  Role role = Role::optional;
  /// Null: all properties of the index.
  std::shared_ptr<const std::string> field = nullptr;
  /// Without escapes, except in a pattern.
  std::string text = {};
  /// The offsets in `text` of each `*` and `?` that was not escaped.
  std::vector<std::size_t> wildcards = {};
  /// The edits of a fuzzy term, or the slop of a phrase.
  std::uint32_t distance = 0;
  std::optional<Bound> low = {};
  std::optional<Bound> high = {};
  double boost = 1;
  std::vector<LuceneQuery> clauses = {};
};

/// Errors: `type_error` {offset} for wrong syntax, and `resource_limit`.
Result<LuceneQuery> parse_lucene(std::string_view text);

}  // namespace braid::search
