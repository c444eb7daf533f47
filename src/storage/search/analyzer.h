// SPDX-License-Identifier: Apache-2.0
// Splits text into words with ICU, and stems them with Snowball (docs/user/search.md).
// Layer: search. Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

struct sb_stemmer;
struct UBreakIterator;

namespace braid::search {

/// Longer words are truncated.
inline constexpr std::size_t kWordBytesMax = 255;

/// The stem of a stop word is this byte and the word, so it equals no other stem.
inline constexpr char kStopMark = '\x01';

/// Both forms are in lower case, and their Latin letters have no accents.
struct Word {
  std::string text;
  std::string stem;
  bool is_stop_word = false;
};

class Analyzer {
 public:
  static Result<Analyzer> make(std::string_view language);
  /// Changes with the rules here and with the version of ICU.
  static std::uint32_t version();

  /// Replaces `tokens` by the words of a UTF-8 text, as it spells them.
  Status split(std::string_view text, std::vector<std::string_view>& tokens);
  Result<Word> analyze(std::string_view token);

 private:
  struct Close {
    void operator()(sb_stemmer* stemmer) const;
    void operator()(UBreakIterator* breaker) const;
  };

  /// For letters and digits without spaces, such as a Chinese or Thai sentence.
  Status split_run(std::string_view run, std::vector<std::string_view>& tokens);

  bool has_stop_words_ = false;
  std::unique_ptr<sb_stemmer, Close> stemmer_;
  std::unique_ptr<UBreakIterator, Close> breaker_;
};

/// The Levenshtein distance to one word, in code points.
class EditDistance {
 public:
  explicit EditDistance(std::string_view word);
  bool is_within(std::string_view other, std::size_t edits);

 private:
  std::u32string word_;
  std::u32string other_;
  std::vector<std::size_t> row_;
};

}  // namespace braid::search
