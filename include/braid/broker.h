// SPDX-License-Identifier: Apache-2.0
// Durable queues and topics, stored with a graph (docs/user/data/broker.md).
//
//   const braid::broker::Queue orders{"orders"};
//   auto sent = graph.commit({{braid::broker::publish(orders, "o-17")}});
//   auto leased = graph.commit({{braid::broker::consume(orders)}});
//   for (const auto& message : braid::broker::messages_of(*leased))
//     auto done = graph.commit({{braid::broker::ack(orders, message.delivery)}, mutation});
//
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/broker_requests.h"
#include "braid/graph.h"

namespace braid::broker {

struct Message {
  Delivery delivery;
  /// The number of deliveries so far, including this one.
  std::uint64_t attempts = 0;
  DateTime published;
  /// Empty if it was published directly to the queue.
  std::string topic;
  /// Why the last failed delivery failed.
  std::string reason;
  std::string body;
};

/// The messages that the consume() operations of a transaction leased.
std::vector<Message> messages_of(const Receipt& receipt);

struct Page {
  /// Only ids greater than this one.
  std::uint64_t after = 0;
  /// 0: no limit.
  std::uint64_t limit = 0;
};
/// By id. `not_found` for the queue.
Result<std::vector<Message>> dead_letters(const Snapshot& snapshot, const Queue& queue,
                                          const Page& page = {});

struct QueueStats {
  std::string queue;
  /// Includes messages whose lease has expired.
  std::uint64_t ready = 0;
  std::uint64_t delayed = 0;
  std::uint64_t leased = 0;
  std::uint64_t dead = 0;
  /// Totals since the queue was created.
  std::uint64_t published = 0;
  std::uint64_t acked = 0;
  std::uint64_t max_attempts = 0;
  friend bool operator==(const QueueStats&, const QueueStats&) = default;
};
/// By name. Leases and delays are judged at the present time.
Result<std::vector<QueueStats>> stats(const Snapshot& snapshot,
                                      std::string_view name_space = kDefaultNamespace);

struct Subscription {
  std::string topic;
  std::string queue;
};
/// By topic and queue.
Result<std::vector<Subscription>> subscriptions(const Snapshot& snapshot,
                                                std::string_view name_space = kDefaultNamespace);

}  // namespace braid::broker
