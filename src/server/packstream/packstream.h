// SPDX-License-Identifier: Apache-2.0
// The messages of the Bolt protocol, and the values in them (docs/formats/bolt.md).
// Layer: packstream. Threads: pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::packstream {

struct ProtocolVersion {
  std::uint8_t major = 0;
  std::uint8_t minor = 0;
  friend auto operator<=>(const ProtocolVersion&, const ProtocolVersion&) = default;
};

struct Dialect {
  ProtocolVersion version;
  /// Whether version 4.4 has the patch `utc`, which gives it the datetimes of version 5.
  bool has_utc_patch = false;
};

enum class Signature : std::uint8_t {
  kHello = 0x01,
  kGoodbye = 0x02,
  kReset = 0x0F,
  kRun = 0x10,
  kBegin = 0x11,
  kCommit = 0x12,
  kRollback = 0x13,
  kDiscard = 0x2F,
  kPull = 0x3F,
  kTelemetry = 0x54,
  kRoute = 0x66,
  kLogon = 0x6A,
  kLogoff = 0x6B,
  kSuccess = 0x70,
  kRecord = 0x71,
  kIgnored = 0x7E,
  kFailure = 0x7F,
};

struct Message {
  /// Any byte.
  Signature signature = Signature::kIgnored;
  Value::List fields = {};
};

/// As json::Hold.
using Hold = std::function<Status(std::uint64_t bytes)>;

/// Reads a message whose chunks have been joined. Every integer becomes a std::int64_t.
/// `parse_error` {byte} for bytes that are not PackStream; `type_error` for a value that Braid
/// cannot hold, or that only a server may send; `resource_limit`; the errors of `hold`.
Result<Message> read_message(std::string_view bytes, Dialect dialect, const Hold& hold = {});

// These append a message in chunks, with its end marker. After an error, `out` is as it was.
// The ids in nodes and edges are taken as element ids. `type_error` for a value that Bolt lacks.
Status write_message(std::string& out, Signature signature, std::span<const Value> fields,
                     Dialect dialect);
Status write_record(std::string& out, std::span<const Value> row, Dialect dialect);

/// Moves the whole chunks at the start of `input` to `message`, and skips keep-alive markers.
/// Returns true after the end marker.
bool join_chunks(std::string_view& input, std::string& message);

}  // namespace braid::packstream
