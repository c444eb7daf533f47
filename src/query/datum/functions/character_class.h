// SPDX-License-Identifier: Apache-2.0
// The character classes of regular expressions. Internal to the layer.
// Layer: datum. Threads: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace braid::functions {

/// The union of some ranges and Unicode properties, or its complement.
struct CharacterClass {
  /// Inclusive.
  std::vector<std::pair<char32_t, char32_t>> ranges = {};
  /// As RE2 writes them: `\p{Lu}` or `\P{Lu}`.
  std::vector<std::string> properties = {};
  bool is_negated = false;

  /// `bounds`: the first and last character of each range.
  static CharacterClass of(std::u32string_view bounds);
  /// What Java's `\p{name}` stands for. A name that RE2 does not know makes text() invalid.
  static CharacterClass named(std::string_view name, bool ignores_case);
  /// What `[:name:]` stands for.
  static std::optional<CharacterClass> posix(std::string_view name, bool ignores_case);

  CharacterClass negated() const { return {ranges, properties, !is_negated}; }
  /// Requires: this class is not negated. False if RE2 has no way to write the union.
  [[nodiscard]] bool add(CharacterClass other);
  void add_range(char32_t first, char32_t last, bool ignores_case);
  /// In RE2's syntax.
  std::string text() const;
};

}  // namespace braid::functions
