// SPDX-License-Identifier: Apache-2.0
// The key-value store, alone and in a transaction with graph rows.
#include <atomic>
#include <thread>

#include <gmock/gmock.h>

#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "txn/domain/kv_fixture.h"
#include "txn/maintenance/verify/verify.h"

namespace braid::graph_test {
namespace {

using testing::ElementsAre;

class KeyValue : public testing::Test {
 protected:
  Result<Receipt> commit(std::vector<DomainRequest> operations, const MutateOptions& options = {}) {
    return handle_of(*core_).commit({std::move(operations)}, options);
  }
  static bool existed(const DomainResult& result) { return *result.values.values.at(0).as<bool>(); }
  void reopen(const engine::CoreOptions& options = manual_options()) {
    core_.reset();
    core_ = *engine::GraphCore::open(machine_.env, "/g", options);
  }
  /// The findings of verify if the state had these writes on top.
  std::string findings_with(const std::vector<state::StateWrite>& damage) {
    EXPECT_GOOD(core_->drain_state());
    const auto root = *core_->root();
    std::vector<state::StateWrite> writes;
    EXPECT_GOOD(root->state->scan("", "", [&](std::string_view key, std::string_view value) {
      if (!state::is_meta_key(key)) writes.push_back({std::string(key), std::string(value)});
      return true;
    }));
    writes.insert(writes.end(), damage.begin(), damage.end());
    state::MemoryState copy(core_->graph());
    EXPECT_GOOD(copy.apply(writes, root->state->applied()));
    return findings_of(
        verify::verify_graph({core_->log(), *root, core_->fragments(), core_->store().domains},
                             *verify::read_state_image(copy)));
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
};

TEST_F(KeyValue, OperationsSeeTheEarlierOnesOfTheirTransaction) {
  const auto receipt = commit({kv::put("a", "1"), kv::cas("a", {"1", "2"}), kv::put("b", "x"),
                               kv::remove("b"), kv::remove("b")});

  ASSERT_GOOD(receipt);
  std::vector<bool> found;
  for (const DomainResult& result : receipt->results) found.push_back(existed(result));
  EXPECT_THAT(found, ElementsAre(false, true, false, true, false));
  EXPECT_EQ(entries_of(*core_), (Entries{{"a", "2"}}));
  EXPECT_EQ(receipt->version, Version{0});
  EXPECT_EQ(receipt->results.back().scope_version, 1U);
  EXPECT_TRUE(handle_of(*core_).log("main", 0)->empty());
}

TEST_F(KeyValue, ScanTreatsZeroBytesAndSharedPrefixesAsPlainBytes) {
  const std::string zero("a\0b", 3);
  ASSERT_GOOD(
      commit({kv::put("a", ""), kv::put(zero, zero), kv::put("ab", "\xFF"), kv::put("b", "4"),
              kv::put("a", "5", "defaul"), kv::put("a", "6", "default2")}));
  const auto keys = [&](const kv::ScanOptions& options) {
    const auto entries = kv::scan(snapshot_of(*core_), options);
    std::vector<std::string> out;
    for (const kv::Entry& entry : *entries) out.push_back(entry.key);
    return out;
  };

  EXPECT_THAT(keys({.prefix = "a"}), ElementsAre("a", zero, "ab"));
  EXPECT_THAT(keys({.prefix = zero.substr(0, 2)}), ElementsAre(zero));
  EXPECT_THAT(keys({.after = "a", .limit = 2}), ElementsAre(zero, "ab"));
  EXPECT_THAT(keys({.prefix = "a", .after = "b"}), ElementsAre());
  EXPECT_THAT(*kv::namespaces(snapshot_of(*core_)), ElementsAre("defaul", "default", "default2"));
  EXPECT_EQ(*kv::get(snapshot_of(*core_), "a"), "");
}

TEST_F(KeyValue, ARefusalOfEitherPartLeavesNothingAndKeepsTheKeyUnused) {
  const Position before = core_->log().tail().last;
  const std::string dangling = R"(query q() { insert Link { from: "x", to: "y" } })";

  EXPECT_EQ(
      code_of(handle_of(*core_).commit(
          {{kv::put("a", "1"), kv::cas("b", {"no", "2"})}, insert_items("i", 1)}, with_key("k"))),
      ErrorCode::precondition_failed);
  EXPECT_EQ(code_of(handle_of(*core_).commit({{kv::put("a", "1")}, dangling}, with_key("k"))),
            ErrorCode::constraint_violation);

  EXPECT_EQ(core_->log().tail().last, before);
  ASSERT_GOOD(handle_of(*core_).commit({{kv::put("a", "1")}, insert_items("i", 1)}, with_key("k")));
  EXPECT_EQ(core_->log().tail().last, before.next());
  EXPECT_EQ(count_of(*core_, "i0"), 0);
}

TEST_F(KeyValue, ARefusedOperationRollsBackTheFilesOfALargeMutation) {
  const auto refused =
      handle_of(*core_).commit({{kv::cas("a", {"no", "1"})}, insert_items("i", 40)}, with_key("k"));

  EXPECT_EQ(code_of(refused), ErrorCode::precondition_failed);
  EXPECT_EQ(export_of(*core_), "");
  EXPECT_TRUE((*core_->root())->intents->empty());
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(KeyValue, ARetryGetsTheFirstReceiptAndAnotherRequestAConflict) {
  const auto first = commit({kv::cas("a", {.value = "1"})}, with_key("k"));
  const auto nothing = commit({kv::remove("b")}, with_key("n"));
  ASSERT_GOOD(first);
  ASSERT_GOOD(commit({kv::put("a", "2"), kv::put("b", "3")}));
  reopen();

  Receipt expected = *first;
  expected.replayed = true;
  EXPECT_EQ(*commit({kv::cas("a", {.value = "1"})}, with_key("k")), expected);
  EXPECT_EQ(nothing->commit, std::nullopt);
  EXPECT_TRUE(commit({kv::remove("b")}, with_key("n"))->replayed);
  for (const DomainRequest& other :
       {kv::cas("a", {.value = "9"}), kv::cas("a", {.value = "1"}, "other"), kv::put("a", "1")}) {
    EXPECT_EQ(code_of(commit({other}, with_key("k"))), ErrorCode::idempotency_conflict);
  }
  EXPECT_EQ(code_of(handle_of(*core_).mutate(insert_items("i", 1), {}, with_key("k"))),
            ErrorCode::idempotency_conflict);
  EXPECT_EQ(entries_of(*core_), (Entries{{"a", "2"}, {"b", "3"}}));
}

TEST_F(KeyValue, AFenceCoversEveryNamespaceAndBranchThatATransactionWrites) {  // C24
  MutateOptions owner;
  owner.fence = Fence{1, 10};
  MutateOptions superseded;
  superseded.fence = Fence{1, 9};
  ASSERT_GOOD(commit({kv::remove("missing", "empty")}, owner));
  ASSERT_GOOD(handle_of(*core_).commit({{kv::put("a", "1", "jobs")}, insert_items("i", 1)}, owner));
  ASSERT_GOOD(handle_of(*core_).create_branch("dev", {}));
  reopen();

  EXPECT_EQ(code_of(commit({kv::put("a", "2", "empty")}, superseded)), ErrorCode::stale_fence);
  EXPECT_EQ(code_of(commit({kv::cas("x", {"no", "1"}), kv::put("a", "2", "jobs")})),
            ErrorCode::stale_fence);
  EXPECT_EQ(code_of(handle_of(*core_).mutate(insert_items("j", 1), {}, superseded)),
            ErrorCode::stale_fence);
  superseded.branch = "dev";
  EXPECT_EQ(code_of(handle_of(*core_).commit({{kv::put("a", "2", "jobs")}, insert_items("j", 1)},
                                             superseded)),
            ErrorCode::stale_fence);
  EXPECT_GOOD(commit({kv::put("a", "2", "free")}));
  EXPECT_GOOD(commit({kv::put("a", "2", "jobs")}, owner));
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(KeyValue, AnExpectedVersionIsThatOfTheNamespace) {
  MutateOptions options;
  options.if_version = Version{0};
  ASSERT_GOOD(commit({kv::put("a", "1", "other")}));
  ASSERT_GOOD(commit({kv::put("a", "1")}, options));

  EXPECT_EQ(code_of(commit({kv::put("a", "2")}, options)), ErrorCode::stale_version);
  options.if_version = Version{1};
  EXPECT_EQ(code_of(commit({kv::put("a", "2"), kv::put("a", "2", "other")}, options)),
            ErrorCode::bad_request);
  EXPECT_EQ(commit({kv::put("a", "2")}, options)->results.at(0).scope_version, 2U);
}

TEST_F(KeyValue, OutboxRowsHaveTheirOwnSequenceAndNoGraphVersion) {
  const auto alone = commit({kv::put("a", "1"), kv::remove("missing")});
  ASSERT_GOOD(handle_of(*core_).mutate(insert_items("i", 1), {}, {}));
  const auto both = handle_of(*core_).commit({{kv::remove("a")}, insert_items("j", 1)}, {});

  const CommitDetail first = *handle_of(*core_).show(alone->commit->to_string());
  const CommitDetail second = *handle_of(*core_).show(both->commit->to_string());
  EXPECT_THAT(first.outbox,
              ElementsAre(OutboxRow{"kv", Sequence{1}, "non_graph", Version{0}, "kv.put"}));
  EXPECT_THAT(
      first.operations,
      ElementsAre(DomainResult{"kv", "put", "default", 1, {{"key", "value"}, {"a", Blob{"1"}}}}));
  EXPECT_THAT(
      second.outbox,
      ElementsAre(OutboxRow{"", Sequence{2}, "graph", Version{2}, "engine.projection.rebuild"},
                  OutboxRow{"kv", Sequence{2}, "non_graph", Version{0}, "kv.delete"}));
  EXPECT_EQ(second.rows.size(), 1U);
  const std::vector<CommitInfo> log = *handle_of(*core_).domain_log("kv", 0);
  ASSERT_EQ(log.size(), 2U);
  EXPECT_EQ(log[0].id, *both->commit);
  EXPECT_EQ(log[1].id, *alone->commit);
}

TEST_F(KeyValue, RequestsThatCannotBeMeantAreRefusedByName) {
  MutateOptions on_branch;
  on_branch.branch = "dev";
  const std::string large(kv::kValueBytesMax, 'x');
  const auto stored = commit({kv::put("a", "1")});
  const auto both = handle_of(*core_).commit({{kv::put("a", "2")}, insert_items("i", 1)}, {});

  EXPECT_EQ(code_of(commit({})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({kv::put("a", "1")}, on_branch)), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({kv::put("", "1")})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({kv::put("\xFF", "1")})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({kv::put("a", "1", "")})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({kv::put("a", "1", "two\nlines")})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({{"kv", "put", "default", {{"key", "value"}, {"a"}}}})),
            ErrorCode::bad_request);
  EXPECT_EQ(code_of(commit({{"kv", "append", "default"}})), ErrorCode::unsupported);
  EXPECT_EQ(code_of(commit({{"absent", "put", "default"}})), ErrorCode::unsupported);
  EXPECT_EQ(code_of(commit({kv::put(std::string(1025, 'k'), "1")})), ErrorCode::resource_limit);
  EXPECT_EQ(code_of(commit({kv::put("a", large + "x")})), ErrorCode::resource_limit);
  EXPECT_EQ(code_of(commit(std::vector(8, kv::put("a", large)))), ErrorCode::resource_limit);
  EXPECT_EQ(code_of(commit(std::vector(1001, kv::remove("a")))), ErrorCode::resource_limit);
  EXPECT_EQ(code_of(core_->snapshot(ReadAt{"main", stored->commit, {}})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(kv::get(Snapshot(*core_->snapshot(ReadAt{"main", both->commit, {}})), "a")),
            ErrorCode::unsupported);
}

TEST_F(KeyValue, EachNamespaceAndTheBranchAreAuthorised) {
  engine::CoreOptions options = manual_options();
  options.open.authorise = [](const Access& access) {
    return access.permission == Permission::kChangeDomain && access.domain == "kv" &&
           access.scope == "mine";
  };
  reopen(options);

  EXPECT_GOOD(commit({kv::put("a", "1", "mine")}));
  EXPECT_EQ(code_of(commit({kv::put("a", "2", "mine"), kv::put("a", "2")})), ErrorCode::denied);
  EXPECT_EQ(
      code_of(handle_of(*core_).commit({{kv::put("a", "2", "mine")}, insert_items("i", 1)}, {})),
      ErrorCode::denied);
}

TEST_F(KeyValue, CleanupErasesOldVersionsButNotThoseOfAHeldSnapshot) {  // G17
  for (int i = 0; i < 40; ++i) ASSERT_GOOD(commit({kv::put("hot", std::to_string(i))}));
  ASSERT_GOOD(commit({kv::put("gone", "1")}));
  std::optional held(snapshot_of(*core_));
  ASSERT_GOOD(commit({kv::put("hot", "new"), kv::remove("gone")}));

  EXPECT_EQ(handle_of(*core_).cleanup({})->entries_erased, 39U);
  EXPECT_EQ(entries_of(*held), (Entries{{"gone", "1"}, {"hot", "39"}}));
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
  held.reset();
  EXPECT_EQ(handle_of(*core_).cleanup({})->entries_erased, 3U);
  EXPECT_EQ(entries_of(*core_), (Entries{{"hot", "new"}}));
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(KeyValue, VerifyFindsAStateThatWouldAnswerWrongly) {
  const Position put = commit({kv::put("kept", "1"), kv::put("gone", "1")})->position;
  const Position removed = commit({kv::remove("gone")})->position;
  const auto key = [](std::string_view name, Position position) {
    return state::domain_version_prefix("kv", "default", name) + state::version_suffix(position);
  };

  EXPECT_EQ(findings_with({{key("gone", put), {}}, {key("gone", removed), {}}}), "");
  EXPECT_NE(findings_with({{key("gone", removed), {}}}), "");
  EXPECT_NE(findings_with({{key("kept", put), {}}}), "");
  EXPECT_NE(findings_with({{key("kept", put), "\x01other"}}), "");
  EXPECT_NE(findings_with({{key("extra", put), "\x01other"}}), "");
  EXPECT_NE(findings_with({{state::scope_head_key("kv", "default"), {}}}), "");
}

TEST(KeyValueOnDisk, AScanReturnsAllPagesAndAReaderFollowsTheFormatUpgrade) {
  const ScratchDirectory scratch;
  Graph graph = *Graph::init(scratch.path("g"), kSchema);
  const Graph reader = *Graph::open(scratch.path("g"), {.read_only = true});
  kv::Store store(graph);
  for (char name = 'a'; name < 'j'; ++name) {
    ASSERT_GOOD(store.put(std::string(1, name), std::string(kv::kValueBytesMax, name)));
  }

  ASSERT_GOOD(graph.close());
  const auto entries = kv::Store(reader).scan();
  ASSERT_GOOD(entries);
  ASSERT_EQ(entries->size(), 9U);
  EXPECT_TRUE(entries->back().value == std::string(kv::kValueBytesMax, 'i'));
  EXPECT_EQ(kv::Store(reader).scan({.limit = 6})->size(), 6U);
  ASSERT_GOOD(Graph::open(scratch.path("g"), {.lock_wait_ms = 0})->cleanup());
  EXPECT_EQ(kv::Store(reader).scan()->size(), 9U);
}

TEST(KeyValueOnDisk, ConcurrentIncrementsLoseNothingAndSnapshotsShowRowAndKeyTogether) {
  constexpr int kThreads = 6;
  constexpr int kIncrements = 25;
  const ScratchDirectory scratch;
  Graph graph = *Graph::init(scratch.path("g"), kSchema);
  const auto set_to = [](std::optional<std::string_view> from, std::int64_t count) {
    const std::string text = std::to_string(count);
    return Transaction{{kv::cas("n", {from, text})},
                       R"(query q($n: I64) { insert Item { slug: "n", count: $n } })",
                       {{"n", count}}};
  };
  ASSERT_GOOD(graph.commit(set_to(std::nullopt, 0)));
  std::atomic<int> faults{0};
  std::vector<std::thread> threads;
  for (int i = 0; i < kThreads; ++i) {
    threads.emplace_back([&] {
      for (int done = 0; done < kIncrements && faults == 0;) {
        const Snapshot snapshot = *graph.read();
        const std::string seen = **kv::get(snapshot, "n");
        if (count_in(snapshot.query(kCountOf, {{"slug", "n"}})) != std::stoll(seen)) ++faults;
        const auto receipt = graph.commit(set_to(seen, std::stoll(seen) + 1));
        if (receipt) ++done;
        if (!receipt && receipt.error().code() != ErrorCode::precondition_failed) ++faults;
      }
    });
  }
  for (int i = 0; i < 5; ++i) EXPECT_GOOD(graph.cleanup());
  for (std::thread& thread : threads) thread.join();

  EXPECT_EQ(faults, 0);
  EXPECT_EQ(*kv::Store(graph).get("n"), "150");
  EXPECT_EQ(count_of(graph, "n"), 150);
  EXPECT_EQ(findings_of(graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
