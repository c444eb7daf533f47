// SPDX-License-Identifier: Apache-2.0
// The marks that each kind of write leaves in its log record.
#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include <fmt/ranges.h>

#include "braid/caller.h"
#include "braid/cross_modal.h"
#include "braid/multi_graph.h"
#include "braid/schemaless.h"
#include "storage/table/commit_footprint.h"
#include "storage/table/row_hash.h"
#include "support/graph_fixture.h"
#include "txn/commit/marks_record.h"

namespace braid::graph_test {
namespace {

using table::Mark;
using table::MarkKind;
using Marks = std::vector<Mark>;
using Texts = std::initializer_list<const char*>;

constexpr const char* kHosts = R"(
node Host { k: String @key  state: String?  city: String?  at: I64?  n: I64? }
node Twin { k: String?  age: I64? }
edge Uses: Twin -> Twin { state: String?  at: I64? }
)";
constexpr const char* kHostA = "MATCH (h:Host {k: 'a'}) ";
constexpr const char* kAbsorb =
    " CALL apoc.refactor.mergeNodes([a, b], {properties: 'discard'}) YIELD node FINISH";

MutateOptions in_language(Language language) {
  MutateOptions options;
  options.language = language;
  return options;
}

/// Appends a kConfirmed mark for each row that a footprint changes and assigns several values in.
void append_assignments(const Mark& mark, const schema::Schema& schema, Marks& all) {
  const auto footprint = table::decode_footprint(mark.detail);
  ASSERT_GOOD(footprint);
  for (const table::UsedRows& group : footprint->rows) {
    std::set<std::string> items;
    for (const char* const name : {"k", "state", "city", "at", "n", "age"}) {
      const bool is_key = name[0] == 'k' && table::type_of(schema, group.table)->is_keyed();
      if (!is_key && group.use.cell(table::property_cell(name)).is_set())
        items.insert(table::confirmed_item(name));
    }
    if (items.size() < 2 || !group.use.has_change() || group.use.has(table::RowUse::kCreated))
      continue;
    for (const std::uint64_t row : group.rows)
      all.push_back(
          {MarkKind::kConfirmed, group.table, row, {}, fmt::format("{}", fmt::join(items, ""))});
  }
}

/// The marks of the records after `before`. Of a footprint, they are its assignments.
Marks marks_after(engine::GraphCore& core, Position before) {
  Marks all;
  const auto& log = core.store().log;
  if (log.tail().last == before) return all;
  EXPECT_GOOD(log.read(before.next(), log.tail().last, [&](const log::Record& record) -> Status {
    BRAID_ASSIGN(const Marks marks, commit::marks_of(record));
    for (const Mark& mark : marks) {
      if (mark.kind == MarkKind::kFootprint)
        append_assignments(mark, (*core.snapshot("main"))->image().schema(), all);
      if (!table::is_kept_when_idle(mark)) all.push_back(mark);
    }
    return Unit{};
  }));
  std::sort(all.begin(), all.end());
  return all;
}

Marks sorted(Marks marks) {
  std::sort(marks.begin(), marks.end());
  return marks;
}

/// The parameter says whether the graph is typed.
class WriteMarks : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override { start(manual_options()); }

  void start(const engine::CoreOptions& options) {
    auto made = engine::GraphCore::init(machine_.env, "/g" + std::to_string(++graphs_),
                                        is_typed() ? kHosts : kSchemaless, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    graph_ = engine::handle_of(*core_);
    ASSERT_GOOD(graph().create_branch("other"));
    run("CREATE CONSTRAINT fresh FOR (h:Host) REQUIRE h.at MERGES BY GREATEST");
    run("CREATE CONSTRAINT FOR ()-[u:Uses]-() REQUIRE u.at MERGES BY GREATEST");
    run("CREATE CONSTRAINT FOR (h:Host) REQUIRE h.n MERGES BY SUM");
    load(host("a", R"("state":"up","city":"Oslo","at":1)") + host("b", R"("state":"up")"),
         LoadMode::kAppend);
    run("MERGE (a:Twin {k: 'x'}) MERGE (b:Twin {k: 'y'}) MERGE (a)-[u:Uses]->(b) SET u.at = 1");
  }

  static bool is_typed() { return GetParam(); }
  Graph& graph() { return *graph_; }

  static std::string host(const std::string& key, const std::string& data) {
    return fmt::format(R"({{"type":"Host","id":"{0}","data":{{"k":"{0}",{1}}}}})"
                       "\n",
                       key, data);
  }

  template <class Write>
  Marks marks_of(const Write& write) {
    const Position before = core_->store().log.tail().last;
    EXPECT_GOOD(write());
    Marks marks = marks_after(*core_, before);
    // The tests of declared keys cover the successors of absorbed nodes.
    std::erase_if(marks, [](const auto& each) { return each.kind == MarkKind::kJoined; });
    return marks;
  }
  Marks run(const std::string& text, Language language = Language::kCypher) {
    SCOPED_TRACE(text);
    return marks_of([&] { return graph().execute(text, {}, in_language(language)); });
  }
  Marks load(const std::string& rows, LoadMode mode) {
    return marks_of([&] { return graph().load(rows_of(rows), keyed("", mode)); });
  }
  CrossModalTransaction begin(Language language = Language::kCypher) {
    return *CrossModalTransaction::begin(graph(), in_language(language));
  }
  Marks transact(const std::vector<std::string>& statements,
                 Language language = Language::kCypher) {
    CrossModalTransaction steps = begin(language);
    for (const std::string& text : statements) EXPECT_GOOD(steps.execute(text));
    return marks_of([&] { return steps.commit(); });
  }

  /// The id of the one row `x` of the pattern.
  std::string id_of(const std::string& pattern) {
    const auto found = graph().execute("MATCH " + pattern + " RETURN elementId(x)", {},
                                       in_language(Language::kCypher));
    const std::string id = *found->returned.rows.at(0).at(0).as<std::string>();
    return id.substr(id.rfind(':') + 1);
  }
  Mark mark(MarkKind kind, std::string_view type, const std::string& id) {
    const auto snapshot = *core_->snapshot("main");
    const schema::Schema& schema = snapshot->image().schema();
    const TableId nodes =
        is_typed() && type != "Uses" ? schema.node_type(type)->id : schema.node_types().front().id;
    const std::uint64_t salt = table::content_hash_salt(core_->graph());
    return {.kind = kind,
            .table = type == "Uses" ? schema.edge_types().front().id : nodes,
            .row = id.empty() ? 0 : table::row_mark_hash(salt, id),
            .id = id};
  }
  /// The time and these properties were assigned together.
  Mark confirmed(const std::string& id, Texts properties, std::string_view type = "Host") {
    return assigned(id, properties, type, {table::confirmed_item("at")});
  }
  Mark assigned(const std::string& id, Texts properties, std::string_view type = "Host",
                std::set<std::string> items = {}) {
    for (const char* property : properties) items.insert(table::confirmed_item(property));
    Mark out = mark(MarkKind::kConfirmed, type, id);
    out.id.clear();
    for (const std::string& item : items) out.detail += item;
    return out;
  }
  /// A schemaless graph has no key, so `k` is an ordinary property there.
  Mark confirmed_with_key(const std::string& id, Texts properties) {
    if (is_typed()) return confirmed(id, properties);
    return assigned(id, properties, "Host",
                    {table::confirmed_item("at"), table::confirmed_item("k")});
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::optional<Graph> graph_;
  int graphs_ = 0;
};

INSTANTIATE_TEST_SUITE_P(Graphs, WriteMarks, testing::Bool(),
                         [](const auto& each) { return each.param ? "Typed" : "Schemaless"; });

TEST_P(WriteMarks, StatementCreatesItsDeletedRowsAgainThenEachIsMarked) {
  const std::string node = id_of("(x:Twin {k: 'x'})");
  const std::string edge = id_of("()-[x]->()");
  EXPECT_EQ(
      run("MATCH (a:Twin {k: 'x'})-->(b) DETACH DELETE a "
          "MERGE (c:Twin {k: 'x'}) MERGE (c)-[:Uses]->(b)"),
      (Marks{mark(MarkKind::kDeleted, "Twin", node), mark(MarkKind::kDeleted, "Uses", edge)}));
}

TEST_P(WriteMarks, RowsEndAsTheyWereThenThereIsNoCommit) {
  const std::string again = "MATCH (a)-[u]->(b) DELETE u MERGE (a)-[v:Uses]->(b) SET v.at = 1";
  const Version version = graph().read()->version();
  run(again);
  EXPECT_EQ(transact({again}), Marks{});
  EXPECT_EQ(graph().read()->version(), version);
}

TEST_P(WriteMarks, PlainDeletionOrInsertionThenNoMark) {
  EXPECT_EQ(run(std::string(kHostA) + "DELETE h"), Marks{});
  EXPECT_EQ(run("CREATE (:Host {k: 'a', state: 'up', at: 5})"), Marks{});
  EXPECT_EQ(transact({"MERGE (:Twin {k: 'z'})", "MATCH (t:Twin {k: 'z'}) DELETE t",
                      "MERGE (:Twin {k: 'z'})"}),
            Marks{});
}

TEST_P(WriteMarks, TransactionCreatesADeletedRowAgainThenItIsMarked) {
  const Marks expected{mark(MarkKind::kDeleted, "Uses", id_of("()-[x]->()"))};
  const std::string link = "MATCH (a:Twin {k: 'x'}), (b:Twin {k: 'y'}) MERGE (a)-[:Uses]->(b)";
  const std::string unlink = "MATCH ()-[u]->() DELETE u";
  EXPECT_EQ(transact({unlink, link}), expected);
  // The first statement changes nothing, and the commit's change set lacks the edge.
  EXPECT_EQ(transact({unlink + " WITH 1 AS one " + link, "CREATE (:Twin)"}), expected);
  EXPECT_EQ(transact({unlink, link, unlink}), Marks{});
}

TEST_P(WriteMarks, StatementOfATransactionFailsThenItLeavesNoMark) {
  run("CREATE CONSTRAINT FOR (t:Twin) REQUIRE t.k IS UNIQUE");
  CrossModalTransaction steps = begin();
  EXPECT_EQ(code_of(steps.execute(std::string(kHostA) +
                                  "SET h.state = 'up' WITH h MATCH (a)-[u]->(b) DELETE u "
                                  "MERGE (a)-[:Uses]->(b) CREATE (:Twin {k: 'x'})")),
            ErrorCode::constraint_violation);
  EXPECT_GOOD(steps.execute(std::string(kHostA) + "SET h.at = 2"));
  EXPECT_EQ(marks_of([&] { return steps.commit(); }), Marks{});
}

TEST_P(WriteMarks, CallerWithRowRulesThenOnlyItsOwnDeletionFreesAnId) {
  const auto policy = std::make_shared<const RowPolicy>(RowPolicy{{{"Twin", "row.age < 10"}}, {}});
  Graph ann = *graph().as(std::make_shared<const Caller>(Caller{.actor = "ann", .rows = policy}));
  const auto as_ann = [&](const std::string& text) {
    return marks_of([&] { return ann.execute(text, {}, in_language(Language::kCypher)); });
  };
  const std::string again =
      "OPTIONAL MATCH (t:Twin {k: 'z'}) DETACH DELETE t MERGE (u:Twin {k: 'z'}) SET u.age = ";
  as_ann(again + "1");
  const std::string id = id_of("(x:Twin {k: 'z'})");
  EXPECT_EQ(as_ann(again + "2"), Marks{mark(MarkKind::kDeleted, "Twin", id)});

  run("MATCH (t:Twin {k: 'z'}) SET t.age = 50");
  as_ann("CREATE (:Twin {k: 'z', age: 3})");
  const Marks inserted = as_ann(again + "4");
  EXPECT_EQ(inserted.size(), 1U);
  for (const Mark& each : inserted) EXPECT_EQ(each.kind, MarkKind::kRuled);
  EXPECT_EQ(id_of("(x:Twin {age: 50})"), id);
  EXPECT_NE(id_of("(x:Twin {age: 4})"), id);
}

TEST_P(WriteMarks, TransactionRunsAgainAfterAConflictThenItsMarksAreThoseOfThatRun) {
  CrossModalTransaction steps = begin();
  EXPECT_GOOD(steps.execute("MATCH (h:Host) SET h.state = 'up', h.at = 5"));
  run(std::string(kHostA) + "SET h.at = 5");
  EXPECT_EQ(marks_of([&] { return steps.commit(); }), Marks{confirmed("b", {"state"})});
}

TEST_P(WriteMarks, OperationsRemoveAndAddAnIdThenItIsMarked) {
  const std::vector<GraphOperation> again{RemoveNode{{"a"}}, AddNode{{"Host"}, {{"k", "a"}}, "a"}};
  EXPECT_EQ(marks_of([&] { return graph().apply(again); }),
            Marks{mark(MarkKind::kDeleted, "Host", "a")});
}

TEST_P(WriteMarks, NodesAreMergedThenOnlyTheSurvivorIsMarked) {
  run("CREATE (:Twin {k: 'z'})");
  const std::string survivor = id_of("(x:Twin {k: 'z'})");
  const std::string edge = id_of("()-[x]->()");
  EXPECT_EQ(run("MATCH (a:Twin {k: 'z'}), (b:Twin {k: 'x'})" + std::string(kAbsorb)),
            Marks{mark(MarkKind::kAbsorbed, "Twin", survivor)});
  EXPECT_EQ(id_of("({k: 'z'})-[x]->()"), edge);
}

TEST_P(WriteMarks, ParallelEdgesAreMergedThenTheirSurvivorIsMarked) {
  run("MATCH (b:Twin {k: 'y'}) CREATE (:Twin {k: 'z'})-[:Uses]->(b)");
  const Marks expected{mark(MarkKind::kAbsorbed, "Twin", id_of("(x:Twin {k: 'x'})")),
                       mark(MarkKind::kAbsorbed, "Uses", id_of("({k: 'x'})-[x]->()"))};
  EXPECT_EQ(run("MATCH (a:Twin {k: 'x'}), (b:Twin {k: 'z'}) CALL apoc.refactor.mergeNodes([a, b], "
                "{properties: 'discard', mergeRels: true}) YIELD node FINISH"),
            expected);
}

TEST_P(WriteMarks, OneOfTheMergedNodesIsNewThenNoMark) {
  const std::string absorb = kAbsorb;
  EXPECT_EQ(run("MATCH (a:Twin {k: 'x'}) CREATE (b:Twin {age: 1}) WITH a, b" + absorb), Marks{});
  EXPECT_EQ(transact({"CREATE (:Twin {k: 'z'})", "MATCH (a {k: 'x'}), (b {k: 'z'})" + absorb}),
            Marks{});
  EXPECT_EQ(run("MATCH (b:Twin {k: 'x'}) CREATE (a:Twin) WITH a, b" + absorb), Marks{});
}

TEST_P(WriteMarks, StoredNodeIsAbsorbedByWayOfANewOneThenTheSurvivorIsMarked) {
  const std::string absorb = kAbsorb;
  const Marks expected{mark(MarkKind::kAbsorbed, "Twin", id_of("(x:Twin {k: 'y'})"))};
  EXPECT_EQ(transact({"MATCH (b:Twin {k: 'x'}) CREATE (a:Twin {k: 'z'}) WITH a, b" + absorb,
                      "MATCH (a:Twin {k: 'y'}), (b:Twin {k: 'z'})" + absorb}),
            expected);
}

TEST_P(WriteMarks, CypherRaisesTheTimeThenItsOtherAssignmentsAreConfirmed) {
  const std::string match = kHostA;
  EXPECT_EQ(run(match + "SET h.state = 'up', h.at = 2, h.n = 1"),
            Marks{confirmed("a", {"state", "n"})});
  EXPECT_EQ(run(match + "SET h += {state: 'down', at: 3} REMOVE h.city"),
            Marks{confirmed("a", {"state", "city"})});
  EXPECT_EQ(run(match + "SET h.city = null, h.at = 4"), Marks{confirmed("a", {"city"})});
  EXPECT_EQ(run(match + "CALL apoc.create.setProperties(h, ['state', 'at'], ['down', 5]) "
                        "YIELD node FINISH"),
            Marks{confirmed("a", {"state"})});
  EXPECT_EQ(run(match + "SET h = {k: 'a', at: 6}"), Marks{confirmed_with_key("a", {"state", "n"})});
  EXPECT_EQ(run("MATCH (h:Host {k: 'b'}) SET h.state = 'up', h.at = -1"),
            Marks{confirmed("b", {"state"})});
  EXPECT_EQ(run("MATCH ()-[u]->() SET u.state = 'up', u.at = 2"),
            Marks{confirmed(id_of("()-[x]->()"), {"state"}, "Uses")});
}

TEST_P(WriteMarks, RowIsUnchangedOrOnePropertyIsAssignedThenNoMark) {
  const std::string match = kHostA;
  EXPECT_EQ(run(match + "SET h.state = 'up', h.at = 1 CREATE (:Twin)"), Marks{});
  EXPECT_EQ(run(match + "SET h.at = 2"), Marks{});
}

TEST_P(WriteMarks, GraphHasNeitherARuleNorABranchThenAssignmentsAreStillRecorded) {
  const std::string match = kHostA;
  run("DROP CONSTRAINT fresh");
  EXPECT_EQ(run(match + "SET h.state = 'up', h.at = 2"), Marks{confirmed("a", {"state"})});
  ASSERT_GOOD(graph().delete_branch("other"));
  EXPECT_EQ(run(match + "SET h.state = 'up', h.at = 3"), Marks{confirmed("a", {"state"})});
  run("CREATE CONSTRAINT fresh FOR (h:Host) REQUIRE h.at MERGES BY GREATEST");
  EXPECT_EQ(run(match + "SET h.state = 'up', h.at = 4"), Marks{confirmed("a", {"state"})});
}

TEST_P(WriteMarks, TransactionRaisesTheTimeThenAllItsAssignmentsAreConfirmed) {
  const std::string match = kHostA;
  EXPECT_EQ(
      transact({match + "SET h.state = 'up'", match + "SET h.at = 2", match + "SET h.city = 'Oslo'",
                "MATCH (h:Host {k: 'b'}) SET h.city = 'Rome'"}),
      Marks{confirmed("a", {"state", "city"})});
  EXPECT_EQ(transact({match + "SET h.state = 'down', h.at = 9", match + "SET h.at = 2"}),
            Marks{confirmed("a", {"state"})});
}

TEST_P(WriteMarks, OperationRaisesTheTimeThenOnlyItsPropertiesAreConfirmed) {
  const AddNode report{{"Host"}, {{"state", "up"}, {"at", std::int64_t{2}}}, "a"};
  EXPECT_EQ(marks_of([&] { return graph().apply({report}); }), Marks{confirmed("a", {"state"})});
}

TEST_P(WriteMarks, SparqlInsertsAStoredValueAgainThenItIsConfirmed) {
  const std::string node = is_typed() ? "node:Host:a" : "node:a";
  EXPECT_EQ(run("DELETE DATA { " + node + " braid:at 1 }; INSERT DATA { " + node +
                    " braid:at 2; braid:state 'up' }",
                Language::kSparql),
            Marks{confirmed("a", {"state"})});
}

TEST_P(WriteMarks, LoadRaisesTheTimeThenItsColumnsAreConfirmed) {
  Marks expected{confirmed_with_key("a", {"state"})};
  if (!is_typed()) expected.push_back(assigned("b", {"k", "city"}));
  EXPECT_EQ(load(host("a", R"("state":"up","at":2)") + host("b", R"("city":"Rome")") +
                     host("c", R"("state":"up","at":2)"),
                 LoadMode::kMerge),
            sorted(expected));
  EXPECT_EQ(load(host("a", R"("state":"up","at":3)"), LoadMode::kOverwrite),
            Marks{confirmed_with_key("a", {"state", "city"})});
}

TEST_P(WriteMarks, LoadInATransactionThenItsColumnsCountUnlessItIsADryRun) {
  CrossModalTransaction steps = begin();
  LoadOptions options;
  options.mode = LoadMode::kMerge;
  EXPECT_GOOD(steps.load(rows_of(host("a", R"("state":"up")")), options));
  options.dry_run = true;
  EXPECT_GOOD(steps.load(rows_of(host("a", R"("city":"Oslo")")), options));
  EXPECT_GOOD(steps.execute(std::string(kHostA) + "SET h.at = 2"));
  EXPECT_EQ(marks_of([&] { return steps.commit(); }), Marks{confirmed_with_key("a", {"state"})});
}

TEST_P(WriteMarks, LoadInPiecesThenItsColumnsAreConfirmed) {
  engine::CoreOptions options = manual_options();
  options.load.rows_bytes = 1;
  options.load.piece_rows = 1;
  start(options);
  EXPECT_EQ(
      load(host("a", R"("state":"up","at":2)") + host("b", R"("state":"up")"), LoadMode::kMerge),
      Marks{confirmed_with_key("a", {"state"})});
}

TEST_P(WriteMarks, StatementIsStagedInFilesThenItKeepsItsMarks) {
  run("UNWIND range(1, 40) AS i CREATE (:Host {k: toString(i), city: 'Rome'})");
  const Marks marks = run("MATCH (h:Host {city: 'Rome'}) SET h.state = 'up', h.at = 1");
  EXPECT_EQ(marks.size(), 40U);
  EXPECT_EQ(std::ranges::count(marks, confirmed(id_of("(x:Host {k: '7'})"), {"state"})), 1);
}

TEST_P(WriteMarks, TransactionOverTwoGraphsThenEachCommitHasItsMarks) {
  const std::shared_ptr<engine::GraphCore> first = core_;
  const Position before = first->store().log.tail().last;
  const Marks of_first{confirmed("a", {"state"})};
  start(manual_options());
  const Marks of_second{mark(MarkKind::kDeleted, "Uses", id_of("()-[x]->()"))};
  const std::vector<multi_graph::Statement> statements{
      {"one", std::string(kHostA) + "SET h.state = 'up', h.at = 2", {}, Language::kCypher},
      {"two", "MATCH (a)-[u]->(b) DELETE u MERGE (a)-[:Uses]->(b)", {}, Language::kCypher}};
  const std::vector<multi_graph::Participant> graphs{{"one", engine::handle_of(*first)},
                                                     {"two", graph()}};
  EXPECT_EQ(marks_of([&] { return multi_graph::commit(graphs, statements, {}); }), of_second);
  EXPECT_EQ(marks_after(*first, before), of_first);
}

class TypedWriteMarks : public WriteMarks {};
INSTANTIATE_TEST_SUITE_P(Graphs, TypedWriteMarks, testing::Values(true));

TEST_P(TypedWriteMarks, RowIsCreatedAgainUnderItsKeyThenItIsMarked) {
  const Marks expected{mark(MarkKind::kDeleted, "Host", "a")};
  EXPECT_EQ(run(std::string(kHostA) + "DELETE h CREATE (:Host {k: 'a', at: 2, state: 'up'})"),
            (Marks{expected[0], confirmed("a", {"state"})}));
  EXPECT_EQ(transact({R"(query q() { delete Host where k = "a" })",
                      R"(query q() { insert Host { k: "a", at: 3 } })"},
                     Language::kGq),
            expected);
  EXPECT_EQ(run(R"(mutation { deleteHost(where: {k: {eq: "a"}})
                              createHost(input: {k: "a", at: 4}) { k } })",
                Language::kGraphql),
            expected);
}

TEST_P(TypedWriteMarks, OtherLanguagesRaiseTheTimeThenTheirAssignmentsAreConfirmed) {
  const Marks expected{confirmed("a", {"state"})};
  EXPECT_EQ(
      run(R"(query q() { update Host set { state: "up", at: 2 } where k = "a" })", Language::kGq),
      expected);
  EXPECT_EQ(run(R"(query q() { insert Host { k: "a", state: "up", at: 3 } })", Language::kGq),
            expected);
  EXPECT_EQ(
      run(R"(mutation { updateHost(where: {k: {eq: "a"}}, set: {state: "up", at: 4}) { k } })",
          Language::kGraphql),
      expected);
}

}  // namespace
}  // namespace braid::graph_test
