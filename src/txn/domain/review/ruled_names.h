// SPDX-License-Identifier: Apache-2.0
// What the domain `review` knows about row rules (docs/formats/review.md). A server records it, so
// that a process without the policy draws the same conclusions.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "braid/domain.h"
#include "txn/domain/entry_buffer.h"

namespace braid::domain {

/// What the rules of all actors read of one type or label.
struct RuledNames {
  std::set<std::string> properties = {};
  std::set<std::string> labels = {};
  bool has_all_labels = false;

  friend bool operator==(const RuledNames&, const RuledNames&) = default;
};
/// By the type or label that the rules name. Empty if there are no rules.
using RuledTypes = std::map<std::string, RuledNames>;

std::string encode_ruled_types(const RuledTypes& types);
Result<RuledTypes> decode_ruled_types(std::string_view bytes);
/// Those of the last policy under which the graph was served.
Result<RuledTypes> read_ruled_types(const commit::DomainView& view);

/// The operation that stores them.
inline constexpr std::string_view kRulesOperation = "rules";
DomainRequest rules_operation(const RuledTypes& types);
Status decide_rules(const DomainRequest& operation, EntryBuffer& entries);

/// The actor who has opened a request.
struct Opener {
  bool is_restricted = false;
  /// Caller::describe_identity(), or empty.
  std::string identity = {};
};

/// Stores the opener that the arguments of `open` describe, if it or the graph has row rules.
Status note_opener(const DomainRequest& open, std::uint64_t number, EntryBuffer& entries);
Status forget_opener(std::uint64_t number, EntryBuffer& entries);
Result<std::optional<Opener>> read_opener(const commit::DomainView& view, std::uint64_t number);

}  // namespace braid::domain
