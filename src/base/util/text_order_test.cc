// SPDX-License-Identifier: Apache-2.0
#include "base/util/text_order.h"

#include <string>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

std::vector<std::size_t> order_of(const std::vector<std::string>& texts) {
  return order_of_texts(texts.size(), [&](std::size_t i) { return std::string_view(texts[i]); });
}

TEST(TextOrder, OfNothingIsEmpty) { EXPECT_TRUE(order_of({}).empty()); }

TEST(TextOrder, BytesCountAsUnsignedAndAPrefixComesFirst) {
  EXPECT_EQ(order_of({"a\xFF", "ab", "a", std::string("a\0", 2), ""}),
            (std::vector<std::size_t>{4, 2, 3, 1, 0}));
}

TEST(TextOrder, EqualTextsKeepTheirOrder) {
  EXPECT_EQ(order_of({"b", "a", "b", "a"}), (std::vector<std::size_t>{1, 3, 0, 2}));
}

// Texts of two letters and all lengths up to beyond what is compared as numbers, with a common
// beginning and without: as std::stable_sort orders them.
TEST(TextOrder, IsThatOfTheTexts) {
  for (const std::string beginning : {"", "the same in all "}) {
    std::vector<std::string> texts;
    std::uint32_t bits = 1;
    for (std::size_t i = 0; i < 3'000; ++i) {
      std::string text = beginning;
      for (std::size_t size = i % 40; size > 0; --size) {
        bits = bits * 1'664'525 + 1'013'904'223;
        text += (bits >> 28) == 0 ? '\0' : 'x';  // mostly alike: the first difference comes late
      }
      texts.push_back(text);
    }
    std::vector<std::size_t> expected(texts.size());
    for (std::size_t i = 0; i < expected.size(); ++i) expected[i] = i;
    std::stable_sort(expected.begin(), expected.end(),
                     [&](std::size_t a, std::size_t b) { return texts[a] < texts[b]; });
    EXPECT_EQ(order_of(texts), expected);
  }
}

}  // namespace
}  // namespace braid::base
