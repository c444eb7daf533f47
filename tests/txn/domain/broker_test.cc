// SPDX-License-Identifier: Apache-2.0
// The broker against lists of messages, under a manual clock.
#include "braid/broker.h"

#include <array>

#include "txn/domain/simulated_graph.h"

namespace braid::graph_test {
namespace {

class BrokerModel : public testing::Test {
 protected:
  struct Entry {
    std::int64_t due_ms = 0;
    std::uint64_t epoch = 0;
    std::uint64_t attempts = 0;
    bool is_leased = false;
    bool is_dead = false;
  };
  struct Queue {
    broker::Queue name;
    std::uint64_t max_attempts = 0;
    bool is_subscribed = false;
    std::map<std::uint64_t, Entry> entries = {};
    std::vector<broker::Delivery> deliveries = {};
    std::uint64_t published = 0;
    std::uint64_t acked = 0;
  };

  std::uint64_t below(std::uint64_t end) { return random_.u64() % end; }
  std::int64_t in(std::uint64_t ms) const {
    return g_.machine.clock.now_ms() + static_cast<std::int64_t>(ms);
  }
  static bool is_exhausted(const Queue& queue, const Entry& entry) {
    return queue.max_attempts != 0 && entry.attempts >= queue.max_attempts;
  }

  void publish(const Queue* only) {
    const std::uint64_t id = last_id_ + 1;
    const std::uint64_t delay_ms = below(2) * below(50);
    ASSERT_GOOD(g_.commit(only != nullptr
                              ? broker::publish(only->name, std::to_string(id), delay_ms)
                              : broker::publish(broker::Topic{"t"}, std::to_string(id), delay_ms)));
    for (Queue& queue : queues_) {
      if (only != nullptr ? only != &queue : !queue.is_subscribed) continue;
      queue.entries[last_id_ = id] = {in(delay_ms)};
      ++queue.published;
    }
  }

  void consume(Queue& queue) {
    const broker::ConsumeOptions options{1 + below(3), 1 + below(60)};
    std::vector<std::pair<std::int64_t, std::uint64_t>> due;
    for (const auto& [id, entry] : queue.entries) {
      if (!entry.is_dead && entry.due_ms <= in(0)) due.emplace_back(entry.due_ms, id);
    }
    std::ranges::sort(due);
    std::vector<std::string> expected;
    for (std::size_t i = 0; i < due.size() && expected.size() < options.limit; ++i) {
      Entry& entry = queue.entries[due[i].second];
      entry.is_dead = is_exhausted(queue, entry);
      if (entry.is_dead) continue;
      entry = {in(options.lease_ms), entry.epoch + 1, entry.attempts + 1, true};
      expected.push_back(
          fmt::format("{0} {1} {2} {0}", due[i].second, entry.epoch, entry.attempts));
    }
    std::vector<std::string> actual;
    for (const auto& one : broker::messages_of(*g_.commit(broker::consume(queue.name, options)))) {
      actual.push_back(
          fmt::format("{} {} {} {}", one.delivery.id, one.delivery.epoch, one.attempts, one.body));
      queue.deliveries.insert(queue.deliveries.begin(), one.delivery);
    }
    EXPECT_EQ(actual, expected);
  }

  /// Acknowledges, returns or renews a recent delivery, whose lease may have ended.
  void answer(Queue& queue) {
    if (queue.deliveries.size() < 3) return;
    const broker::Delivery delivery = queue.deliveries[below(3)];
    const auto found = queue.entries.find(delivery.id);
    const bool is_held = found != queue.entries.end() && found->second.is_leased &&
                         found->second.epoch == delivery.epoch && in(0) < found->second.due_ms;
    const std::uint64_t choice = below(3);
    const broker::NackOptions nack{1 + below(40), "no", below(5) == 0};
    const DomainRequest requests[] = {broker::ack(queue.name, delivery),
                                      broker::nack(queue.name, delivery, nack),
                                      broker::renew(queue.name, delivery, nack.delay_ms)};
    ASSERT_EQ(code_of(g_.commit(requests[choice])),
              is_held ? std::nullopt : std::optional(ErrorCode::fenced));
    if (!is_held) return;
    Entry& entry = found->second;
    if (choice == 0) {
      queue.entries.erase(found);
      ++queue.acked;
    } else if (choice == 1) {
      entry = {in(nack.delay_ms), entry.epoch, entry.attempts, false,
               nack.dead_letter || is_exhausted(queue, entry)};
    } else {
      entry.due_ms = std::max(entry.due_ms, in(nack.delay_ms));
    }
  }

  void manage(Queue& queue) {
    if (below(2) == 0) {
      queue.is_subscribed = below(4) != 0;
      ASSERT_GOOD(g_.commit(
          (queue.is_subscribed ? broker::subscribe : broker::unsubscribe)(queue.name, "t")));
      return;
    }
    ASSERT_GOOD(g_.commit(broker::requeue(queue.name)));
    for (auto& [id, entry] : queue.entries) {
      if (entry.is_dead) entry = {in(0), entry.epoch};
    }
  }

  void compare(std::size_t index) {
    const Queue& queue = queues_[index];
    broker::QueueStats stats{queue.name.name,   0, 0, 0, 0, queue.published, queue.acked,
                             queue.max_attempts};
    std::string dead;
    for (const auto& [id, entry] : queue.entries) {
      if (entry.is_dead) dead += std::to_string(id) + ' ';
      if (entry.is_dead || entry.due_ms <= in(0)) {
        ++(entry.is_dead ? stats.dead : stats.ready);
      } else {
        ++(entry.is_leased ? stats.leased : stats.delayed);
      }
    }
    EXPECT_EQ(broker::stats(g_.now())->at(index), stats);
    const auto letters = broker::dead_letters(g_.now(), queue.name);
    std::string listed;
    for (const broker::Message& message : *letters) listed += message.body + ' ';
    EXPECT_EQ(listed, dead);
  }

  SimulatedGraph g_;
  env::SeededRandom random_{43};
  std::array<Queue, 3> queues_{{{{"q"}, 1}, {{"q#0"}, 3}, {{"qq"}, 0}}};
  std::uint64_t last_id_ = 0;
};

TEST_F(BrokerModel, RandomOperationsAgreeAndEmptyQueuesKeepNoMessageEntries) {
  for (const Queue& queue : queues_)
    ASSERT_GOOD(g_.commit(broker::configure(queue.name, queue.max_attempts)));
  for (int step = 0; step < 1'500 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    g_.machine.clock.advance_ms(static_cast<std::int64_t>(below(4)));
    const std::size_t index = below(queues_.size());
    Queue& queue = queues_[index];
    const std::uint64_t choice = below(16);
    if (choice < 2) publish(choice == 0 ? &queue : nullptr);
    if (choice == 2) manage(queue);
    if (choice >= 3 && choice < 8) consume(queue);
    if (choice >= 8) answer(queue);
    compare(index);
  }
  for (const Queue& queue : queues_) {
    EXPECT_GT(queue.acked, 10U);
    ASSERT_GOOD(g_.graph.commit({{broker::purge(queue.name), broker::discard(queue.name),
                                  broker::unsubscribe(queue.name, "t")}}));
  }
  const auto root = *g_.core->root();
  std::string keys;
  EXPECT_GOOD(commit::DomainView(root->view(), "broker", root->position)
                  .scan("default", {}, [&](std::string_view key, std::string_view) {
                    keys.append(key).push_back(' ');
                    return true;
                  }));
  EXPECT_EQ(keys, "i qq qq#0 qqq ");  // the last id and the queue headers
  EXPECT_EQ(findings_of(g_.graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
