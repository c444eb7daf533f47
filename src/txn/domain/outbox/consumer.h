// SPDX-License-Identifier: Apache-2.0
// What the outbox domain stores for a consumer (docs/formats/records.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/outbox_types.h"
#include "txn/commit/domain_entries.h"
#include "txn/domain/lease.h"

namespace braid::domain {

inline constexpr std::string_view kConsumerEntry = "consumer";
inline constexpr std::string_view kLeaseEntry = "lease";

struct Consumer {
  outbox::Stream stream;
  /// Of `stream.branch`; otherwise 0.
  BranchIncarnation incarnation;
  Sequence cursor;
  /// Each claim and rewind raises its epoch.
  Lease lease;
  /// Of the event after the cursor.
  std::uint64_t attempts = 0;
  std::string reason;
  /// The epoch whose acknowledgement set the cursor, or 0; and whether that completed its lease.
  std::uint64_t acked_epoch = 0;
  bool acked_all = false;
  std::uint64_t dead_letters = 0;

  void move_cursor(Sequence to);
};

/// The events of a consumer's latest claim.
struct LeasedEvents {
  /// The first and last sequence of each run of consecutive events, ascending.
  std::vector<Sequence> bounds;
  std::string digest;

  void append(Sequence sequence);
  /// The first leased event at or after `from`.
  std::optional<Sequence> lower_bound(Sequence from) const;
};

Value::Object to_fields(const Consumer& consumer);
Value::Object to_fields(const LeasedEvents& lease);
/// For the event after the consumer's cursor.
Value::Object dead_letter_fields(const Consumer& consumer, std::int64_t time_ms);
std::string dead_letter_entry(Sequence sequence);
/// `corrupt` unless to_fields() made the fields.
Result<Consumer> consumer_of(const Value::Object& fields);

Result<std::optional<Consumer>> find_consumer(const commit::DomainView& view,
                                              std::string_view name);
/// `not_found` if there is no such consumer.
Result<Consumer> get_consumer(const commit::DomainView& view, std::string_view name);
Result<LeasedEvents> get_lease(const commit::DomainView& view, std::string_view name);
/// Only `sequence` is set in each event. A limit of 0 lists all.
Result<std::vector<outbox::DeadLetter>> list_dead_letters(const commit::DomainView& view,
                                                          std::string_view name, Sequence after,
                                                          std::uint64_t limit);

}  // namespace braid::domain
