// SPDX-License-Identifier: Apache-2.0
// What only a streaming client can do, and the cost of a statement in a long transaction.
// tests/server/routes/transactions_test.py has the rest.
#include "engine/statements/session/client_transaction.h"

#include <cstdlib>
#include <string>
#include <tuple>

#include <gtest/gtest.h>

#include "braid/caller.h"
#include "braid/schemaless.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"

namespace {
thread_local std::uint64_t allocations = 0;
}  // namespace

// The linker sends operator new here (CMakeLists.txt).
extern "C" void* __real__Znwm(std::size_t bytes);
extern "C" void* __wrap__Znwm(std::size_t bytes) {
  ++allocations;
  return __real__Znwm(bytes);
}

namespace braid::engine {
namespace {

constexpr const char* kTyped = R"(
node P { id: I64 @key, n: I64? @index, u: I64? @unique }
edge E: P -> P { n: I64? }
)";

using Rows = std::vector<std::vector<Value>>;

class ClientTransactions : public testing::Test {
 protected:
  void begin(std::string_view schema = kTyped) {
    graph_ = *Graph::in_memory(schema);
    commit("CREATE (:P {id: -1, n: 0})-[:E {n: 0}]->(:P {id: 0})");
    transaction_ = *ClientTransaction::begin(*graph_, {});
  }
  void commit(std::string_view text) {
    MutateOptions options;
    options.language = Language::kCypher;
    ASSERT_TRUE(graph_->mutate(text, {}, options).ok());
  }
  std::unique_ptr<StatementRows> run(std::string_view text, std::int64_t i = 0) {
    auto rows = transaction_->run(*graph_, text, Language::kCypher, {{"i", i}});
    EXPECT_TRUE(rows.ok()) << to_string(rows.error());
    return *std::move(rows);
  }

  std::optional<Graph> graph_;
  std::unique_ptr<ClientTransaction> transaction_;
};

TEST_F(ClientTransactions, ResultIsReadAfterTheCommitThenLacksLaterWrites) {
  begin();
  const auto rows = run("MATCH (p:P) RETURN count(*)");
  run("CREATE (:P {id: 1})");
  ASSERT_TRUE(transaction_->commit(*graph_).ok());
  transaction_.reset();
  EXPECT_EQ(*rows->next(), Rows{{Value(std::int64_t{2})}});
}

TEST_F(ClientTransactions, HugeResultIsPartlyReadThenStillConflicts) {
  begin();
  const auto rows = run(
      "MATCH (p:P {id: -1}) UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN p.n");
  ASSERT_FALSE(rows->next()->empty());
  EXPECT_FALSE(transaction_->has_writes());
  run("CREATE (:P {id: 1})");
  commit("MATCH (p:P {id: -1}) SET p.n = 1");
  EXPECT_EQ(transaction_->commit(*graph_).error().code(), ErrorCode::read_set_changed);
}

TEST_F(ClientTransactions, InterruptedThenUnreadResultFails) {
  begin();
  const auto rows = run("RETURN 1");
  transaction_->interrupt(Error(ErrorCode::deadline_exceeded, "late"));
  EXPECT_EQ(rows->next().error().code(), ErrorCode::deadline_exceeded);
}

TEST_F(ClientTransactions, EarlierRequestIsCancelledThenLaterOnesWork) {
  begin();
  const Cancellation token;
  Graph first = *graph_->as(std::make_shared<const Caller>(Caller{.cancellation = token}));
  transaction_ = *ClientTransaction::begin(first, {});
  ASSERT_TRUE(transaction_->run(first, "CREATE (:P {id: 1})", Language::kCypher, {}).ok());
  token.cancel();
  run("CREATE (:P {id: 2})");
  EXPECT_EQ(transaction_->commit(*graph_)->nodes_inserted, 2U);
}

TEST_F(ClientTransactions, SchemaStatementThenCountsWhatItDeclares) {
  begin(kSchemaless);
  const char* const text = "CREATE CONSTRAINT c IF NOT EXISTS FOR (p:P) REQUIRE p.id IS UNIQUE";
  EXPECT_EQ(run(text)->summary().counts, StatementCounts{.constraints_added = 1});
  EXPECT_EQ(run(text)->summary().counts, StatementCounts{});
}

TEST_F(ClientTransactions, EdgesAreRewrittenOftenThenEachIsFoundOnceWithItsLastValue) {
  begin();
  run("MATCH (a:P {id: -1}), (b:P {id: 0}) CREATE (a)-[:E {n: 100}]->(b), (a)-[:E {n: 200}]->(b)");
  for (int i = 0; i < 40; ++i) run("MATCH (:P {id: -1})-[e:E]->() SET e.n = e.n + 1");
  run("MATCH (:P {id: -1})-[e:E {n: 140}]->() DELETE e");
  EXPECT_EQ(*run("MATCH (:P {id: -1})-[e:E]->() RETURN e.n ORDER BY e.n")->next(),
            (Rows{{Value(std::int64_t{40})}, {Value(std::int64_t{240})}}));
}

enum class Setting : std::uint8_t { kPlain, kCachedViews, kRowRules };
using Statements = std::vector<const char*>;

class LongTransaction : public ClientTransactions,
                        public testing::WithParamInterface<std::tuple<Setting, bool, Statements>> {
 protected:
  /// Allocations also count the work on views and indexes, which the executor does not.
  std::uint64_t operations() const {
    const runtime::Counters done = Handles::core(*graph_)->queried();
    return allocations + done.rows_scanned + done.keys_looked_up + done.edges_followed;
  }
  /// Of one round, on average.
  std::uint64_t cost_up_to(std::uint64_t last) {
    const std::uint64_t before = operations();
    const std::uint64_t rounds = last - round_;
    while (round_ < last) {
      ++round_;
      for (const char* const text : std::get<Statements>(GetParam())) {
        const auto rows = run(text, static_cast<std::int64_t>(round_));
        while (!rows->next()->empty()) {
        }
      }
    }
    return (operations() - before) / rounds;
  }

  std::uint64_t round_ = 0;
};

/// BRAID_ROUNDS: the length of the transaction.
TEST_P(LongTransaction, LateStatementThenCostsAboutAsMuchAsAnEarlyOne) {
  const char* const wanted = std::getenv("BRAID_ROUNDS");
  const std::uint64_t rounds = wanted == nullptr ? 2'000 : std::stoull(wanted);
  begin(std::get<bool>(GetParam()) ? std::string_view(kTyped) : kSchemaless);
  if (std::get<Setting>(GetParam()) == Setting::kCachedViews) {
    commit("UNWIND range(2, 200) AS i CREATE (:P {id: -i})-[:E]->(:P {id: -1000 - i})");
    commit("UNWIND range(2, 200) AS i MATCH (:P {id: -i})-[e:E]->(:P) SET e.n = 0");
    commit("MATCH (a:P)-[:E]->(:P) WITH count(a.id) AS n CREATE (:P {id: -9999, n: -n})");
  } else if (std::get<Setting>(GetParam()) == Setting::kRowRules) {
    const auto rules = std::make_shared<const RowPolicy>(RowPolicy{{{"P", "row.id > -2"}}});
    graph_ = *graph_->as(std::make_shared<const Caller>(Caller{.rows = rules}));
  }
  transaction_ = *ClientTransaction::begin(*graph_, {});
  cost_up_to(50);
  const std::uint64_t early = cost_up_to(150);
  cost_up_to(rounds * 3 / 4);
  EXPECT_LT(cost_up_to(rounds), 2 * early);
  EXPECT_TRUE(transaction_->commit(*graph_).ok());
}

INSTANTIATE_TEST_SUITE_P(
    TypedAndSchemaless, LongTransaction,
    testing::Combine(
        testing::Values(Setting::kPlain, Setting::kCachedViews, Setting::kRowRules),
        testing::Bool(),
        testing::Values(Statements{"MERGE (p:P {id: $i}) SET p.n = $i"},
                        Statements{"CREATE (:P {id: $i})",
                                   "MATCH (a:P {id: $i}), (b:P {id: $i - 1}) CREATE (a)-[:E]->(b)",
                                   "MATCH (:P {id: $i})-[:E]->(b:P) RETURN b.id"},
                        Statements{"MATCH (a:P {id: 0}) MERGE (b:P {id: $i}) MERGE (a)-[:E]->(b)"},
                        Statements{"MATCH (a:P {id: 0}), (b:P {id: -1}) CREATE (a)-[:E]->(b)"},
                        Statements{"MATCH (p:P {id: -1}) SET p.n = p.n + 1"},
                        Statements{"MATCH (:P {id: -1})-[e:E]->() SET e.n = e.n + 1"},
                        Statements{"MATCH (p:P {id: -1}) RETURN p.n"},
                        Statements{"CREATE (:P {id: $i, n: $i, u: $i})",
                                   "MATCH (p:P {n: $i}) RETURN p", "MATCH (p:P {u: $i}) RETURN p"},
                        Statements{"CREATE (:P {id: $i})",
                                   "MATCH (p:P {id: $i}) DETACH DELETE p"})));

}  // namespace
}  // namespace braid::engine
