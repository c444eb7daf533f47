// SPDX-License-Identifier: Apache-2.0
// Writes under row rules, and the operations that they refuse. Hidden values that no request
// names contain "secret", which fails() rejects in any error.
#include <thread>

#include "braid/review.h"
#include "engine/row_security/fixture.h"

namespace braid::rows_test {
namespace {

using enum ErrorCode;

constexpr const char* kOffice = R"(
node Doc { name: String @key owner: String? code: I64? @unique note: String? scan: Blob? }
edge Cites: Doc -> Doc @card(0..2)
)";

struct RowWrites : testing::Test {
  RowWrites() {
    must(whole.apply({AddNode{{"Doc"}, {{"name", "a"}, {"owner", "ann"}}},
                      AddNode{{"Doc"}, {{"name", "a2"}, {"owner", "ann"}}},
                      AddNode{{"Doc"}, {{"name", "b"}, {"owner", "bob"}, {"scan", Blob{"secret"}}}},
                      AddNode{{"Doc"}, {{"name", "secret"}, {"code", std::int64_t{7}}}},
                      AddEdge{"Cites", {"a"}, {"secret"}, {}, "e1"},
                      AddEdge{"Cites", {"a"}, {"a2"}, {}, "e2"},
                      AddEdge{"Cites", {"b"}, {"secret"}, {}, "e3"}}));
  }

  Result<Receipt> load(const std::string& text, LoadMode mode, LoadOptions options = {}) {
    options.mode = mode;
    return ann.load({LoadSource::from_text("rows.jsonl", text)}, options);
  }
  CrossModalTransaction begin() {
    return must(CrossModalTransaction::begin(ann, options_for("MATCH")));
  }

  Graph whole = must(Graph::in_memory(kOffice));
  Graph ann = restricted(whole, {{"Doc", "row.owner = $actor"}});
};

TEST_F(RowWrites, StatementsMatchOnlyVisibleRows) {
  EXPECT_EQ(must(run(ann, "MATCH (d:Doc) SET d.note = 'x'")).nodes_updated, 2U);
  EXPECT_EQ(must(run(ann, R"(query q() { update Doc set { note: "y" } where name != "" })"))
                .nodes_updated,
            2U);
  EXPECT_FALSE(must(run(ann, R"(query q() { delete Doc where name = "b" })")).commit);
  EXPECT_FALSE(
      must(ann.apply({RemoveNode{{"b"}}, RemoveEdge{.type = "Cites", .id = "e1"}})).commit);
  must(ann.apply({ClearGraph{}}));
  EXPECT_EQ(ask(whole, "MATCH (d) RETURN d.name, d.note, COUNT { (d)--() }"),
            (Lines{"b null 1", "secret null 1"}));
}

TEST_F(RowWrites, RefusedWritesNameNothingHidden) {
  const std::string before = exported(whole);
  const std::pair<const char*, ErrorCode> cases[] = {
      {"CREATE (:Doc {name: 'n', owner: 'bob'})", denied},
      {"MATCH (d:Doc {name: 'a'}) SET d.owner = null", denied},
      {"MERGE (d:Doc {name: 'b'}) SET d.owner = 'ann'", key_conflict},
      {R"(query q() { insert Doc { name: "b", owner: "ann" } })", key_conflict},
      {R"(query q() { insert Cites { from: "a2", to: "b" } })", constraint_violation},
      {"CREATE (:Doc {name: 'n', owner: 'ann', code: 7})", constraint_violation},
      {"MATCH (d:Doc {name: 'a'}) CREATE (d)-[:Cites]->(d)", constraint_violation},
      {"MATCH (d:Doc {name: 'a'})-[c]->() DELETE c, d", constraint_violation}};
  for (const auto& [text, code] : cases) EXPECT_TRUE(fails(run(ann, text), code)) << text;
  const AddNode takeover{{"Doc"}, {{"name", "b"}, {"owner", "ann"}}};
  EXPECT_TRUE(fails(ann.apply({takeover, RemoveNode{{"b"}}}), key_conflict));
  EXPECT_TRUE(fails(begin().apply({takeover}), key_conflict));
  EXPECT_TRUE(fails(ann.apply({RemoveNode{{"a"}}, AddEdge{"Cites", {"a2"}, {"a2"}, {}, "e1"}}),
                    key_conflict));
  EXPECT_TRUE(fails(blob::put_property(ann, {"Doc", "b"}, "scan", "x"), not_found));
  EXPECT_EQ(exported(whole), before);
}

TEST_F(RowWrites, LoadsAreChecked) {
  const std::pair<std::string, ErrorCode> cases[] = {
      {R"({"type":"Doc","data":{"name":"b","owner":"ann"}})", key_conflict},
      {R"({"type":"Doc","data":{"name":"n"}})", denied},
      {R"({"type":"Doc","data":{"name":"m","owner":"ann","code":7}})", constraint_violation},
      {R"({"edge":"Cites","from":"a2","to":"b"})", constraint_violation}};
  std::string all = R"({"type":"Doc","data":{"name":"good","owner":"ann"}})";
  EXPECT_TRUE(fails(load(all, LoadMode::kOverwrite), denied));
  LoadOptions dry;
  dry.dry_run = true;
  for (const auto& [text, code] : cases) {
    all += "\n" + text;
    for (const LoadMode mode : {LoadMode::kAppend, LoadMode::kMerge, LoadMode::kReplace}) {
      EXPECT_TRUE(fails(load(text, mode), code)) << text;
      EXPECT_TRUE(fails(load(text, mode, dry), code)) << text;
    }
  }
  LoadOptions skipping;
  skipping.skip_bad_rows = true;
  must(load(all, LoadMode::kMerge, skipping));
  EXPECT_EQ(ask(whole, "MATCH (d:Doc {owner: 'ann'}) RETURN d.name"), (Lines{"a", "a2", "good"}));
}

TEST_F(RowWrites, CascadesRemoveHiddenEdgesWithoutCountingThem) {
  WriteOptions options;
  options.key = "once";
  for (const bool is_replay : {false, true}) {
    const Receipt receipt = must(ann.apply({RemoveNode{{"a"}}}, options));
    EXPECT_EQ(receipt.replayed, is_replay);
    EXPECT_EQ(receipt.edges_deleted, 1U);
  }
  EXPECT_EQ(ask(whole, "MATCH (d)-->() RETURN d.name"), Lines{"b"});
  EXPECT_TRUE(must(whole.verify()).findings.empty());
}

TEST_F(RowWrites, TransactionsCascadeInTheSameWay) {
  CrossModalTransaction transaction = begin();
  must(transaction.execute("MATCH (d) DETACH DELETE d"));
  EXPECT_EQ(must(transaction.commit()).edges_deleted, 1U);
  EXPECT_EQ(ask(whole, "MATCH (d)-->() RETURN d.name"), Lines{"b"});
  EXPECT_TRUE(must(whole.verify()).findings.empty());
}

TEST_F(RowWrites, RevealingAnEdgeConflictsWithATransactionThatMissedIt) {
  CrossModalTransaction transaction = begin();
  must(transaction.execute(
      "MATCH (d:Doc {name: 'a'}) SET d.code = COUNT { (d)-->() } RETURN d.code"));
  must(run(whole, "MATCH (d:Doc {name: 'secret'}) SET d.owner = 'ann'"));
  const auto outcome = transaction.commit();
  ASSERT_FALSE(outcome.ok());
  EXPECT_EQ(outcome.error().code(), read_set_changed);
  EXPECT_EQ(*outcome.error().detail("id"), "secret");  // which the caller may now see
}

TEST_F(RowWrites, AConflictDoesNotNameARowThatIsStillHidden) {
  CrossModalTransaction transaction = begin();
  must(transaction.execute(
      "MATCH (d:Doc {name: 'a'}) SET d.code = COUNT { (d)-->() } RETURN d.note"));
  must(run(whole, "MATCH (d:Doc {name: 'secret'}) SET d.note = 'x'"));
  must(run(whole, "MATCH (d:Doc {name: 'a'}) SET d.owner = 'secret', d.note = 'secret'"));
  EXPECT_TRUE(fails(transaction.commit(), read_set_changed));
}

TEST_F(RowWrites, AnUpsertThatIsRerunCannotTakeARowHiddenMeanwhile) {
  LoadSource source = LoadSource::from_text(
      "rows.jsonl", R"({"type":"Doc","data":{"name":"a2","owner":"ann","note":"x"}})");
  // The load has taken its snapshot when it reads its input.
  source.read = [this, read = source.read](char* out, std::size_t size) {
    must(run(whole, "MATCH (d:Doc {name: 'a2'}) SET d.owner = 'bob'"));
    return read(out, size);
  };
  LoadOptions options;
  options.mode = LoadMode::kMerge;
  EXPECT_TRUE(fails(ann.load({source}, options), key_conflict));
  EXPECT_EQ(ask(whole, "MATCH (d:Doc {name: 'a2'}) RETURN d.owner, d.note"), Lines{"bob null"});
}

TEST_F(RowWrites, EachContestedKeyGoesToOneActor) {
  std::size_t won[3] = {};
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < std::size(won); ++i) {
    threads.emplace_back([&, i] {
      Graph mine = restricted(whole, {{"Doc", "row.owner = $actor"}}, std::to_string(i));
      for (int key = 0; key < 30; ++key) {
        if (run(mine, fmt::format("MERGE (d:Doc {{name: 'k{}'}}) SET d.owner = '{}'", key, i)))
          ++won[i];
        EXPECT_EQ(ask(ann, "MATCH (d)-->() RETURN d.name"), Lines{"a"});
      }
      EXPECT_EQ(ask(mine, "MATCH (d) RETURN d.name").size(), won[i]);
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(won[0] + won[1] + won[2], 30U);
}

TEST_F(RowWrites, SeriesAndBlobsFollowTheirNode) {
  const series::Id hidden{"views", "Doc:b"};
  must(ann.commit({{series::append_now({"views", "Doc:a"}, 1)}}));
  const Receipt appended = must(whole.commit({{series::append_now(hidden, 2)}}));
  const Snapshot snapshot = must(ann.read());
  EXPECT_EQ(must(series::list(snapshot)).size(), 1U);
  EXPECT_EQ(ask(ann, "MATCH (d) CALL series.range(d, 'views') YIELD value RETURN value"),
            Lines{"1"});
  EXPECT_TRUE(must(series::range(snapshot, hidden)).empty());
  EXPECT_TRUE(must(begin().range(hidden)).empty());
  EXPECT_TRUE(must(ann.show(appended.commit.value().to_string())).operations.empty());
  EXPECT_TRUE(fails(ann.commit({{series::remove(hidden)}}), denied));
  const std::string impostor =
      "CREATE (d:Doc {name: 'b', owner: 'ann'}) WITH d CALL series.range(d, 'views') YIELD value "
      "WITH d, value DELETE d RETURN value";
  EXPECT_TRUE(fails(ann.execute(impostor, {}, options_for(impostor)), key_conflict));
  const auto sink = [](std::string_view) -> Status { return Unit{}; };
  EXPECT_TRUE(fails(blob::read_property(snapshot, {"Doc", "b"}, "scan", sink), not_found));
}

TEST_F(RowWrites, PlansAndCommitsShowNoEstimateOrHash) {
  for (const std::string mode : {"EXPLAIN", "PROFILE"}) {
    const std::string text = mode + " MATCH (d:Doc) RETURN d.name";
    EXPECT_NE(ask(whole, text).front().find("about"), std::string::npos);
    for (const std::string& line : ask(ann, text)) EXPECT_EQ(line.find("about"), std::string::npos);
  }
  for (const CommitInfo& info : {must(ann.log()).front(), must(ann.history({})).front()})
    EXPECT_EQ(info.content_hash + info.record_hash, "");
}

TEST_F(RowWrites, OperationsOnAllRowsAreDenied) {
  must(ann.create_branch("side"));
  const Snapshot snapshot = must(ann.read());
  EXPECT_TRUE(fails(ann.merge("side"), denied));
  EXPECT_TRUE(fails(ann.plan_merge("side"), denied));
  EXPECT_TRUE(fails(ann.pending_merge(), denied));
  EXPECT_TRUE(fails(ann.resolve_conflicts({}), denied));
  EXPECT_TRUE(fails(ann.abort_merge(), denied));
  EXPECT_TRUE(fails(ann.revert("main"), denied));
  for (const Undo& what : {Undo{"main"}, Undo{"side", Undo::Kind::kVersion},
                           Undo{"side", Undo::Kind::kActor, "ann"}}) {
    EXPECT_TRUE(fails(ann.undo(what), denied));
    EXPECT_TRUE(fails(ann.plan_undo(what), denied));
    EXPECT_TRUE(fails(review::open_undo(ann, what), denied));
  }
  EXPECT_TRUE(fails(ann.cherry_pick("main"), denied));
  EXPECT_TRUE(fails(ann.plan_cherry_pick("main"), denied));
  EXPECT_TRUE(fails(ann.replace({}, snapshot.version()), denied));
  EXPECT_TRUE(fails(ann.apply_schema(kOffice), denied));
  EXPECT_TRUE(fails(ann.plan_schema(kOffice), denied));
  EXPECT_TRUE(fails(ann.verify(), denied));
  EXPECT_TRUE(fails(ann.prove("main"), denied));
  EXPECT_TRUE(fails(ann.audit_head(), denied));
  EXPECT_TRUE(fails(ann.recoveries(), denied));
  EXPECT_TRUE(fails(ann.optimize(), denied));
  EXPECT_TRUE(fails(ann.cleanup(), denied));
  EXPECT_TRUE(fails(outbox::claim(ann, "c"), denied));
  EXPECT_TRUE(fails(outbox::status(ann), denied));
  EXPECT_TRUE(fails(outbox::dead_letters(ann, "c"), denied));
  EXPECT_TRUE(fails(job::submit(ann, {}), denied));
  EXPECT_TRUE(fails(job::list(ann), denied));
  EXPECT_TRUE(fails(job::run(ann, {}), denied));
  EXPECT_TRUE(fails(job::stream(ann, {}, {}, {}), denied));
  EXPECT_TRUE(fails(projection_status(ann), denied));
  EXPECT_TRUE(fails(advance_projections(ann), denied));
  EXPECT_TRUE(fails(read_changes(ann, {}, {}), denied));
  EXPECT_TRUE(fails(read_audit(ann, {}, {}), denied));
  EXPECT_TRUE(fails(read_lineage(snapshot, {"Doc", "a"}), denied));
  EXPECT_TRUE(fails(read_closure(snapshot, {}, {}), denied));
}

}  // namespace
}  // namespace braid::rows_test
