// SPDX-License-Identifier: Apache-2.0
#include "storage/search/similar_words.h"

#include <algorithm>
#include <random>

#include <gtest/gtest.h>

namespace braid::search {
namespace {

/// The optimal string alignment distance, by its definition.
std::size_t edits_between(std::string_view a, std::string_view b, bool allows_swaps) {
  if (a.empty() || b.empty()) return a.size() + b.size();
  const auto rest = [&](std::size_t i, std::size_t j) {
    return edits_between(a.substr(i), b.substr(j), allows_swaps);
  };
  if (a[0] == b[0]) return rest(1, 1);
  const bool is_swap = allows_swaps && a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0];
  return 1 + std::min({rest(0, 1), rest(1, 0), rest(1, 1), is_swap ? rest(2, 2) : SIZE_MAX});
}

std::vector<std::string> sorted_words(std::size_t count, unsigned letters, unsigned length_max) {
  std::mt19937 random(static_cast<unsigned>(count));
  std::vector<std::string> words(count);
  for (std::string& word : words) {
    for (auto left = random() % (length_max + 1); left > 0; --left)
      word += static_cast<char>('a' + (random() % letters));
  }
  std::ranges::sort(words);
  return words;
}

/// Keeps the order.
std::string with_wide_letters(std::string_view word) {
  constexpr const char* kLetters[] = {"a", "é", "ê", "中", "😀"};
  std::string out;
  for (const char letter : word) out += kLetters[letter - 'a'];
  return out;
}

TEST(SimilarWords, AreThoseWithinTheDistance) {
  const std::vector<std::string> words = sorted_words(400, 5, 5);
  std::vector<std::string> spelled;
  std::ranges::transform(words, std::back_inserter(spelled), with_wide_letters);
  const auto word_at = [&](std::uint32_t i) { return std::string_view(spelled[i]); };
  std::size_t round = 0;
  for (const std::string& wanted : sorted_words(120, 5, 6)) {
    const std::size_t edits = ++round % 4;
    const bool allows_swaps = round % 3 != 0;
    std::vector<std::uint32_t> expected;
    for (std::uint32_t i = 0; i < words.size(); ++i) {
      if (edits_between(wanted, words[i], allows_swaps) <= edits) expected.push_back(i);
    }
    const auto found =
        find_similar({with_wide_letters(wanted), edits, allows_swaps}, 400, word_at, table::go_on);
    EXPECT_TRUE(std::ranges::equal(*found, expected, {}, &SimilarWord::position)) << wanted;
  }
}

TEST(SimilarWords, ReadsGrowMuchMoreSlowlyThanTheDictionary) {
  const auto reads_among = [](std::uint32_t count) {
    std::vector<std::string> words = sorted_words(count, 26, 12);
    words.erase(std::ranges::unique(words).begin(), words.end());
    count = static_cast<std::uint32_t>(words.size());
    std::size_t reads = 0;
    const auto word_at = [&](std::uint32_t i) {
      ++reads;
      return std::string_view(words[i]);
    };
    EXPECT_TRUE(find_similar({"marygold", 1, true}, count, word_at, table::go_on)->empty());
    return reads;
  };
  EXPECT_LT(reads_among(200'000), 3 * reads_among(20'000));
}

}  // namespace
}  // namespace braid::search
