// SPDX-License-Identifier: Apache-2.0
// The entries of a broker namespace: queues, topics and messages (docs/formats/broker.md).
// Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "braid/broker_requests.h"
#include "txn/domain/lease.h"
#include "txn/domain/ordered_set.h"
#include "txn/domain/timers.h"

namespace braid::broker {

inline constexpr std::string_view kQueuePrefix = "q";
inline constexpr std::string_view kTopicPrefix = "t";

/// The queues that subscribe to a topic.
Result<std::set<std::string>> load_topic(const domain::EntryBuffer& entries,
                                         std::string_view topic);
void save_topic(domain::EntryBuffer& entries, std::string_view topic,
                const std::set<std::string>& queues);

struct Content {
  std::int64_t published_ms = 0;
  std::string_view topic;
  std::string_view body;
};
/// Stores the content once for all its queues, and returns the new message's id.
Result<std::uint64_t> add_content(domain::EntryBuffer& entries, const Content& content,
                                  std::uint64_t queues, const std::string& name_space,
                                  const commit::DecideContext& context);

/// The state of one message in one queue.
struct Slot {
  std::uint64_t id = 0;
  domain::Lease lease = {};
  /// When it can be consumed, unless it is leased or dead.
  std::int64_t available_ms = 0;
  std::uint64_t attempts = 0;
  bool is_dead = false;
  std::string reason = {};
};

class StoredQueue {
 public:
  struct Header {
    std::uint64_t max_attempts = kDefaultMaxAttempts;
    /// Messages other than dead letters.
    std::uint64_t live = 0;
    std::uint64_t dead = 0;
    std::uint64_t published = 0;
    std::uint64_t acked = 0;
  };
  struct Waiting {
    std::uint64_t delayed = 0;
    std::uint64_t leased = 0;
  };

  /// A queue that does not exist is empty, and save() creates it. The buffer outlives the result.
  static Result<StoredQueue> open(domain::EntryBuffer& entries, const std::string& name);
  bool exists() const { return !stored_header_.empty(); }
  Header& header() { return header_; }
  void save();

  Result<std::optional<Slot>> find(std::uint64_t id) const;
  /// For an id from due() or dead().
  Result<Slot> get(std::uint64_t id) const;
  /// The fields id, epoch, attempts, published, topic, reason and body.
  Result<Value::Object> describe(const Slot& slot) const;

  /// Stores a slot that is new, or that take() has taken out.
  Status put(const Slot& slot);
  /// Takes the slot out of its index, before it is changed.
  Status take(const Slot& slot);
  /// Deletes a taken slot, and its content if no other queue has the message.
  Status erase(const Slot& slot);

  /// The context and the namespace are those of the buffer, and outlive the result.
  domain::IndexedTimers timers(const commit::DecideContext& context, std::string_view name_space);
  /// Restarts and stores the lease or delay of a live slot if a wrong clock set it. Returns whether
  /// it did.
  Result<bool> correct_time(Slot& slot, domain::IndexedTimers& timers);
  /// The next `limit` messages that may need it.
  Result<std::vector<std::uint64_t>> next_suspects(domain::IndexedTimers& timers,
                                                   std::size_t limit);

  /// The messages whose delay or lease has ended by `now_ms`, in the order in which that happened.
  Result<std::vector<std::uint64_t>> due(std::int64_t now_ms, std::uint64_t limit);
  /// `limit` 0: all.
  Result<std::vector<std::uint64_t>> dead(std::uint64_t after, std::uint64_t limit);
  /// Counts the live messages that are not due.
  Result<Waiting> waiting(std::int64_t now_ms);

 private:
  StoredQueue(domain::EntryBuffer& entries, const std::string& name)
      : entries_(entries),
        name_(name),
        due_(entries, 'a' + name + '\0'),
        dead_(entries, 'd' + name + '\0') {}
  std::string slot_key(std::uint64_t id) const;

  domain::EntryBuffer& entries_;
  std::string name_;
  domain::OrderedSet due_;
  domain::OrderedSet dead_;
  Header header_;
  std::string stored_header_;
};

}  // namespace braid::broker
