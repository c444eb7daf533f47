// SPDX-License-Identifier: Apache-2.0
// The analyzers of named full-text indexes, under Neo4j's names
// (docs/user/queries/search.md). Layer: schema. Threads: immutable.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace braid::schema {

struct TextAnalyzer {
  enum class Tokens : std::uint8_t {
    alphanumeric,  ///< runs of letters and digits
    words,         ///< the same, joined as in snake_case, can't and 3.14
    addresses,     ///< words, but a URL or an email address is one token
    letters,
    pairs,  ///< words, but each two adjacent characters of Chinese, Japanese and Korean
    whitespace,
    whole,
  };

  std::string_view name;
  std::string_view description = {};
  Tokens tokens = Tokens::words;
  bool has_stop_words = false;
  bool folds_accents = false;
  /// Snowball's name, or empty.
  std::string_view stemmer = {};
  /// What language_of_analyzer() returns. It differs from every language of `@fulltext`.
  std::string language = {};

  bool folds_case() const { return tokens < Tokens::whitespace; }
};

/// What Cypher stores for `cjk`. Stored indexes with that name have the analysis of `standard`.
inline constexpr std::string_view kPairsAnalyzer = "cjk-bigrams";
inline std::string_view stored_analyzer(std::string_view name) {
  return name == "cjk" ? kPairsAnalyzer : name;
}
inline std::string_view shown_analyzer(std::string_view name) {
  return name == kPairsAnalyzer ? "cjk" : name;
}

/// Sorted by name.
std::span<const TextAnalyzer> text_analyzers();
/// The languages of `@fulltext`.
std::span<const std::string_view> search_languages();

}  // namespace braid::schema
