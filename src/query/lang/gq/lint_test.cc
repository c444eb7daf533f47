// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/lint.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/schema_fixture.h"

namespace braid::gq {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

LintResult linted(std::string_view text) {
  const schema::Schema& schema = schema::schema_of(
      "node Person { slug: String @key age: I32? born: Date? }\nnode Company { name: String }\n"
      "edge Knows: Person -> Person\nedge WorksAt: Person -> Company { since: Date? }\n");
  return lint(text, schema);
}

std::vector<std::string> codes(const LintResult& result) {
  std::vector<std::string> out;
  for (const schema::Finding& finding : result.findings) out.push_back(finding.code);
  return out;
}

TEST(GqLint, SummarizesAReadQuery) {
  const LintResult result = linted(
      "query q() { match { $p: Person not { $p worksAt $c } }\n"
      "  return { $p, $p.slug, count($p.age) as n, avg($p.age) as a, max($p.born) as b } }");

  EXPECT_THAT(result.findings, IsEmpty());
  ASSERT_EQ(result.queries.size(), 1U);
  const QuerySummary& query = result.queries[0];
  EXPECT_EQ(query.name, "q");
  EXPECT_FALSE(query.is_mutation);
  EXPECT_THAT(query.reads, ElementsAre("Person", "Company", "WorksAt"));
  EXPECT_THAT(query.writes, IsEmpty());
  std::vector<std::string> kinds;
  for (const auto& each : query.results) kinds.push_back(each.name + " " + each.kind);
  EXPECT_THAT(kinds, ElementsAre("p object", "p.slug string", "n bigint", "a float", "b date"));
}

TEST(GqLint, WarnsOfWhatNoQuerySets) {
  const LintResult result = linted(
      "query m($n: I32) { update Person set { age: $n } where slug = \"x\" }\n"
      "query d() { delete WorksAt }");

  EXPECT_THAT(codes(result), ElementsAre("L201", "L202"));
  EXPECT_EQ(result.findings[0].property, "born");
  EXPECT_EQ(result.findings[0].type, "Person");
  EXPECT_EQ(result.findings[0].span.byte, 26U);
  EXPECT_EQ(result.findings[1].span.line, 2U);
  EXPECT_THAT(result.queries[0].reads, ElementsAre("Person"));
  EXPECT_THAT(result.queries[0].writes, ElementsAre("Person"));
  EXPECT_THAT(result.queries[1].reads, IsEmpty());
}

TEST(GqLint, ErrorsDoNotHideEachOther) {
  const LintResult result = linted(
      "query a() { match { $p: Persn } return { $p } }\n"
      "query b() { delete Person where search(slug, \"x\") }\n"
      "query c() { match { $p: Person } return { $p } }");

  EXPECT_THAT(codes(result), ElementsAre("T1", "unsupported"));
  EXPECT_EQ(result.queries.size(), 1U);
  EXPECT_THAT(codes(linted("query a( {")), ElementsAre("Q000"));
}

}  // namespace
}  // namespace braid::gq
