// SPDX-License-Identifier: Apache-2.0
#include "base/util/warnings.h"

#include <string_view>
#include <vector>

#include <gmock/gmock.h>

namespace braid::base {
namespace {

std::vector<std::string_view> codes_of_class(warning_codes::Class kind) {
  std::vector<std::string_view> codes;
  for (const warning_codes::Row& row : warning_codes::kRows) {
    if (row.kind == kind) codes.push_back(row.code);
  }
  return codes;
}

TEST(WarningTable, EachCodeHasOneRow) {
  for (const warning_codes::Row& row : warning_codes::kRows)
    EXPECT_EQ(find_warning(row.code), &row) << row.code;
}

TEST(WarningTable, OnlySevenNotesMayLeaveSomethingOut) {
  EXPECT_THAT(
      codes_of_class(warning_codes::kException),
      testing::UnorderedElementsAre("time_precision", "float_precision", "skipped_table",
                                    "skipped_column", "unused_column", "sqlite_wal", "left_out"));
}

TEST(WarningTable, OnlyDoubtsOfIdentityAndMergesAccompanyAWrite) {
  EXPECT_THAT(
      codes_of_class(warning_codes::kOpenDoubt),
      testing::UnorderedElementsAre("unknown_source", "doubled_rows", "matched_rows", "planned_key",
                                    "doubtful_version", "empty_table", "picked_refresh"));
}

TEST(Warning, ItsTextEndsWithItsClassAndCode) {
  const Warning warning = note("unknown_label", "no node has the label `a [b: c]`");

  EXPECT_EQ(warning, "no node has the label `a [b: c]` [note: unknown_label]");
  EXPECT_EQ(warning.message(), "no node has the label `a [b: c]`");
  EXPECT_EQ(warning.code(), "unknown_label");
  EXPECT_EQ(warning.warning_class(), WarningClass::kNote);
  EXPECT_EQ(note("picked_refresh", "x").warning_class(), WarningClass::kDoubt);
}

TEST(Warning, AReceivedTextWithoutALabelHasNoCode) {
  for (const char* const text : {"", "]", "a: b]", "a [b]", "a: b [c]", " [: "}) {
    EXPECT_EQ(Warning::received(text).code(), "") << text;
    EXPECT_EQ(Warning::received(text).message(), text);
  }
}

TEST(Warning, RaisingADoubtFailsWithItsCode) {
  const Result<Warning> raised = raise_warning("extra_labels", "there is no such column");

  ASSERT_FALSE(raised.ok());
  EXPECT_EQ(raised.error().code(), ErrorCode::bad_request);
  EXPECT_EQ(*raised.error().detail("doubt"), "extra_labels");
}

}  // namespace
}  // namespace braid::base
