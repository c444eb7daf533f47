// SPDX-License-Identifier: Apache-2.0
// The work domain on a state store with a manual clock, and on whole graphs.
#include "braid/work.h"

#include <random>
#include <set>
#include <thread>
#include <tuple>

#include "base/value/fields.h"
#include "engine/core/handles.h"
#include "storage/state/memory_state.h"
#include "txn/domain/kv_fixture.h"
#include "txn/domain/work/item_store.h"
#include "txn/domain/work/work_domain.h"

namespace braid::graph_test {
namespace {

using work::State;
using enum work::State;
using Ending = work::Finish::Outcome;

/// Decides and applies operations without a log.
struct Tenant {
  commit::DomainView view() const { return {state::StateView(entries), work::kDomain, position}; }
  void apply(const std::optional<Value::Object>& effect) {
    if (!effect) return;
    position = position.next();
    std::vector<state::StateWrite> writes;
    commit::DomainWrites out(work::kDomain, position, writes);
    ASSERT_GOOD(domain::work_handler()->apply(work::kDefaultTenant, *effect, out));
    ASSERT_GOOD(entries->apply(writes, {position}));
  }
  /// The error code, or else the id, or else the outcome of a claim.
  std::string run(const DomainRequest& request) {
    EXPECT_GOOD(domain::work_handler()->validate(request));
    const std::uint64_t before = entries->reads() + entries->scanned();
    const auto decision = domain::work_handler()->decide(request, {view(), now, random});
    reads = entries->reads() + entries->scanned() - before;
    if (!decision) return std::string(name_of(decision.error().code()));
    apply(decision->effect);
    changed = decision->result.values.back().as<Value::List>()->size();
    for (const char* const name : {"id", "outcome"}) {
      if (const auto* text = columnar::find_field_as<std::string>(decision->result, name))
        return *text;
    }
    return {};
  }
  std::string submit(const work::NewItem& one) { return run(work::submit_request({&one, 1})); }
  void submit(const work::NewItem& one, std::size_t count) {
    EXPECT_EQ(run(work::submit_request(std::vector(count, one))), "");
  }
  std::string claim(std::uint64_t limit = 4096) {
    return run(work::claim_request({"q", limit, 1000}));
  }
  void finish(const std::string& id, Ending outcome = Ending::kSucceeded) {
    EXPECT_EQ(run(work::finish_request({id, get(id).epoch}, {outcome})), id);
  }
  work::StoredItem get(const std::string& id) const {
    return *work::ItemStore(view(), work::kDefaultTenant).find(id);
  }
  std::uint64_t count(State of) const {
    return work::ItemStore(view(), work::kDefaultTenant)
        .counts({"q"})
        ->at(static_cast<std::size_t>(of));
  }

  std::shared_ptr<state::MemoryState> entries = std::make_shared<state::MemoryState>(GraphId{});
  Position position;
  std::int64_t now = 1'000'000;
  env::SeededRandom random{1};
  /// Of the last operation.
  std::uint64_t reads = 0;
  std::size_t changed = 0;
};

/// The rules of docs/user/data/work.md on a plain list, without backoff. An item's id is its index.
struct QueueModel {
  bool is_live(const work::Item& one) const { return now < one.lease_until_ms; }
  void wait(work::Item& one, State in) const {
    const bool is_late = one.deadline_ms != 0 && now >= one.deadline_ms;
    one.state = is_late || one.attempt == one.max_attempts ? kDeadLetter : in;
    one.lease_until_ms = 0;
  }
  void settle() {
    for (work::Item& one : items) {
      if (one.state != kSubmitted) continue;
      std::uint64_t pending = 0;
      for (const std::string& id : one.depends_on) {
        const State other = items[std::stoul(id)].state;
        if (!is_final(other)) ++pending;
        if (other > kSucceeded && !one.run_anyway) one.state = kCancelled;
      }
      if (one.state == kSubmitted && pending == 0) wait(one, kReady);
    }
  }
  std::string claim(const work::ClaimOptions& filter) {
    const auto matches = [&](const work::Item& one) {
      const auto fits = [](const std::string& wanted, const std::string& actual) {
        return wanted.empty() || wanted == actual;
      };
      return fits(filter.id, one.id) && fits(filter.queue, one.queue) &&
             fits(filter.resource_class, one.resource_class) &&
             fits(filter.fairness_group, one.fairness_group);
    };
    std::uint64_t live = 0;
    for (work::Item& one : items) {
      if (is_live(one)) ++live;
      if (is_live(one) || is_final(one.state) || (!filter.id.empty() && !matches(one))) continue;
      if (one.lease_until_ms != 0) ++one.epoch;
      wait(one, one.state == kSubmitted ? kSubmitted : kReady);
    }
    settle();
    if (live >= filter.max_tenant_in_flight) return "tenant_quota";
    const auto rank = [](const work::Item& one) {
      return std::tuple(one.priority, one.deadline_ms == 0, one.deadline_ms);
    };
    work::Item* best = nullptr;
    for (work::Item& one : items) {
      if (one.state != kReady || now < one.not_before_ms || !matches(one)) continue;
      if (best == nullptr || rank(one) < rank(*best)) best = &one;
    }
    if (best == nullptr) return "empty";
    best->state = kLeased;
    best->lease_until_ms = now + 1000;
    ++best->epoch;
    ++best->attempt;
    return best->id;
  }
  std::string cancel(work::Item& one) const {
    if (is_final(one.state)) return one.state == kCancelled ? one.id : "precondition_failed";
    if (is_live(one)) return "busy";
    one.state = kCancelled;
    one.lease_until_ms = 0;
    ++one.epoch;
    return one.id;
  }

  const std::int64_t& now;
  std::vector<work::Item> items = {};
};

struct RandomHistory {
  explicit RandomHistory(std::uint64_t seed) : random(seed) {}
  std::uint64_t below(std::uint64_t bound) { return random() % bound; }
  std::int64_t ticks(std::uint64_t bound) { return 250 * static_cast<std::int64_t>(below(bound)); }
  std::string label() { return std::array{"", "", "", "q", "r"}[below(5)]; }
  work::Item& recent() {
    return model
        .items[model.items.size() - 1 - below(std::min<std::size_t>(model.items.size(), 8))];
  }

  void submit() {
    work::Item one;
    one.id = std::to_string(model.items.size());
    one.queue = below(2) == 0 ? "q" : "r";
    one.resource_class = label();
    one.fairness_group = label();
    one.priority = ticks(4) - 500;
    one.max_attempts = 1 + below(3);
    one.backoff_ms = 0;
    one.run_anyway = below(2) == 0;
    while (!model.items.empty() && below(3) == 0) one.depends_on.push_back(recent().id);
    // With more dependencies, the model would have to know in which order they are examined.
    if (one.depends_on.size() < 2 && below(3) == 0) one.deadline_ms = tenant.now + 250 + ticks(12);
    one.not_before_ms = tenant.now + ticks(2);
    one.delay_ms = static_cast<std::uint64_t>(one.not_before_ms - tenant.now);
    model.items.push_back(one);
    ASSERT_EQ(tenant.submit(one), one.id);
  }
  void claim() {
    const work::ClaimOptions filter{label(), 1 + below(5), 1000, below(4) == 0 ? recent().id : "",
                                    label(), label()};
    const std::string id = model.claim(filter);
    ASSERT_EQ(tenant.run(work::claim_request(filter)), id);
    if (id.front() <= '9') tickets.push_back({id, model.items[std::stoul(id)].epoch});
  }
  void use_ticket() {
    const work::Ticket ticket =
        tickets[tickets.size() - 1 - below(std::min<std::size_t>(tickets.size(), 3))];
    work::Item& stored = model.items[std::stoul(ticket.id)];
    const bool is_valid = model.is_live(stored) && stored.epoch == ticket.epoch;
    work::Item one = stored;
    const std::uint64_t action = below(6);
    DomainRequest request;
    if (action == 4) {
      request = work::renew_request(ticket, 1000);
      one.state = kRunning;
      one.lease_until_ms = tenant.now + 1000;
    } else if (action == 5) {
      request = work::defer_request(ticket, 500);
      --one.attempt;
      one.not_before_ms = tenant.now + 500;
      model.wait(one, kReady);
    } else {
      request = work::finish_request(ticket, {static_cast<Ending>(action)});
      model.wait(one, kReady);
      one.state = std::array{kSucceeded, one.state, kFailed, kCancelled}[action];
    }
    if (is_valid) stored = one;
    ASSERT_EQ(tenant.run(request), is_valid ? ticket.id : "stale_fence");
  }
  void step() {
    const std::uint64_t choice = below(20);
    if (choice < 4 || model.items.empty()) {
      submit();
    } else if (choice < 11 || tickets.empty()) {
      claim();
    } else if (choice < 16) {
      use_ticket();
    } else if (choice < 19) {
      tenant.now += ticks(4);
    } else {
      work::Item& one = recent();
      ASSERT_EQ(tenant.run(work::cancel_request(one.id)), model.cancel(one));
    }
    model.settle();
  }

  std::mt19937_64 random;
  Tenant tenant;
  QueueModel model{tenant.now};
  std::vector<work::Ticket> tickets;
};

TEST(WorkItems, RandomHistoriesMatchAModel) {
  std::set<State> seen;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    RandomHistory history(seed);
    for (int round = 0; round < 15; ++round) {
      for (int i = 0; i < 20; ++i) ASSERT_NO_FATAL_FAILURE(history.step());
      std::map<State, std::uint64_t> counts;
      for (const work::Item& one : history.model.items) {
        const work::StoredItem stored = history.tenant.get(one.id);
        ASSERT_EQ(std::tuple(name_of(stored.state), stored.attempt, stored.epoch),
                  std::tuple(name_of(one.state), one.attempt, one.epoch))
            << one.id;
        seen.insert(one.state);
        if (one.queue == "q") ++counts[one.state];
      }
      for (const State of : seen) ASSERT_EQ(history.tenant.count(of), counts[of]);
    }
  }
  EXPECT_EQ(seen.size(), work::kStateNames.size());
}

TEST(OrderedSet, MatchesAStandardSetAndLeavesNoPageBehind) {
  Tenant tenant;
  std::set<std::string> model;
  for (int round = 0; round < 30 || !model.empty(); ++round) {
    const commit::DomainView view = tenant.view();
    domain::EntryBuffer buffer(view, work::kDefaultTenant);
    domain::OrderedSet set(buffer, "s");
    std::vector<std::string> stored;
    ASSERT_GOOD(
        set.scan({}, [&](std::string_view key) { return !stored.emplace_back(key).empty(); }));
    ASSERT_TRUE(std::ranges::equal(stored, model));
    for (int i = 0; i < 150; ++i) {
      std::string key;
      domain::put_ordered(key, tenant.random.u64() % 70'000);
      const auto next = model.lower_bound(key);
      ASSERT_EQ(set.first(key)->value_or(""), next == model.end() ? "" : *next);
      if (i % 5 < (round < 30 ? 4 : 1)) {
        model.insert(key);
        ASSERT_GOOD(set.insert(key));
      } else if (!model.empty()) {
        ASSERT_GOOD(set.erase(
            model.extract(next == model.end() || i % 2 == 0 ? model.begin() : next).value()));
      }
    }
    set.flush();
    tenant.apply(buffer.effect());
  }
  EXPECT_TRUE(tenant.view().scopes()->empty());
}

TEST(Backoff, DoublesUpToItsCapWithoutOverflow) {
  EXPECT_EQ((domain::Backoff{100, 700}.ceiling_ms(1)), 100U);
  EXPECT_EQ((domain::Backoff{100, 700}.ceiling_ms(3)), 400U);
  EXPECT_EQ((domain::Backoff{100, 700}.ceiling_ms(4)), 700U);
  EXPECT_EQ((domain::Backoff{1, 1ULL << 40U}.ceiling_ms(99)), 1ULL << 31U);
  EXPECT_EQ((domain::Backoff{1ULL << 40U, 1ULL << 41U}.ceiling_ms(99)), 1ULL << 41U);
}

TEST(WorkItems, AClaimReadsFewEntriesWhateverIsWaitingOrFinished) {
  Tenant tenant;
  for (int i = 0; i < 3; ++i) tenant.submit({"q"}, 1000);
  for (int i = 0; i < 500; ++i) {
    if (i % 10 == 0)
      tenant.submit({.queue = "q", .priority = -1});  // in front of all finished items
    const std::string id = tenant.claim();
    ASSERT_LE(tenant.reads, 10U);
    tenant.finish(id);
  }
  const Position before = tenant.position;
  EXPECT_EQ(tenant.run(work::claim_request(
                {.queue = "q", .max_tenant_in_flight = 1, .resource_class = "gpu"})),
            "empty");
  EXPECT_LE(tenant.reads, 10U);
  EXPECT_EQ(tenant.position, before);
}

TEST(WorkItems, OverdueItemsAreProcessedInBoundedStepsUntilNoneIsLeft) {
  Tenant tenant;
  tenant.submit({.queue = "q", .max_attempts = 1}, 250);
  for (int i = 0; i < 250; ++i) tenant.claim();
  tenant.submit({.queue = "q", .id = "root"});
  tenant.submit({.queue = "q", .depends_on = {"root"}}, 650);
  tenant.submit({.queue = "q", .id = "last", .depends_on = {"root"}, .run_anyway = true});
  tenant.finish(tenant.claim(), Ending::kFailed);
  EXPECT_EQ(tenant.changed, 101U);
  tenant.submit({.queue = "q", .deadline_after_ms = 5}, 450);
  tenant.now += 1000;
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(tenant.claim(), "catching_up");
    EXPECT_LE(tenant.changed, 300U);
  }
  EXPECT_EQ(tenant.claim(), "last");
  EXPECT_EQ(tenant.count(kDeadLetter), 700U);
  EXPECT_EQ(tenant.count(kCancelled), 650U);
}

/// A graph with one item whose first lease has just expired.
struct Abandoned {
  Abandoned() {
    EXPECT_GOOD(queues.submit({.queue = "q", .id = "a"}));
    first = queues.claim({"q", 1, 1000})->ticket;
    machine.clock.advance_ms(999);
    EXPECT_EQ(work::stats(graph)->at(0).expired, 0U);
    machine.clock.advance_ms(1);
  }
  Result<Receipt> merge(const work::Ticket& ticket, const std::string& prefix) {
    MutateOptions options;
    options.branch = *queues.create_branch(ticket);
    EXPECT_GOOD(graph.mutate(insert_items(prefix, 40), {}, options));  // too many for the log
    return queues.finish_with_merge(ticket, options.branch);
  }

  SimMachine machine;
  Graph graph = engine::Handles::graph(
      *engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options()));
  work::Queues queues{graph};
  work::Ticket first;
};

TEST(Situation46, AnExpiredLeaseIsCountedAndTheNextClaimTakesTheItem) {
  Abandoned given;
  EXPECT_EQ(work::stats(given.graph)->at(0).expired, 1U);
  EXPECT_EQ(given.queues.claim({"q", 1})->attempt, 2U);
  EXPECT_EQ(work::stats(given.graph)->at(0).expired, 0U);
}

TEST(Situation47, OnlyTheCurrentHolderChangesTheGraph) {
  Abandoned given;
  const Transaction late{{work::finish_request(given.first)}, insert_items("old", 1)};
  EXPECT_EQ(given.graph.commit(late).error().code(), ErrorCode::stale_fence);
  const work::Ticket second = given.queues.claim({"q", 1})->ticket;
  EXPECT_EQ(given.graph.commit(late).error().code(), ErrorCode::stale_fence);
  EXPECT_EQ(given.merge(given.first, "old").error().code(), ErrorCode::stale_fence);
  EXPECT_GOOD(given.merge(second, "new"));
  EXPECT_EQ(count_of(given.graph, "old0"), std::nullopt);
  EXPECT_EQ(count_of(given.graph, "new39"), 39);
  EXPECT_GOOD(given.queues.remove_dead_branches());
  EXPECT_EQ(given.graph.branches()->size(), 1U);
  EXPECT_EQ(findings_of(given.graph.verify()), "");
}

TEST(Situation48, TheClaimThatFindsALastAttemptExpiredTakesTheNextItem) {
  Tenant tenant;
  tenant.submit({.queue = "q", .id = "doomed", .max_attempts = 1});
  tenant.submit({.queue = "q", .id = "next"});
  EXPECT_EQ(tenant.claim(1), "doomed");
  tenant.now += 1000;
  EXPECT_EQ(tenant.claim(1), "next");
  EXPECT_EQ(tenant.get("doomed").state, kDeadLetter);
}

TEST(Situation49, AnItemThatKeepsExpiringDelaysNewerOnesByTwoLeases) {
  Tenant tenant;
  tenant.submit({.queue = "q", .id = "poison", .max_attempts = 1000, .backoff_ms = 60'000});
  tenant.submit({"q"}, 20);
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(tenant.claim(1), "poison");
    tenant.now += 1000;
  }
  for (int i = 0; i < 20; ++i) tenant.finish(tenant.claim(1));
  EXPECT_EQ(tenant.claim(1), "empty");
  tenant.now += 120'000;
  EXPECT_EQ(tenant.claim(1), "poison");
}

TEST(Situation50, AtTheLimitARefusalWritesNothingAndAFreedSlotCostsNoMore) {
  std::map<std::uint64_t, std::uint64_t> reads;
  for (const std::uint64_t limit : {100U, 4096U}) {
    Tenant tenant;
    tenant.submit({"q"}, 200);
    for (int i = 0; i < 99; ++i) tenant.claim(limit);
    for (int i = 0; i < 50; ++i) {
      const std::string id = tenant.claim(limit);
      reads[limit] += tenant.reads;
      const Position before = tenant.position;
      ASSERT_EQ(tenant.claim(100), "tenant_quota");
      ASSERT_LE(tenant.reads, 5U);
      ASSERT_EQ(tenant.position, before);
      tenant.finish(id);
    }
  }
  EXPECT_EQ(reads[100], reads[4096]);
}

TEST(WorkItems, CompetingThreadsApplyEachEffectOnce) {
  Graph graph = *Graph::in_memory("node Effect { item: String }");
  ASSERT_GOOD(graph.commit({{work::submit_request(std::vector(100, work::NewItem{"q"}))}}));
  const auto drain = [&] {
    for (;;) {
      const auto claim = work::Queues(graph).claim({"q", 8, work::kLeaseMsMax});
      ASSERT_GOOD(claim);
      if (claim->outcome != work::Claim::Outcome::kClaimed) return;
      const Transaction finish{{work::finish_request(claim->ticket)},
                               "query q($i: String) { insert Effect { item: $i } }",
                               {{"i", claim->ticket.id}}};
      ASSERT_GOOD(graph.commit(finish));
    }
  };
  std::array<std::thread, 8> threads;
  for (std::thread& thread : threads) thread = std::thread(drain);
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(work::stats(graph)->at(0).count(kSucceeded), 100U);
  EXPECT_EQ(
      graph.read()->query("query q() { match { $e: Effect } return { $e.item } }")->rows.size(),
      100U);
}

}  // namespace
}  // namespace braid::graph_test
