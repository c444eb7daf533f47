// SPDX-License-Identifier: Apache-2.0
// Which conditions are valid, and what a rule does under a schema that it does not fit.
#include "engine/row_security/fixture.h"

namespace braid::rows_test {
namespace {

constexpr const char* kNotes = "node Doc { name: String @key owner: String? note: String? }";
constexpr const char* kNames = "MATCH (d) RETURN d.name";

Status check(const std::string& condition, const std::string& type = "Doc") {
  return check_row_policy({{{type, condition}}, {{"actor"}, {Value("ann")}}}, kNotes);
}

TEST(RowRules, AreValidated) {
  for (const char* const good : {"true", "false", "row.owner = $actor // mine", "row:Doc",
                                 "any(x IN split(row.note, ',') WHERE toLower(x) = $actor)"})
    EXPECT_TRUE(check(good).ok()) << good;
  for (const char* const bad :
       {"", "row.owner =", "row.ownr = $actor", "row.owner = $other", "1", "row",
        "other.owner = 'x'", "rand() < 0.5", "date() > date('2020-01-01')", "timestamp() > 0",
        "datetime.statement('UTC').year > 1", "date({timezone: 'UTC'}).year > 1", "count(*) > 0",
        "EXISTS { (row)--() }", "size(keys(row)) > 1", "true) AS a, (true"})
    EXPECT_FALSE(check(bad).ok()) << bad;
  EXPECT_TRUE(fails(check("true", "Dok"), ErrorCode::type_error));
  EXPECT_EQ(check("true AND other").error().span(), (SourceSpan{1, 10, 9, 5}));
}

TEST(RowRules, SchemaChangesRevealNothing) {
  const Lines changes[] = {
      {R"(node Page @rename_from("Doc") { name: String @key owner: String? note: String? })"},
      {R"(node Doc { name: String @key author: String? @rename_from("owner") note: String? })",
       R"(node Doc { name: String @key author: String? owner: String? @rename_from("note") })"},
      {"node Doc { name: String @key note: String? }"}};
  for (const Lines& steps : changes) {
    Graph whole = must(Graph::in_memory(kNotes));
    must(run(
        whole,
        "CREATE (:Doc {name: 'a', owner: 'ann'}), (:Doc {name: 'b', owner: 'bob', note: 'ann'})"));
    must(whole.create_branch("side"));
    const Graph ann = restricted(whole, {{"Doc", "coalesce(row.owner, $actor) = $actor"}});
    SchemaOptions options;
    options.branch = "side";
    options.allow_drop = true;
    for (const std::string& schema : steps) {
      must(whole.apply_schema(schema, options));
      EXPECT_EQ(ask(must(ann.read("side")), kNames), Lines()) << schema;
      EXPECT_EQ(ask(ann, kNames), Lines{"a"});
      const Diff diff = must(ann.diff("main", "side"));
      ASSERT_EQ(diff.rows.size(), 1U);
      EXPECT_EQ(diff.rows[0].id, "a");
    }
    if (&steps != changes) continue;
    EXPECT_EQ(ask(restricted(whole, {{"Page", "row.owner = $actor"}}), kNames), Lines());
    Graph misspelt = restricted(whole, {{"Dok", "false"}});
    EXPECT_TRUE(fails(misspelt.show("main"), ErrorCode::denied));
    EXPECT_TRUE(fails(misspelt.execute(kNames, {}, options_for(kNames)), ErrorCode::denied));
  }
}

TEST(RowRules, IncomparableValuesShowNoRow) {
  const Lines none;
  const std::pair<const char*, Lines> cases[] = {
      {"row.level <> '2'", none},
      {"NOT row.level = '2'", none},
      {"NOT row.level IN [1, '2']", none},
      {"row.level <> $actor", none},
      {"NOT row.level IN [$actor]", none},
      {"NOT 2 IN row.tags", none},
      {"row.tags <> [2]", none},
      {"row.tags <> 'x'", none},
      {"{a: row.level} <> {a: '2'}", none},
      {"none(x IN row.tags WHERE x = 2)", none},
      {"all(x IN row.tags WHERE x <> 2)", none},
      {"size([x IN row.tags WHERE x = 2]) = 0", none},
      {"(row.level = '2') = false", none},
      {"row.level = '2' XOR true", none},
      {"coalesce(row.level > '1', true)", none},
      {"CASE row.level WHEN '2' THEN false ELSE true END", none},
      {"CASE WHEN row.level STARTS WITH '2' THEN false ELSE true END", none},
      {"CASE WHEN row.level CONTAINS '2' THEN 0 ELSE 1 END = 1", none},
      {"row.level = '2' OR row.owner = $actor", {"a"}},
      {"row.level <> '2' OR row.owner = $actor", {"a"}},
      {"CASE WHEN row.level = '2' THEN true ELSE row.owner = $actor END", {"a"}},
      {"NOT (row.level = '2' AND row.owner = 'bob')", {"a"}},
      {"row.level IN [1, '2']", {"a"}},
      {"row.level <> 2.0", {"a"}},
      {"0 < row.level + 0 < 2", {"a"}},
      {"NOT row.level IN [2, 3]", {"a"}},
      {"toString(row.level) <> '2'", {"a"}},
      {"none(x IN row.tags WHERE x = '2')", {"a"}},
      {"coalesce(row.level <> null, true)", {"a", "b"}}};
  const std::string_view schema =
      "node Doc { name: String @key owner: String level: I64 tags: [String] }";
  Graph whole = must(Graph::in_memory(schema));
  must(run(whole,
           "CREATE (:Doc {name: 'a', owner: 'ann', level: 1, tags: ['1']}), "
           "(:Doc {name: 'b', owner: 'bob', level: 2, tags: ['2']})"));
  for (const auto& [condition, visible] : cases) {
    const RowPolicy policy{{{"Doc", condition}}, {{"actor"}, {Value("ann")}}};
    EXPECT_TRUE(check_row_policy(policy, schema).ok()) << condition;
    EXPECT_EQ(ask(restricted(whole, policy.rules), kNames), visible) << condition;
  }
  Graph ann = restricted(whole, {{"Doc", "row.level <> '2'"}});
  EXPECT_TRUE(fails(run(ann, "CREATE (:Doc {name: 'c', owner: 'ann', level: 2, tags: []})"),
                    ErrorCode::denied));
}

TEST(RowRules, WithoutASchemaValuesThatReadAlikeShowNoRow) {
  Graph whole = must(Graph::in_memory(kSchemaless));
  must(run(whole,
           "CREATE (:Doc {name: 'a', level: 1}), (:Doc {name: 'b', level: 2}), "
           "(:Doc {name: 'c', level: '2'}), (:Doc {name: 'd', level: 'low'}), "
           "(:Doc {name: 'e', level: ['2']})"));
  const std::pair<const char*, Lines> cases[] = {
      {"row.level <> 2", {"a", "d"}},
      {"row.level <> '2'", {"a", "d"}},
      {"row.level <> [2]", {"a", "d"}},
      {"row.level <> 2 AND row.level <> '2'", {"a", "d"}},
      {"(row.level = 2) = false", {"a", "d"}},
      {"{x: row.level} <> {x: 2}", {"a", "d"}},
      {"NOT row.level IN ['1', 2]", {"d"}},
      {"row.level <> 3", {"a", "b", "c", "d", "e"}},
      {"row.level = 2", {"b"}},
      {"coalesce(row.level < 2, true)", {"a"}}};
  for (const auto& [condition, visible] : cases)
    EXPECT_EQ(ask(restricted(whole, {{"Doc", condition}}), kNames), visible) << condition;
}

TEST(RowRules, EveryLabelOfANodeMustAllowIt) {
  Graph whole = must(Graph::in_memory(kSchemaless));
  must(run(whole,
           "CREATE (:Doc {name: 'a'}), (:Doc:Private {name: 'b'}), ({name: 'c'}), (:Doc:Draft "
           "{name: 'd'})"));
  Graph ann = restricted(whole, {{"Doc", "NOT row:Draft"}, {"Private", "false"}});
  EXPECT_EQ(ask(ann, kNames), (Lines{"a", "c"}));
  EXPECT_TRUE(fails(run(ann, "MATCH (d:Doc) SET d:Private"), ErrorCode::denied));
}

}  // namespace
}  // namespace braid::rows_test
