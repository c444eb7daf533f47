// SPDX-License-Identifier: Apache-2.0
// Some models want a prefix before each document and each query. Vectors with different prefixes
// cannot be compared, so the prefixes are part of the model that a schema records:
// NAME;document=TEXT;query=TEXT, with `;`, `%` and control characters as %XX.
// Threads: pure functions.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace braid::embedding {

/// In the order of Role.
using Prefixes = std::array<std::string, 2>;

struct PrefixedModel {
  std::string name;
  /// Nothing if the text states none, not even an empty one.
  std::optional<Prefixes> prefixes = {};

  static PrefixedModel parse(std::string_view text);
  std::string text() const;
};

/// What the model's maker asks for, if that is known. Such a model has no field for the role.
std::optional<Prefixes> known_prefixes(std::string_view name);

}  // namespace braid::embedding
