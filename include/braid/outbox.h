// SPDX-License-Identifier: Apache-2.0
// Consumes the events that commits write to the outbox (docs/user/versions/outbox.md).
//
//   auto batch = braid::outbox::claim(graph, "mailer");
//   if (batch && !batch->events.empty()) {
//     for (const auto& event : batch->events) send(event);
//     auto receipt = braid::outbox::ack(graph, "mailer", {.epoch = batch->epoch});
//   }
//
// To acknowledge atomically with other writes, pass ack_request() to Graph::commit(). The functions
// that write also return the errors of Graph::commit().
//
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/outbox_types.h"

namespace braid::outbox {

/// Leases the events after the consumer's cursor. The first claim that finds events creates the
/// consumer. Errors: `busy` while another lease is valid; `not_found` if the branch does not exist
/// and has no events left; `history_reclaimed` if the requested changes are gone;
/// `outbox_order_gap` if the stream does not continue at the cursor.
Result<Batch> claim(Graph& graph, std::string_view consumer, const ClaimOptions& options = {},
                    const WriteOptions& write = {});

/// Moves the cursor past leased events. Repeating the latest acknowledgement succeeds. Errors:
/// `stale_outbox_lease`, `outbox_order_gap`, `not_found`.
Result<Receipt> ack(Graph& graph, std::string_view consumer, const Ack& options,
                    const WriteOptions& write = {});

/// Ends a lease early. Errors: `stale_outbox_lease`, `not_found`.
Result<Receipt> release(Graph& graph, std::string_view consumer, const Release& options,
                        const WriteOptions& write = {});

/// Deletes the consumer with its lease and dead letters. Errors: `not_found`.
Result<Receipt> delete_consumer(Graph& graph, std::string_view consumer,
                                const WriteOptions& write = {});

/// Sets the cursor, ends any lease and removes the dead letters after the cursor. The result has
/// the field `cursor`. Errors: `outbox_order_gap`, `not_found`.
Result<Receipt> rewind(Graph& graph, std::string_view consumer, const Rewind& options = {},
                       const WriteOptions& write = {});

/// All consumers, by name.
Result<std::vector<ConsumerStatus>> status(const Graph& graph);
/// One consumer, or `not_found`.
Result<ConsumerStatus> status(const Graph& graph, std::string_view consumer);

/// The dead letters after a sequence, oldest first. A limit of 0 lists all.
Result<std::vector<DeadLetter>> dead_letters(const Graph& graph, std::string_view consumer,
                                             Sequence after = {}, std::uint64_t limit = 0);

}  // namespace braid::outbox
