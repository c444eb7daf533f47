// SPDX-License-Identifier: Apache-2.0
// Graphs in S3 and PostgreSQL (docs/user/administration/storage.md). Graph::init() and
// Graph::open() take their URLs in place of a path. Layer: value. The functions are defined in the
// engine.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "braid/graph_types.h"

namespace braid {

class Graph;

/// Whether the location begins with `s3://`, `postgresql://` or `postgres://`.
bool is_storage_url(std::string_view location);
/// The location without any password, for messages.
std::string printable_location(std::string_view location);

/// The lease of the last writer of a graph in shared storage.
struct WriterLease {
  enum class State : std::uint8_t {
    kOwn,       ///< this handle holds it
    kHeld,      ///< another handle holds it, as far as is known
    kExpired,   ///< this process has seen no renewal for a whole lease period
    kReleased,  ///< its holder closed the graph
  };
  State state = State::kReleased;
  /// Increases with each writer.
  std::uint64_t placement_epoch = 0;
  /// The holder's OpenOptions::process_name and StorageOptions::advertised_address.
  std::string holder;
  std::string address;
  std::uint32_t lease_ms = 0;
  /// The end of the log. It may be up to a lease period old.
  Position last = {};
  /// This process has seen no renewal for more than half a period.
  bool is_late = false;
};

/// Asks the back end; nullopt for a graph in a directory or in memory. Expiry is found by asking
/// repeatedly. After kExpired or kReleased, opening the graph for writing does not wait. A writer
/// that gets another state than kOwn is deposed: its calls fail with `fenced`, and it must be
/// closed. `unavailable` if the back end cannot be reached.
Result<std::optional<WriterLease>> writer_lease(const Graph& graph);

/// The requests that this process has sent to back ends, by kind, such as `s3.put`.
std::map<std::string, std::uint64_t> storage_requests();

}  // namespace braid
