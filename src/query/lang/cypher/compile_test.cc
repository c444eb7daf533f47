// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/compile.h"

#include <array>
#include <string>
#include <variant>

#include <gtest/gtest.h>

#include "support/schema_fixture.h"

namespace braid::cypher {
namespace {

constexpr const char* kTyped =
    "interface Named { name: String }\nnode Person implements Named { age: I64? }\n"
    "node Company implements Named { city: String? }\nedge WorksAt: Person -> Company { since: "
    "I64? }\n";

Result<algebra::Statement> compiled(std::string_view text, const char* schema = "schemaless") {
  return compile(text, schema::schema_of(schema));
}

/// "ok", a detail of the error, or its code if it lacks that detail.
std::string outcome(const Result<algebra::Statement>& result, std::string_view detail = "reason") {
  if (result) return "ok";
  const std::string* value = result.error().detail(detail);
  return value != nullptr ? *value : std::string(name_of(result.error().code()));
}

std::string repeated(std::string_view text, int count) {
  std::string out;
  for (int index = 0; index < count; ++index) out += text;
  return out;
}

TEST(CypherCompile, InvalidStatementHasItsReason) {
  const std::array<const char*, 2> cases[] = {
      {"", "UnexpectedSyntax"},
      {"RETURN 'a", "UnexpectedSyntax"},
      {"RETURN 1 /* a", "UnexpectedSyntax"},
      {"CREATE (:A|B)", "UnexpectedSyntax"},
      {"FOREACH (x IN [1] | MATCH (n))", "UnexpectedSyntax"},
      {"RETURN '\xFF'", "InvalidUnicodeCharacter"},
      {"RETURN '\\uD800'", "InvalidUnicodeLiteral"},
      {"RETURN 1 // a\f + 1", "InvalidUnicodeCharacter"},
      {"RETURN 0o8", "InvalidNumberLiteral"},
      {"RETURN 0o1000000000000000000000", "IntegerOverflow"},
      {"MATCH (n)", "InvalidClauseComposition"},
      {"RETURN COLLECT { RETURN 1, 2 }", "InvalidClauseComposition"},
      {"RETURN COUNT { CALL { CREATE () } }", "InvalidClauseComposition"},
      {"RETURN sum(max(1))", "NestedAggregation"},
      {"RETURN sum(rand())", "NonConstantExpression"},
      {"MATCH (n) RETURN n.x + count(*)", "AmbiguousAggregationExpression"},
      {"MATCH (n) RETURN n.x + 1, n.x + 1 + count(*)", "AmbiguousAggregationExpression"},
      {"MATCH (n) RETURN count(*) + COUNT { (n)--() }", "AmbiguousAggregationExpression"},
      {"MATCH (n) WITH n.x RETURN 1", "NoExpressionAlias"},
      {"CALL { RETURN 1 } RETURN 2", "NoExpressionAlias"},
      {"WITH 1 AS x, 2 AS x RETURN x", "ColumnNameConflict"},
      {"RETURN 1 AS x UNION ALL RETURN 1 AS y", "DifferentColumnsInUnion"},
      {"MATCH p = (p)-->() RETURN p", "VariableAlreadyBound"},
      {"WITH 1 AS p MATCH p = () RETURN p", "VariableAlreadyBound"},
      {"WITH 1 AS x CALL { RETURN 2 AS x } RETURN x", "VariableAlreadyBound"},
      {"WITH 1 AS x CALL { RETURN x AS y } RETURN y", "UndefinedVariable"},
      {"WITH 1 AS x, 2 AS y CALL (x) { RETURN y AS z } RETURN z", "UndefinedVariable"},
      {"FOREACH (x IN [1] | CREATE (n)) RETURN n", "UndefinedVariable"},
      {"MATCH (n) RETURN length(n)", "InvalidArgumentType"},
      {"MATCH ()-[r]->() RETURN length(r)", "InvalidArgumentType"},
      {"RETURN coalesce()", "InvalidNumberOfArguments"},
      {"MATCH p = shortestPath(()-[*2..]-()) RETURN p", "InvalidRelationshipPattern"},
      {"MATCH (n) CREATE CONSTRAINT FOR (n:A) REQUIRE n.x IS UNIQUE", "unsupported"},
      {"RETURN 1; RETURN 2", "unsupported"}};
  for (const auto& [text, reason] : cases) EXPECT_EQ(outcome(compiled(text)), reason) << text;
}

TEST(CypherCompile, SyntaxErrorHasPositionAndExpectation) {
  const auto result = compiled("\xEF\xBB\xBF// a\r\nRETURN ['é' 2]");
  ASSERT_EQ(outcome(result, "expected"), "`,` or `]`");
  EXPECT_EQ(result.error().span()->line, 2U);
  EXPECT_EQ(result.error().span()->column, 13U);
}

TEST(CypherCompile, MisspelledNameGetsASuggestion) {
  const std::array<const char*, 2> cases[] = {
      {"MATCH (n) RETRUN n", "RETURN"},
      {"MATCH (n:Persn) RETURN n", "Person"},
      {"MATCH ()-[:WorkAt]->() RETURN 1", "WorksAt"},
      {"MATCH ()-[r:WORKS_AT]->() RETURN r.sinse", "since"},
      {"MATCH (n:Named {nmae: 'a'}) RETURN n", "name"},
      {"MATCH (n:Person) WITH collect(n) AS ns UNWIND ns AS m SET m.aeg = 1", "age"},
      {"CREATE (:Company {cty: 'a'})", "city"},
      {"MATCH (person) RETURN persn", "person"},
      {"RETURN lables(null)", "labels"},
      {"CALL db.lables()", "db.labels"}};
  for (const auto& [text, name] : cases) {
    EXPECT_EQ(outcome(compiled(text, kTyped), "remedy"), std::string("did you mean ") + name + "?");
  }
}

TEST(CypherCompile, PropertyMustBelongToOneMatchingType) {
  EXPECT_EQ(outcome(compiled("MATCH (n:Named) RETURN n.city", kTyped)), "ok");
  EXPECT_EQ(outcome(compiled("MATCH (n:Named&!Company) RETURN n.city", kTyped)), "UnknownProperty");
}

TEST(CypherCompile, CreateIndexHasNoOperators) {
  for (const char* text :
       {"CREATE INDEX ON :Person(age)",
        "CREATE RANGE INDEX ages IF NOT EXISTS FOR (n:Person) ON (n.age, n.name)"}) {
    EXPECT_TRUE(compiled(text)->relation.empty());
    EXPECT_TRUE(compiled(text, kTyped)->relation.empty());
  }
}

TEST(CypherCompile, DeepNestingIsAResourceLimit) {
  // The start, the opening part, the middle and the closing part.
  const std::array<const char*, 4> cases[] = {{"RETURN ", "(", "1", ")"},
                                              {"RETURN ", "[", "1", "]"},
                                              {"RETURN ", "{a:", "1", "}"},
                                              {"RETURN ", "abs(", "1", ")"},
                                              {"RETURN ", "NOT ", "true", ""},
                                              {"RETURN ", "-", "1", ""},
                                              {"RETURN ", "", "1", "+1"},
                                              {"RETURN ", "", "1", "<1"},
                                              {"RETURN ", "", "$a", ".a"},
                                              {"RETURN ", "", "$a", "[0]"},
                                              {"RETURN ", "", "1", " IS NULL"},
                                              {"RETURN ", "CASE WHEN true THEN ", "1", " END"},
                                              {"RETURN ", "[x IN ", "[]", "]"},
                                              {"RETURN ", "[()--()|", "1", "]"},
                                              {"RETURN ", "EXISTS { RETURN ", "1", "}"},
                                              {"RETURN $a:", "!(", "A", ")"},
                                              {"MATCH ", "(", "a", ")"},
                                              {"MATCH ", "({a:", "1", "})--()"},
                                              {"MATCH ", "()--", "() RETURN 1", ""},
                                              {"", "CALL {", "CREATE ()", "}"},
                                              {"", "FOREACH (x IN [] |", "CREATE ()", ")"}};
  for (const auto& [start, opening, middle, closing] : cases) {
    const std::string text = start + repeated(opening, 1000) + middle + repeated(closing, 1000);
    EXPECT_EQ(outcome(compiled(text)), "resource_limit") << opening << middle << closing;
  }
  EXPECT_EQ(outcome(compiled("RETURN " + repeated("(", 50'000))), "resource_limit");
}

TEST(CypherCompile, LongDisjunctionIsFlat) {
  const auto statement = compiled("RETURN $a" + repeated(" OR $a", 999));
  const auto& project = std::get<algebra::Project>(statement->relation.at(0).details);
  EXPECT_EQ(project.bindings.at(0).value.operands.size(), 1000U);
}

TEST(CypherCompile, ConsecutiveCreatesAreOneOperatorWithLiteralMaps) {
  const auto statement = compiled(repeated("CREATE ({a: [-1]}) ", 1000));
  ASSERT_EQ(statement->relation.size(), 1U);
  const auto& create = std::get<algebra::Create>(statement->relation[0].details);
  EXPECT_EQ(create.elements.at(999).properties->kind, algebra::Expression::Kind::literal);
}

TEST(CypherCompile, ConditionsAndRenamesNeedOnlyTheMatch) {
  const auto statement = compiled(
      "MATCH (a {x: 1})-[r*]->() WHERE 1 < a.y < 5 AND all(e IN r WHERE e.z) WITH a AS b RETURN b");
  ASSERT_EQ(statement->relation.size(), 1U);
  const auto& match = std::get<algebra::Match>(statement->relation[0].details);
  EXPECT_EQ(match.conditions.size(), 4U);  // with the test of e.z on whole matches
  EXPECT_EQ(match.edges.at(0).each_edge.size(), 1U);
  EXPECT_EQ(statement->outputs.at(0).slot, match.nodes.at(0).slot);
}

}  // namespace

}  // namespace braid::cypher
