// SPDX-License-Identifier: Apache-2.0
// The entry for statements: languages, bare .gq, scripts, and which requests share a key.
#include "engine/statements/script.h"

#include <sstream>

#include "engine/core/handles.h"
#include "engine/statements/language.h"
#include "engine/statements/statement_write.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

using engine::Script;
using Texts = std::vector<std::string>;

/// `lines` has one text in each line.
void expect_language(std::string_view name, const std::string& lines) {
  std::istringstream input(lines.substr(1));
  for (std::string text; std::getline(input, text);) {
    for (const char* before : {"", "\xEF\xBB\xBF /* select */ // a\r"}) {
      for (const Language usual : {Language::kGq, Language::kCypher})
        EXPECT_EQ(engine::language_name(engine::detect_language(before + text, usual)), name)
            << text;
    }
  }
}

TEST(Languages, GqIsDetected) {
  expect_language("gq", R"x(
    query q() { match { $p: P } return { $p } }
    query q() {
    query q($a: I64) @description("\" { a") { delete P }
    query q { match { $p: P } }
    query q($a: I64) { insrt P { k: "a" } }
    qeury q() { }
    branch list
    match $p: P
    MATCH { $p: P }
    mtach { $p: P }
    explain match{$p: P}
    insert Into { k: 1 }
    insert DATA { k:1 }
    insert Data { k: }
    update P set { k: 1 }
    update P { k: 1 }
    delete P delete Q
    delete From where k = 1
    delete Data
    delete P wher k = 1)x");
}

TEST(Languages, CypherIsDetected) {
  expect_language("cypher", R"x(
    match (n) return n
    match p = (n)
    MATCH n RETURN n
    MACH (n) RETURN n
    explan RETURN 1
    profile optional match (n)
    return {a: 1}
    WITH 1 AS a RETURN a
    WITH null:L AS a
    WITH rand() AS select RETURN 1
    WITH any(select IN [1] WHERE true) AS a RETURN a
    UNWIND [1] AS a
    CALL db.labels()
    CREATE (n)
    CREATE table = (n)
    CREATE graph = ()
    CREATE P {k: 1}
    CREATE INDEX i FOR (n:P) ON (n.k)
    CREATE INDEX ON :P(k)
    CREATE CONSTRAINT c
    DROP INDEX i
    CYPHER 5 MATCH (n)
    LET a = 1
    FOR a IN [1]
    WHEN true THEN FINISH
    INSERT (n)
    LOAD CSV FROM 'f' AS row
    SHOW VECTOR INDEXES
    { MATCH (n) RETURN n } UNION RETURN 1 AS n
    MERGE into = (n))x");
}

TEST(Languages, SqlIsDetected) {
  expect_language("sql", R"x(
    select 1
    SELEC k FROM P
    SELECT k FORM P
    SELECT $a, ? FROM P
    SELECT '?x', {'a': 1}, a<b::INT, $$ ?y $$
    (SELECT 1) UNION (SELECT 2)
    FROM P
    VALUES (1)
    WITH t AS (SELECT 1) FROM t
    WITH t(a) AS MATERIALIZED (SELECT 1) FROM t
    WITH RECURSIVE t AS (SELECT 1) FROM t
    WITH t AS SELECT 1
    insert into P values (1)
    INSERT OR REPLACE INTO t FROM u
    update P set k = 1
    UPDATE P AS p SET k = {'a': 1}
    delete from P
    CREATE TABLE t (a INT)
    CREATE TABEL t (a INT)
    CREATE OR REPLACE VIEW v AS FROM t
    CREATE INDEX i ON t(a)
    DROP TABLE t
    EXPLAIN SELECT 1
    EXPLAIN (FORMAT JSON) SELECT 1
    EXPLAIN ANALYZE SELECT 1
    DESCRIBE P
    SHOW TABLES
    COPY P TO 'f')x");
  EXPECT_EQ(engine::detect_language("-- match\nSELECT 1", Language::kGq), Language::kSql);
}

TEST(Languages, GraphqlIsDetected) {
  expect_language("graphql", R"x(
    { people { name } }
    query { match { name } }
    query Q { people { name }
    query q($a: Int = 1) { people(first: $a, where: {k: "a"}) { name } }
    query q($a: ID!) { match(id: $a) { name } }
    query ($a: Int) { ...f }
    mutation { a }
    mutaton { a }
    fragment f on P { k })x");
}

TEST(Languages, AGraphqlFieldMayHaveTheNameOfAClause) {
  EXPECT_EQ(engine::detect_language("{ match(id: 1) { name } }", Language::kCypher),
            Language::kGraphql);
}

TEST(Languages, SparqlIsDetected) {
  expect_language("sparql", R"x(
    select distinct ?x {
    SELECT * { ?s ?p ?o }
    SELECT * WHERE { a:a a:b a:c }
    SELECT $x { $x a a:b }
    SELECT (COUNT(*) AS ?n) {}
    SELECT (<http://x> AS ?n) {}
    SELECT * FROM <g> {}
    SELECT * FROM NAMED a:g {}
    PREFIX a: <a> SELECT
    ASK {}
    CONSTRUCT WHERE {}
    DESCRIBE <a>
    DESCRIBE node:P:a
    EXPLAIN SELECT ?x {}
    INSERT DATA { a:a a:b 1 }
    insert data { a:a a:b 1 }
    INSERT { ?s a ?o } WHERE {}
    DELETE DATA {
    delete where { ?s ?p ?o }
    DELETE { ?s ?p ?o } WHERE { ?s ?p ?o }
    WITH <g> DELETE
    WITH a:g INSERT
    CREATE GRAPH <g>
    DROP ALL
    COPY <a> TO <b>
    LOAD <a>)x");
  EXPECT_EQ(engine::detect_language("# a\ninsert Data { <a> <b> 1 }", Language::kGq),
            Language::kSparql);
}

TEST(Languages, ATextWithoutASignIsInTheUsualOne) {
  for (const Language usual : {Language::kGq, Language::kCypher}) {
    for (const char* text : {"", "// a", "/* a", "frobnicate", "1", "(n)", "\xFF", "set a = 1"})
      EXPECT_EQ(engine::detect_language(text, usual), usual) << text;
  }
  EXPECT_EQ(engine::detect_language("delete null", Language::kCypher), Language::kCypher);
}

Texts statements_of(std::string_view text) {
  const Script script = *Script::of({text}, {});
  Texts out;
  for (std::size_t i = 0; i < script.size(); ++i) out.emplace_back(script.statement(i).text);
  return out;
}

TEST(Scripts, SemicolonsInStringsAndCommentsSeparateNothing) {
  EXPECT_EQ(statements_of("RETURN '\\';' // ;\n;; /* ; */ RETURN 1 AS `;`"),
            (Texts{"RETURN '\\';'", "RETURN 1 AS `;`"}));
  EXPECT_EQ(statements_of("SELECT '\\'; SELECT E'''\\';'; SELECT $$;'$$, $a$$$;$a$; "
                          "/* /* ; */ ; */ SELECT 1 AS a$b$; SELECT $a -- ;"),
            (Texts{"SELECT '\\'", "SELECT E'''\\';'", "SELECT $$;'$$, $a$$$;$a$",
                   "SELECT 1 AS a$b$", "SELECT $a"}));
  EXPECT_EQ(statements_of(";RETURN 1;;"), Texts{"RETURN 1"});
  EXPECT_EQ(statements_of("CLEAR ALL; CLEAR ALL"), Texts{"CLEAR ALL; CLEAR ALL"});
}

TEST(Scripts, ErrorsHaveTheirPlaceInTheTextThatWasSent) {
  const auto place = [](std::string_view text) {
    const auto script = Script::of({text}, {});
    const Error error = script ? script->placed(script->writes(0).error(), 0) : script.error();
    return fmt::format("{}:{}@{}", error.span()->line, error.span()->column, error.span()->byte);
  };
  EXPECT_EQ(place("RETURN 1;\nRETURN 2; RETURN )"), "2:18@27");
  EXPECT_EQ(place("match { $p: P }\n  return ( $p }"), "2:10@25");
  EXPECT_EQ(place("\xEF\xBB\xBFinsert P )"), "1:10@12");
  EXPECT_EQ(place("match { $p: P }\n\n"), "1:16@15");
}

class Requests : public testing::Test {
 protected:
  Result<StatementResult> execute(std::string_view text, const std::string& key,
                                  const Parameters& parameters = {}) {
    MutateOptions options;
    options.key = key;
    BRAID_ASSIGN(const Script script, Script::of({text}, parameters));
    return script.execute(graph_, parameters, options, {});
  }
  std::string outcome(std::string_view text, const std::string& key = "k") {
    const auto done = execute(text, key);
    if (!done) return std::string(name_of(done.error().code()));
    return done->receipt.replayed ? "replayed" : "applied";
  }
  std::string keys() { return run(graph_, "MATCH (a:Account) RETURN a.k ORDER BY a.k"); }

  Graph graph_ = *Graph::in_memory(kAccounts);
  const std::string a_ = "CREATE (:Account {k: 1})";
  const std::string b_ = "CREATE (:Account {k: 2})";
  const std::string c_ = "CREATE (:Account {k: 3})";
};

TEST_F(Requests, BareGqDeclaresItsParameters) {
  ASSERT_GOOD(execute("insert Account { k: $k, owner: \"$o\" };", "", {{"k", std::int64_t{7}}}));
  EXPECT_EQ(run(graph_, "MATCH (a) RETURN a.k, a.owner"), R"([7,"$o"])");
}

TEST_F(Requests, WhatSurroundsAStatementIsNoPartOfIt) {
  const std::pair<std::string, std::string> cases[] = {
      {a_, "// c\n"},
      {"insert Account { k: 2 }", "/* c */"},
      {"query q() { insert Account { k: 3 } }", "// c\r\n"},
      {"mutation { createAccount(input: {k: 4}) { k } }", "# c\n"},
      {"INSERT DATA { node:Account:1 braid:owner 'a' }", "# c\n"}};
  for (const auto& [text, comment] : cases) {
    ASSERT_EQ(outcome(" " + text + "\n", text), "applied") << text;
    for (const std::string& form : {text, text + ";\n", "\xEF\xBB\xBF" + comment + text})
      EXPECT_EQ(outcome(form, text), "replayed") << form;
  }
}

TEST_F(Requests, WhatIsInsideAStatementIsPartOfIt) {
  ASSERT_EQ(outcome("CREATE (:Account {k: 1, owner: 'a // b'})"), "applied");
  EXPECT_EQ(outcome("CREATE (:Account {k: 1, owner: 'a // c'})"), "idempotency_conflict");
  // The last CR makes the one in the string a line end.
  const std::string text = "insert Account { k: 2, owner: \"a\rb\" }";
  ASSERT_EQ(outcome(text, "cr"), "applied");
  EXPECT_EQ(outcome(text + "\r", "cr"), "idempotency_conflict");
}

TEST_F(Requests, AScriptGivesItsLastRowsAndAllCounts) {
  const std::string script = a_ + ";" + b_ + "; MATCH (a) RETURN sum(a.k)";
  const auto done = execute(script, "k");
  ASSERT_GOOD(done);
  EXPECT_EQ(json_of(done->returned), "[3]");
  EXPECT_EQ(done->receipt.nodes_inserted, 2U);
  EXPECT_EQ(done->receipt.version.value, 2U);
  EXPECT_EQ(done->receipt.key, "k");
  EXPECT_EQ(outcome(script), "replayed");
}

TEST_F(Requests, AScriptIsNotItsBeginning) {
  ASSERT_EQ(outcome(a_), "applied");
  EXPECT_EQ(outcome(a_ + ";" + b_), "idempotency_conflict");
  EXPECT_EQ(outcome("RETURN 1;" + b_), "idempotency_conflict");
  const std::string two = "MATCH (a) SET a.balance = 1;" + b_;
  ASSERT_EQ(outcome(two, "two"), "applied");
  EXPECT_EQ(outcome(two + ";" + c_, "two"), "idempotency_conflict");
  EXPECT_EQ(outcome("MATCH (a) SET a.balance = 1", "two"), "idempotency_conflict");
  EXPECT_EQ(keys(), "[1][2]");
}

TEST_F(Requests, AFailedScriptResumesWhenItIsCorrected) {
  const auto failed = execute(a_ + "; CREATE (:Account {k: 1 / 0})", "k");
  ASSERT_FALSE(failed.ok());
  EXPECT_EQ(*failed.error().detail("statements_committed"), "1");
  EXPECT_EQ(outcome(a_ + ";" + b_ + ";" + c_), "applied");
  EXPECT_EQ(keys(), "[1][2][3]");
}

TEST_F(Requests, TheGeneratedKeyOfAScriptRepeatsAllOfIt) {
  const std::string script = "RETURN 1;" + a_ + ";" + b_;
  const auto done = execute(script, "");
  ASSERT_GOOD(done);
  EXPECT_EQ(outcome(script, done->receipt.key), "replayed");
}

TEST_F(Requests, AKeyWithoutRoomForANumberRunsNoStatement) {
  EXPECT_EQ(outcome(a_ + ";" + b_, std::string(1023, 'k')), "resource_limit");
  EXPECT_EQ(keys(), "");
  EXPECT_EQ(outcome(a_ + ";" + b_, std::string(1022, 'k')), "applied");
}

TEST_F(Requests, TheKeyInAnErrorResumesTheScript) {
  ASSERT_EQ(outcome("CREATE (:Account {k: 1, balance: 0})", "first"), "applied");
  const std::string text = "MATCH (a) SET a.balance = a.balance + 1; MATCH (a) SET a.owner = NULL";
  const auto lose_second = [](std::size_t i, const StatementResult& done) -> Status {
    if (i == 0) return Unit{};
    return Error(ErrorCode::outcome_unknown, "lost").with("key", done.receipt.key);
  };
  for (const char* key : {"k", ""}) {
    MutateOptions options;
    options.key = key;
    const auto failed = Script::of({text}, {})->execute(graph_, {}, options, {lose_second});
    ASSERT_FALSE(failed.ok());
    EXPECT_EQ(outcome(text, *failed.error().detail("key")), "replayed");
  }
  EXPECT_EQ(run(graph_, "MATCH (a) RETURN a.balance"), "[2]");
}

}  // namespace
}  // namespace braid::graph_test
