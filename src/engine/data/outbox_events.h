// SPDX-License-Identifier: Apache-2.0
// Reads outbox events from the log, through the index in txn/commit/event_index.h.
// Threads: any. It takes no lock that a commit holds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/outbox_types.h"
#include "storage/state/keys.h"
#include "txn/history/store.h"

namespace braid::engine {

/// The stream's latest durable event; 0 if it has none, nullopt for a deleted branch.
Result<std::optional<Sequence>> latest_event(const manifest::Root& root,
                                             const state::EventStream& stream);

struct EventRange {
  state::EventStream stream;
  Sequence after;
  /// An event of the stream. Absent: its latest; the page may then also end early, because its
  /// changes are large or those of the next event are gone.
  std::optional<Sequence> through = {};
  std::uint64_t limit = outbox::kClaimEventsMax;
  bool with_changes = false;
  /// Whether the first event must directly follow `after` in the stream.
  bool is_after_cursor = true;
};

struct EventPage {
  std::vector<outbox::Event> events;
  /// As outbox::Batch::digest.
  std::string digest;
};

/// Errors: `outbox_order_gap` if an event is missing or out of order; `history_reclaimed`.
Result<EventPage> read_events(const history::Store& store, const manifest::Root& root,
                              const EventRange& range);

}  // namespace braid::engine
