// SPDX-License-Identifier: Apache-2.0
// Outbox consumers on a simulated machine, and competing workers on real threads.
#include "braid/outbox.h"

#include <array>
#include <random>
#include <thread>

#include "engine/core/handles.h"
#include "engine/data/outbox_events.h"
#include "support/deadline.h"
#include "txn/domain/kv_fixture.h"

namespace braid::graph_test {
namespace {

using Numbers = std::vector<std::uint64_t>;

Numbers sequences_of(const Result<outbox::Batch>& batch) {
  EXPECT_GOOD(batch);
  Numbers numbers;
  if (!batch) return numbers;
  for (const outbox::Event& event : batch->events) numbers.push_back(event.sequence.value);
  return numbers;
}

/// A graph with the branches main and side.
struct SimGraph {
  /// A branch raises the format.
  explicit SimGraph(std::uint64_t seed = 1, bool has_branch = true)
      : machine(seed),
        core(*engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options())),
        graph(std::make_unique<Graph>(engine::Handles::graph(core))) {
    if (!has_branch) return;
    EXPECT_GOOD(handle_of(*core).create_branch("side", {}));
  }

  void commit(int count, const std::string& branch = "main") {
    for (int i = 0; i < count; ++i) {
      LoadOptions options;
      options.branch = branch;
      ASSERT_GOOD(handle_of(*core).load(rows_of(item(std::to_string(++commits), 0)), options));
    }
  }
  void put() const { ASSERT_GOOD(handle_of(*core).commit({{kv::put("k", "v")}}, {})); }
  void crash(std::uint64_t seed, env::CrashMode mode) {
    machine.files.halt_after(0);
    graph.reset();
    core.reset();
    machine.files.crash(seed, mode);
    core = *engine::GraphCore::open(machine.env, "/g", manual_options());
    graph = std::make_unique<Graph>(engine::Handles::graph(core));
  }
  Position position() const { return core->log().tail().last; }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
  std::unique_ptr<Graph> graph;
  std::uint64_t commits = 0;
};

/// A consumer as a list of events and a count of the resolved ones. Each step is also made on the
/// graph, and the outcomes are compared.
struct ModelConsumer {
  static constexpr std::uint64_t kAttempts = 3;
  static constexpr std::int64_t kLeaseMs = 1000;

  void claim(Graph& graph, std::int64_t now, std::uint64_t limit) {
    const auto batch = outbox::claim(graph, name, {stream, limit, kLeaseMs, kAttempts});
    if (now < deadline) {
      ASSERT_EQ(code_of(batch), ErrorCode::busy);
      return;
    }
    if (attempts == kAttempts) {
      dead.push_back(events[done++]);
      attempts = 0;
    }
    Numbers expected;
    if (attempts + 1 == kAttempts) limit = 1;
    for (end = done; end < events.size() && expected.size() < limit; ++end)
      expected.push_back(events[end]);
    ASSERT_EQ(sequences_of(batch), expected);
    if (expected.empty()) return;
    deadline = now + kLeaseMs;
    ASSERT_EQ(batch->epoch, ++epoch);
    ASSERT_EQ(batch->attempt, ++attempts);
  }
  void ack(Graph& graph, std::int64_t now, std::uint64_t count, bool is_old) {
    if (epoch == 0 || done + count > events.size()) return;
    const auto code = code_of(
        outbox::ack(graph, name, {epoch - (is_old ? 1 : 0), Sequence{events[done + count - 1]}}));
    if (is_old || now >= deadline) {
      ASSERT_EQ(code, ErrorCode::stale_outbox_lease);
    } else if (done + count > end) {
      ASSERT_EQ(code, ErrorCode::outbox_order_gap);
    } else {
      ASSERT_EQ(code, std::nullopt);
      done += count;
      attempts = 0;
      if (done == end) deadline = 0;
    }
  }
  void release(Graph& graph, std::int64_t now) {
    ASSERT_EQ(outbox::release(graph, name, {epoch}).ok(), now < deadline);
    deadline = 0;
  }
  void rewind(Graph& graph, std::uint64_t choice) {
    if (epoch == 0) return;
    const std::uint64_t to = choice % (events.back() + 1);
    ASSERT_GOOD(outbox::rewind(graph, name, {Sequence{to}, true}));
    done = static_cast<std::size_t>(std::ranges::upper_bound(events, to) - events.begin());
    std::erase_if(dead, [&](std::uint64_t sequence) { return sequence > to; });
    attempts = 0;
    deadline = 0;
    ++epoch;
  }
  void compare(const Graph& graph) const {
    if (epoch == 0) return;
    const auto status = outbox::status(graph, name);
    ASSERT_GOOD(status);
    ASSERT_EQ(status->cursor.value, done == 0 ? 0 : events[done - 1]);
    ASSERT_EQ(status->latest, Sequence{events.back()});
    ASSERT_EQ(status->dead_letters, dead.size());
    const auto letters = outbox::dead_letters(graph, name);
    ASSERT_GOOD(letters);
    Numbers listed;
    for (const auto& letter : *letters) listed.push_back(letter.event.sequence.value);
    ASSERT_EQ(listed, dead);
  }

  std::string name;
  outbox::Stream stream = {};
  Numbers events = {};
  Numbers dead = {};
  std::size_t done = 0;
  std::size_t end = 0;
  std::uint64_t epoch = 0;
  std::uint64_t attempts = 0;
  std::int64_t deadline = 0;
};

TEST(Consumers, RandomHistoriesMatchAModel) {  // C27
  std::size_t dead_letters_seen = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    SimGraph sim(seed);
    std::mt19937_64 random(seed);
    std::array<ModelConsumer, 3> models = {{{"all"}, {"side", {"side"}}, {"kv", {"", "kv"}}}};
    for (std::uint64_t step = 1; step <= 600; ++step) {
      SCOPED_TRACE(fmt::format("seed {} step {}", seed, step));
      ModelConsumer& model = models[random() % 3];
      const std::int64_t now = sim.machine.clock.now_ms();
      const std::uint64_t action = random() % 30;
      const std::uint64_t choice = random();
      if (action < 4) {
        sim.commit(1, action < 2 ? "side" : "main");
        models[0].events.push_back(sim.commits);
        if (action < 2) models[1].events.push_back(sim.commits);
      } else if (action < 6) {
        sim.put();
        models[2].events.push_back(models[2].events.size() + 1);
      } else if (action < 16) {
        model.claim(*sim.graph, now, 1 + (choice % 9));
      } else if (action < 23) {
        model.ack(*sim.graph, now, 1 + (choice % 3), action == 16);
      } else if (action < 26) {
        model.release(*sim.graph, now);
      } else if (action < 29) {
        sim.machine.clock.advance_ms(ModelConsumer::kLeaseMs / 2);
      } else {
        model.rewind(*sim.graph, choice);
      }
      if (step % 250 == 0) sim.crash(step, env::CrashMode::kRandom);
      model.compare(*sim.graph);
      dead_letters_seen += model.dead.size();
      ASSERT_FALSE(HasFailure());
    }
    EXPECT_EQ((*sim.core->root())->counters.version.value, sim.commits);
    EXPECT_EQ(findings_of(handle_of(*sim.core).verify()), "");
  }
  EXPECT_GT(dead_letters_seen, 0U);
}

TEST(Consumers, ALeaseEndsExactlyAtItsDeadline) {
  SimGraph sim;
  sim.commit(2);
  ASSERT_GOOD(outbox::claim(*sim.graph, "c", {.lease_ms = 1000}));
  sim.machine.clock.advance_ms(999);
  EXPECT_EQ(code_of(outbox::claim(*sim.graph, "c")), ErrorCode::busy);
  EXPECT_GOOD(outbox::ack(*sim.graph, "c", {1, Sequence{1}}));
  sim.machine.clock.advance_ms(1);
  EXPECT_EQ(code_of(outbox::ack(*sim.graph, "c", {1})), ErrorCode::stale_outbox_lease);
  EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "c")), Numbers{2});
}

TEST(Consumers, AnEmptyClaimWritesNothingEvenWithAKey) {
  SimGraph sim(1, /*has_branch=*/false);
  const Position before = sim.position();
  EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "c", {}, with_key("k"))), Numbers{});
  EXPECT_EQ(sim.position(), before);
}

TEST(Consumers, ACommitThatIsNotDurableIsNotDelivered) {
  SimGraph sim;
  int claims = 0;
  sim.core->failpoints().arm(env::Failpoint::commit_before_append, [&] {
    ++claims;
    EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "graph")), Numbers{});
    EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "kv", {{"", "kv"}})), Numbers{});
    return Status(Unit{});
  });
  EXPECT_GOOD(handle_of(*sim.core).commit({{kv::put("k", "v")}, insert_items("i", 1)}, {}));
  sim.core->failpoints().disarm(env::Failpoint::commit_before_append);
  EXPECT_EQ(claims, 1);
}

TEST(Consumers, AClaimSkipsTheHistoryOfOtherStreams) {  // C26
  const auto bytes_read = [](int others) {
    SimGraph sim;
    for (const int count : {others, 0}) {
      sim.commit(1, "side");
      sim.put();
      sim.commit(count);
    }
    sim.machine.files.reset_counters();
    EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "a", {{"side"}})), (Numbers{1, sim.commits}));
    EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "b", {{"", "kv"}})), (Numbers{1, 2}));
    return sim.machine.files.counters().bytes_read;
  };
  EXPECT_LT(bytes_read(1280), 2 * bytes_read(128));
}

TEST(Consumers, OneTransactionIsDeliveredAcrossSeveralClaims) {
  SimGraph sim;
  ASSERT_GOOD(handle_of(*sim.core).commit({{kv::put("k", "", "a"), kv::remove("absent", "b"),
                                            kv::put("k", "", "c"), kv::remove("k", "a")}},
                                          {}));
  for (const char* expected : {"kv.put a", "kv.put c", "kv.delete a"}) {
    const auto batch = outbox::claim(*sim.graph, "c", {{"", "kv"}, 1});
    ASSERT_EQ(sequences_of(batch).size(), 1U);
    EXPECT_EQ(batch->events[0].kind + " " + batch->events[0].scope, expected);
    ASSERT_GOOD(outbox::ack(*sim.graph, "c", {batch->epoch}));
  }
}

TEST(Consumers, AMissingIndexEntryIsAGap) {
  SimGraph sim;
  sim.commit(200);
  const auto root = *sim.core->root();
  for (const BranchIncarnation branch : {BranchIncarnation{}, manifest::kMainIncarnation}) {
    // Event N is at position N + 2, so these begin the first, the second and the last block.
    for (const std::uint64_t lost : {1U, 62U, 190U}) {
      manifest::Root damaged = *root;
      const std::vector<state::StateWrite> removal = {
          {state::event_key({"", branch}, Sequence{lost}), {}}};
      damaged.overlay =
          root->overlay->with({root->position.next(), root->position.next()}, removal);
      EXPECT_EQ(code_of(engine::read_events(sim.core->store(), damaged, {{"", branch}, {}})),
                ErrorCode::outbox_order_gap);
    }
  }
}

TEST(Consumers, APowerCutAtAnyCallLeavesTheAckWithItsWritesOrNeither) {
  const Transaction work{{outbox::ack_request("c", {1}), kv::put("k", "v")}, insert_items("i", 1)};
  std::map<int, int> outcomes;
  bool is_answered = false;
  for (std::uint64_t calls = 0; !is_answered; ++calls) {
    for (const env::CrashMode mode : {env::CrashMode::kLoseUnsynced, env::CrashMode::kRandom}) {
      SCOPED_TRACE(calls);
      SimGraph sim(calls + 1, /*has_branch=*/false);
      sim.commit(2);
      sim.machine.files.halt_after(calls);
      const bool was_claimed = outbox::claim(*sim.graph, "c", {}, with_key("claim")).ok();
      is_answered = was_claimed && handle_of(*sim.core).commit(work, with_key("ack")).ok();
      sim.crash(calls, mode);

      const auto status = outbox::status(*sim.graph, "c");
      const bool is_acked = status && status->cursor == Sequence{2};
      ++outcomes[(status ? 1 : 0) + (is_acked ? 1 : 0)];
      EXPECT_TRUE(status.ok() || !was_claimed);
      EXPECT_TRUE(is_acked || !is_answered);
      EXPECT_EQ(count_of(*sim.core, "i0").has_value(), is_acked);
      EXPECT_EQ(entries_of(*sim.core).size(), is_acked ? 1U : 0U);
      EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "c", {}, with_key("claim"))),
                (Numbers{1, 2}));
      ASSERT_GOOD(handle_of(*sim.core).commit(work, with_key("ack")));
      EXPECT_EQ(sequences_of(outbox::claim(*sim.graph, "c")), Numbers{3});
      EXPECT_EQ(findings_of(handle_of(*sim.core).verify()), "");
    }
  }
  EXPECT_EQ(outcomes.size(), 3U);
}

TEST(Consumers, CompetingWorkersProcessEachEventOnceAndInOrder) {
  constexpr std::uint64_t kEvents = 100;
  Graph graph = *Graph::in_memory(kSchema);
  kv::Store store(graph);
  ASSERT_GOOD(store.put("last", "0"));
  const Deadline deadline;
  const auto work = [&] {
    while (!HasFailure() && *store.get("last") != std::to_string(kEvents)) {
      const auto batch = outbox::claim(graph, "c", {.limit = 3, .lease_ms = outbox::kLeaseMsMax});
      if (code_of(batch) == ErrorCode::busy || sequences_of(batch).empty()) {
        deadline.yield();
        continue;
      }
      const std::string before = std::to_string(batch->events.front().sequence.value - 1);
      const std::string after = std::to_string(batch->events.back().sequence.value);
      ASSERT_GOOD(graph.commit({{outbox::ack_request("c", {batch->epoch}),
                                 kv::cas("last", {.expected = before, .value = after})}}));
    }
  };
  {
    const std::array workers = {std::jthread(work), std::jthread(work), std::jthread(work)};
    for (std::uint64_t i = 0; i < kEvents; ++i)
      EXPECT_GOOD(graph.load(rows_of(item(std::to_string(i), 0))));
  }
  EXPECT_EQ(outbox::status(graph, "c")->cursor.value, kEvents);
}

}  // namespace
}  // namespace braid::graph_test
