// SPDX-License-Identifier: Apache-2.0
// Splits text into words with ICU, and stems them with Snowball (docs/user/queries/search.md).
// Layer: search. Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/schema/text_analyzers.h"

struct sb_stemmer;
struct UBreakIterator;

namespace braid::search {

/// Longer words are truncated.
inline constexpr std::size_t kWordBytesMax = 255;

/// The stem of a stop word is this byte and the word, so it equals no other stem.
inline constexpr char kStopMark = '\x01';

/// Sorted.
std::span<const std::string_view> stop_words();

/// Most analyzers put both forms in lower case.
struct Word {
  std::string text;
  std::string stem;
  bool is_stop_word = false;
};

class Analyzer {
 public:
  /// `language`: that of `@fulltext`, or schema::TextAnalyzer::language.
  static Result<Analyzer> make(std::string_view language);
  /// Changes with the rules here and with the version of ICU.
  static std::uint32_t version();

  /// Replaces `tokens` by the words of a UTF-8 text, as it spells them.
  Status split(std::string_view text, std::vector<std::string_view>& tokens);
  Result<Word> analyze(std::string_view token);
  /// Folds case and accents as analyze() does.
  Result<std::string> normalize(std::string_view text) const;
  bool folds_case() const { return rules_.folds_case(); }
  /// Whether it belongs to a named index. That stores no stop words, and treats a text without
  /// other words as null.
  bool is_named() const { return !rules_.name.empty(); }

 private:
  struct Close {
    void operator()(sb_stemmer* stemmer) const;
    void operator()(UBreakIterator* breaker) const;
  };

  Status split_words(std::string_view text, std::vector<std::string_view>& tokens);
  Status split_at_spaces(std::string_view text, std::vector<std::string_view>& tokens);
  /// For letters and digits without spaces, such as a Chinese or Thai sentence.
  Status split_run(std::string_view run, std::vector<std::string_view>& tokens);

  schema::TextAnalyzer rules_;
  std::unique_ptr<sb_stemmer, Close> stemmer_;
  std::unique_ptr<UBreakIterator, Close> breaker_;
};

}  // namespace braid::search
