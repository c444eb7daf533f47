// SPDX-License-Identifier: Apache-2.0
#include "base/util/references.h"

#include <gtest/gtest.h>

#include "base/util/error_reason.h"

namespace braid::base {
namespace {

void as_call(const Reference& found, std::string& out) {
  out += found.name + "(" + found.value;
  for (const Reference& field : found.fields) out += field.name + "=" + field.value;
  out += ")";
}

TEST(References, HaveTheSpellingOfTheCommandLineByDefault) {
  EXPECT_EQ(plain("<skip_lines 2>, <mode a> or <= b>"_refs), "--skip-lines 2, --mode a or b");
  EXPECT_EQ(plain("`<@tag list <graph|GRAPH> <serve.x_y>>`"_refs), "`braid tag list GRAPH --x-y`");
  EXPECT_EQ(spell("run \"<@load <rejects F>>\"."_refs, as_call), "run load(rejects=F).");
  EXPECT_EQ(with_marker("<a|b>"_refs, "#"), "#<a#|b#>");
}

TEST(References, SurviveCopiesOfAnErrorAndLeaveOtherTextAlone) {
  const std::string of_user = "<type> --type \xFF";
  const Error given = Error(ErrorCode::bad_request, of_user + " needs <type>"_refs)
                          .with("remedy", "raise <memory>"_refs);
  const Error error = without_detail(given.prefixed("a.csv"), "line");
  EXPECT_EQ(error.message(), "a.csv: " + of_user + " needs --type");
  EXPECT_EQ(to_string(spell(error, as_call)),
            "bad_request: a.csv: " + of_user + " needs type() {remedy=raise memory()}");
  // What a server has removed from a message does not return.
  EXPECT_EQ(with_marker(rewritten(error, "hidden", {}), "#").message(), "hidden");
}

}  // namespace
}  // namespace braid::base
