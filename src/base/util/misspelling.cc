// SPDX-License-Identifier: Apache-2.0
#include "base/util/misspelling.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <vector>

#include "base/util/ascii.h"

namespace braid::base {
namespace {

using NameWords = std::vector<std::string>;

/// In lower case. A word ends at a separator, and before a capital that follows a small letter.
NameWords words_of_name(std::string_view name) {
  NameWords words(1);
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool is_separator = name[i] == '_' || name[i] == '-' || name[i] == ' ';
    const bool is_hump =
        i > 0 && to_lower(name[i]) != name[i] && name[i - 1] >= 'a' && name[i - 1] <= 'z';
    if ((is_separator || is_hump) && !words.back().empty()) words.emplace_back();
    if (!is_separator) words.back() += to_lower(name[i]);
  }
  if (words.back().empty()) words.pop_back();
  if (words.size() > 1 && words.front() == "is") words.erase(words.begin());
  return words;
}

std::string joined_words(std::span<const std::string> words) {
  return std::accumulate(words.begin(), words.end(), std::string());
}

bool is_numbered_form(std::string written, std::string meant) {
  const auto is_number = [](char letter) { return letter >= '0' && letter <= '9'; };
  std::erase_if(meant, is_number);
  return std::erase_if(written, is_number) > 0 && written == meant;
}

bool is_plural_of(const std::string& plural, const std::string& one) {
  return plural == one + "s" || plural == one + "es" ||
         (one.ends_with('y') && plural == one.substr(0, one.size() - 1) + "ies");
}

/// Such as `invalid` of `valid`, and `started` of `start`.
bool is_derived_word(std::string_view longer, std::string_view shorter) {
  const std::size_t added = longer.size() - shorter.size();
  if (longer.ends_with(shorter) &&
      is_one_of(longer.substr(0, added),
                {"co", "de", "ex", "il", "im", "in", "ir", "no", "re", "un"}))
    return true;
  return longer.starts_with(shorter) &&
         is_one_of(longer.substr(shorter.size()), {"ed", "ee", "er", "ly", "or"});
}

/// Such as `expired` of `expire` or `expires`.
bool is_participle_of(const std::string& written, const std::string& meant) {
  if (!written.ends_with("ed")) return false;
  const std::string stem = written.substr(0, written.size() - 1);
  return meant == stem || meant == stem + "s";
}

/// Two letters that are replaced usually give another word, as `deleted` and `related` do.
bool is_slip_of(const std::string& longer, const std::string& shorter) {
  constexpr std::size_t kLettersForTwoOmissions = 6;
  constexpr std::size_t kLettersForTwoSlips = 9;
  if (is_plural_of(longer, shorter)) return true;
  if (shorter.empty() || is_derived_word(longer, shorter)) return false;
  const std::size_t omitted = longer.size() - shorter.size();
  const std::size_t distance = misspelling_distance(longer, shorter);
  if (distance == 1)
    return longer.size() > 2 || omitted == 1 || std::ranges::is_permutation(longer, shorter);
  if (distance != 2) return false;
  if (longer.size() >= kLettersForTwoSlips) return true;
  return longer.size() >= kLettersForTwoOmissions &&
         (omitted == 2 || std::ranges::is_permutation(longer, shorter));
}

}  // namespace

bool may_misspell(std::string_view written, std::string_view meant) {
  // Libraries mark their own names in this way, as in `__Entity__`.
  if (written == meant || (written.starts_with("__") && !meant.starts_with('_'))) return false;
  const NameWords left = words_of_name(written);
  const NameWords right = words_of_name(meant);
  if (joined_words(left) == joined_words(right)) return true;
  if (written.size() < 2 || meant.size() < 2) return false;
  if (is_numbered_form(joined_words(left), joined_words(right))) return false;
  // The words that both have do not make the others more alike.
  std::span<const std::string> one = left;
  std::span<const std::string> other = right;
  while (!one.empty() && !other.empty() && one.front() == other.front()) {
    one = one.subspan(1);
    other = other.subspan(1);
  }
  while (!one.empty() && !other.empty() && one.back() == other.back()) {
    one = one.first(one.size() - 1);
    other = other.first(other.size() - 1);
  }
  if (is_participle_of(joined_words(one), joined_words(other))) return false;
  std::string longer = joined_words(one);
  std::string shorter = joined_words(other);
  if (longer.size() < shorter.size()) longer.swap(shorter);
  // A whole word more, as in `embedding_v2`, is no slip.
  if (one.size() != other.size() && longer.size() > shorter.size() + 1) return false;
  return is_slip_of(longer, shorter);
}

}  // namespace braid::base
