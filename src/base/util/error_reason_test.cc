// SPDX-License-Identifier: Apache-2.0
#include "base/util/error_reason.h"

#include <gtest/gtest.h>

namespace braid::base {
namespace {

constexpr SourceSpan kSpan{.line = 2, .column = 3, .byte = 9, .length = 1};

Error deposed() {
  return Error(ErrorCode::fenced, "taken", {{"a", "1"}, {"b", "2"}, {"a", "3"}})
      .at(kSpan)
      .because(ErrorReason::kDeposed);
}

TEST(ErrorReason, NewErrorThenNoReason) {
  EXPECT_EQ(Error(ErrorCode::fenced, "taken").reason(), ErrorReason::kNone);
}

TEST(ErrorReason, PrintedThenNotShown) {
  EXPECT_EQ(to_string(deposed()), "fenced: taken {a=1, b=2, a=3}");
}

TEST(ErrorReason, CopiedThenKept) {
  const Error error = deposed();
  for (const Error& copy :
       {error.with("c", "4"), error.prefixed("write"), error.at({}), rewritten(error, "lost", {}),
        without_detail(error, "a"), without_span(error)}) {
    EXPECT_EQ(copy.reason(), ErrorReason::kDeposed) << to_string(copy);
  }
}

TEST(ErrorReason, DetailRemovedThenSpanAndOtherDetailsStay) {
  const Error copy = without_detail(deposed(), "a");
  EXPECT_EQ(to_string(copy), "fenced: taken {b=2}");
  EXPECT_EQ(copy.span(), kSpan);
}

TEST(ErrorReason, SpanRemovedThenTextStays) {
  const Error copy = without_span(deposed());
  EXPECT_EQ(to_string(copy), "fenced: taken {a=1, b=2, a=3}");
  EXPECT_FALSE(copy.span().has_value());
}

}  // namespace
}  // namespace braid::base
