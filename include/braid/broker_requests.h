// SPDX-License-Identifier: Apache-2.0
// The write operations of the message broker, for a Transaction. Include broker.h to use them.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/domain.h"

namespace braid::broker {

inline constexpr std::string_view kDomain = "broker";
inline constexpr std::string_view kDefaultNamespace = "default";
inline constexpr std::size_t kNameBytesMax = 255;
inline constexpr std::size_t kBodyBytesMax = std::size_t{1} << 20U;
inline constexpr std::size_t kReasonBytesMax = 1'024;
/// Of one topic.
inline constexpr std::size_t kSubscriptionsMax = 256;
/// The messages that one operation consumes, requeues or purges.
inline constexpr std::uint64_t kMessagesMax = 1'000;
/// Of a lease or a delay: 366 days.
inline constexpr std::uint64_t kDurationMsMax = std::uint64_t{366} * 86'400'000;
inline constexpr std::uint64_t kDefaultMaxAttempts = 5;

/// The namespace is the scope of the operations.
struct Queue {
  std::string name;
  std::string name_space = std::string(kDefaultNamespace);
};
struct Topic {
  std::string name;
  std::string name_space = std::string(kDefaultNamespace);
};

/// One lease on a message.
struct Delivery {
  std::uint64_t id = 0;
  std::uint64_t epoch = 0;
};

/// Creates the queue if necessary. The result has the message's `id`, and `queues`, which is 1.
DomainRequest publish(const Queue& queue, std::string_view body, std::uint64_t delay_ms = 0);
/// Adds the message to each subscribed queue. Without one it is dropped, and `id` is null.
DomainRequest publish(const Topic& topic, std::string_view body, std::uint64_t delay_ms = 0);

/// The topic is in the queue's namespace. The result has the topic's number of `subscriptions`.
DomainRequest subscribe(const Queue& queue, std::string_view topic);
/// The queue keeps its messages.
DomainRequest unsubscribe(const Queue& queue, std::string_view topic);
/// A message becomes a dead letter after `max_attempts` failed deliveries; with 0, never.
DomainRequest configure(const Queue& queue, std::uint64_t max_attempts);

struct ConsumeOptions {
  std::uint64_t limit = 1;
  std::uint64_t lease_ms = 30'000;
};
/// Leases available messages. Read the result with messages_of().
DomainRequest consume(const Queue& queue, const ConsumeOptions& options = {});

// Unless the lease is still held, these three fail the whole transaction with `fenced`.

DomainRequest ack(const Queue& queue, const Delivery& delivery);
struct NackOptions {
  std::uint64_t delay_ms = 0;
  std::string reason = {};
  /// Makes the message a dead letter even if it has attempts left.
  bool dead_letter = false;
};
/// The result has `dead_letter`.
DomainRequest nack(const Queue& queue, const Delivery& delivery, const NackOptions& options = {});
/// The result has `lease_until`.
DomainRequest renew(const Queue& queue, const Delivery& delivery, std::uint64_t lease_ms);

// The results of these three have the number of `messages`, and `more` if kMessagesMax was reached
// and some remain. An id that is not a dead letter is `not_found`.

/// Returns one dead letter, or all, to the queue, and resets their attempts.
DomainRequest requeue(const Queue& queue, std::optional<std::uint64_t> id = {});
/// Deletes one dead letter, or all.
DomainRequest discard(const Queue& queue, std::optional<std::uint64_t> id = {});
/// Deletes the queue's messages, including leased ones, but not its dead letters.
DomainRequest purge(const Queue& queue);

}  // namespace braid::broker
