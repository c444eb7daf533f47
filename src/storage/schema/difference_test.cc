// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/difference.h"

#include <gtest/gtest.h>

namespace braid::schema {
namespace {

constexpr std::string_view kPerson = "node Person {\n  slug: String @key\n  born: Date?\n}\n";

std::string details(std::string_view in_graph, std::string_view given) {
  const Status same = check_same(in_graph, given);
  if (same) return "same";
  std::string out(name_of(same.error().code()));
  for (const char* const name : {"only_in_graph", "only_given"}) {
    const std::string* const line = same.error().detail(name);
    out += " | " + (line == nullptr ? "" : *line);
  }
  return out;
}

TEST(SchemaDifference, NamesTheFirstLineOfEitherThatTheOtherLacks) {
  EXPECT_EQ(details(kPerson, "node Person {\n  slug: String @key\n  age: I32?\n}\n"),
            "already_exists | node Person { born: Date? | node Person { age: I32?");
  EXPECT_EQ(details(kPerson, std::string(kPerson) + "\nnode Note {\n  text: String\n}\n"),
            "already_exists |  | node Note {");
  EXPECT_EQ(details(kPerson, ""), "already_exists | node Person { | ");
  // The same property elsewhere is another one.
  EXPECT_EQ(
      details("node A {\n  x: I32\n}\n\nnode B {\n}\n", "node A {\n}\n\nnode B {\n  x: I32\n}\n"),
      "already_exists | node A { x: I32 | node B { x: I32");
}

TEST(SchemaDifference, OrderIsNone) {
  EXPECT_EQ(details(kPerson, kPerson), "same");
  EXPECT_EQ(details(kPerson, "node Person {\n  born: Date?\n  slug: String @key\n}\n"), "same");
}

}  // namespace
}  // namespace braid::schema
