// SPDX-License-Identifier: Apache-2.0
// What a graph stores about a multi-graph transaction (docs/formats/multi-graph.md).
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "txn/commit/domain_entries.h"

namespace braid::multi_graph {

// The numbers of both enums are stored.

/// Of the whole transaction. Only the coordinator passes through kCommitting and kCompensating.
enum class State : std::uint8_t {
  kPreparing,
  kCommitting,
  kCompensating,
  kCommitted,
  kRolledBack,
  kSettled
};
/// Of one graph's rows.
enum class Phase : std::uint8_t { kPrepared, kApplied, kUndone };

struct Entry {
  struct Member {
    std::string name;
    std::string graph_id;
    /// An encoded commit::StoredReceipt; empty until it is known.
    std::string receipt = {};
  };
  std::string id;
  base::Digest request_digest{};
  base::Digest key_digest{};
  std::string principal;
  std::string purpose;
  State state = State::kPreparing;
  Phase phase = Phase::kPrepared;
  /// This graph's index in `members`. The coordinator is the first.
  std::uint8_t self = 0;
  std::vector<Member> members;

  bool is_applied() const { return phase == Phase::kApplied; }
  std::string_view state_name() const;
};

std::string encode(const Entry& entry);
Result<Entry> decode_entry(std::string_view bytes);

inline constexpr const char* kOpenKey = "open";
inline constexpr const char* kImagesKey = "images";
std::string ended_key(std::string_view id);
std::string request_key(const base::Digest& key_digest);
Result<std::optional<Entry>> find_entry(const commit::DomainView& view, std::string_view key);

}  // namespace braid::multi_graph
