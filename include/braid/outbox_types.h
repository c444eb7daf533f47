// SPDX-License-Identifier: Apache-2.0
// Options and results of outbox consumers (outbox.h), and the operations that can be part of a
// Transaction.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/domain.h"
#include "braid/history.h"

namespace braid::outbox {

/// The domain that stores consumers. Each consumer is one scope.
inline constexpr std::string_view kDomain = "outbox";
inline constexpr std::uint64_t kClaimEventsMax = 10'000;
inline constexpr std::uint64_t kLeaseMsMax = std::uint64_t{7} * 24 * 60 * 60 * 1000;
inline constexpr std::size_t kReasonBytesMax = 4096;

/// The events that a consumer reads. Set at most one member; with neither, it reads the commits of
/// all branches.
struct Stream {
  std::string branch = {};
  /// For example "kv".
  std::string domain = {};
  friend bool operator==(const Stream&, const Stream&) = default;
};

struct Event {
  Sequence sequence;
  /// The previous event of the same branch or domain; 0 for its first.
  Sequence previous;
  /// "engine.projection.rebuild" for a commit to a branch; for example "kv.put" for a domain.
  std::string kind;
  /// For example "load", "merge" or "put".
  std::string operation;
  CommitId commit;
  Position position;
  std::int64_t committed_ms = 0;
  /// Empty and 0 for an event of a domain.
  std::string branch;
  Version version;
  /// Empty for an event of the graph.
  std::string domain;
  std::string scope;
  /// With ClaimOptions::with_changes: the commit against its first parent, or the effect of the
  /// domain operation.
  std::optional<Diff> changes;
  std::optional<Value::Object> effect;
};

struct ClaimOptions {
  /// Must be the same in every claim of a consumer.
  Stream stream = {};
  /// 1 to kClaimEventsMax.
  std::uint64_t limit = 100;
  /// 1 to kLeaseMsMax.
  std::uint64_t lease_ms = 30'000;
  /// The first event becomes a dead letter after this many claims. 0: never.
  std::uint64_t attempts_max = 16;
  bool with_changes = false;
};

struct Batch {
  /// In commit order. If it is empty, no lease was taken and the next four members are unset.
  std::vector<Event> events;
  std::uint64_t epoch = 0;
  /// The lease is valid before this time, by the log's clock.
  std::int64_t lease_until_ms = 0;
  /// How often the first event has been claimed as the first of a batch, including now.
  std::uint64_t attempt = 0;
  /// The chain hash of the last event's record, in hexadecimal. It covers all the events.
  std::string digest;
  /// The event that this claim moved to the dead letters.
  std::optional<Sequence> dead_letter;
  /// Whether this is the result of an earlier claim with the same key. Its lease may have ended.
  bool replayed = false;
};

struct Ack {
  std::uint64_t epoch = 0;
  /// The last event to acknowledge. Absent: the last one of the lease.
  std::optional<Sequence> through = {};
  /// If given, it must be the first unacknowledged event.
  std::optional<Sequence> first = {};
  /// If given, it must be Batch::digest.
  std::string digest = {};
};

struct Release {
  std::uint64_t epoch = 0;
  /// Shown in the status, and kept if the first event becomes a dead letter.
  std::string reason = {};
  /// Makes the first unacknowledged event a dead letter now.
  bool dead_letter = false;
};

struct Rewind {
  /// Delivery resumes after this sequence. Absent: after the stream's latest event.
  std::optional<Sequence> to = Sequence{};
  /// Allows moving the cursor forward, and creating the consumer.
  bool skip = false;
  /// Needed only to create the consumer.
  Stream stream = {};
};

struct ConsumerStatus {
  std::string consumer;
  Stream stream;
  /// The last event that was acknowledged, skipped or made a dead letter; 0 if there is none.
  Sequence cursor;
  /// The stream's latest event. Absent if its branch was deleted.
  std::optional<Sequence> latest;
  std::uint64_t epoch = 0;
  /// Absent unless a lease is valid now.
  std::optional<std::int64_t> lease_until_ms;
  /// Of the event after the cursor.
  std::uint64_t attempts = 0;
  std::string reason;
  std::uint64_t dead_letters = 0;
};

struct DeadLetter {
  Event event;
  std::uint64_t attempts = 0;
  std::int64_t failed_ms = 0;
  std::string reason;
};

/// What an acknowledgement does if the same epoch has already made it.
enum class IfRepeated : std::uint8_t {
  kRefuse,  ///< fails, so that the rest of its transaction is not applied twice
  kSucceed,
};

/// Operations for Graph::commit(). Their results have the field `cursor`.
DomainRequest ack_request(std::string_view consumer, const Ack& ack,
                          IfRepeated if_repeated = IfRepeated::kRefuse);
DomainRequest release_request(std::string_view consumer, const Release& release);

}  // namespace braid::outbox
