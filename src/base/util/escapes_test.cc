// SPDX-License-Identifier: Apache-2.0
#include "base/util/escapes.h"

#include <gtest/gtest.h>

#include "base/util/source_span.h"

namespace braid::base {
namespace {

TEST(Escapes, GiveTheirCodePointAndSize) {
  const auto decoded = [](std::string_view text) {
    const CodePoint point = decode_escape(text, "n\"xuU");
    return std::pair(point.value, point.size);
  };
  EXPECT_EQ(decoded(R"(\nx)"), std::pair(U'\n', 2UL));
  EXPECT_EQ(decoded(R"(\"x)"), std::pair(U'"', 2UL));
  EXPECT_EQ(decoded(R"(\xe9x)"), std::pair(U'é', 4UL));
  EXPECT_EQ(decoded(R"(\u20ACx)"), std::pair(U'€', 6UL));
  EXPECT_EQ(decoded(R"(\uD83D\uDE00x)"), std::pair(U'😀', 12UL));
  EXPECT_EQ(decoded(R"(\U0001F600x)"), std::pair(U'😀', 10UL));
}

TEST(Escapes, MalformedOnesHaveNoSize) {
  for (const char* const text :
       {"", "\\", R"(\t)", R"(\u12)", R"(\u12G4)", R"(\u-123)", R"(\uD83D)", R"(\uD83D\u)",
        R"(\uD83D\u0041)", R"(\uDE00)", R"(\U00110000)"})
    EXPECT_EQ(decode_escape(text, "nuU").size, 0U) << text;
}

TEST(SourceSpans, CountCodePointsAndEveryKindOfLineEnd) {
  constexpr std::string_view kText = "a\r\nb\rc\né!";
  EXPECT_EQ(place_after(kText, kText.size() - 1), (SourceSpan{4, 2, 9, 0}));
  EXPECT_EQ(place_after(kText, 99, place_after(kText, 3)), (SourceSpan{4, 3, 10, 0}));
}

}  // namespace
}  // namespace braid::base
