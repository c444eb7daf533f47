// SPDX-License-Identifier: Apache-2.0
// Requests to the durability domains: the kinds of data, such as the key-value store, that commit
// together with the graph (docs/domains.md). Each domain has a header that builds these requests,
// for example kv.h.
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "braid/ids.h"
#include "braid/value.h"

namespace braid {

/// Limits of one transaction; beyond them it is refused with `resource_limit`.
inline constexpr std::size_t kTransactionOperationsMax = 1'000;
inline constexpr std::size_t kTransactionBytesMax = std::size_t{8} << 20U;
/// A scope name has 1 to this many bytes of UTF-8 and no control characters.
inline constexpr std::size_t kScopeBytesMax = 255;

/// A write operation for Graph::commit(), or a read for Snapshot::read().
struct DomainRequest {
  /// For example "kv".
  std::string domain;
  /// For example "put".
  std::string operation;
  /// The part of the domain that is addressed, for example a key-value namespace. Each scope has
  /// its own fence and version.
  std::string scope;
  Value::Object arguments = {};
  friend bool operator==(const DomainRequest&, const DomainRequest&) = default;
};

/// What one operation returned (in a Receipt) or changed (in a CommitDetail).
struct DomainResult {
  std::string domain;
  std::string operation;
  std::string scope;
  /// The number of commits that have changed the scope, including this one. It is not a graph
  /// version.
  std::uint64_t scope_version = 0;
  Value::Object values = {};
  friend bool operator==(const DomainResult&, const DomainResult&) = default;
};

/// An event that a commit wrote to the outbox.
struct OutboxRow {
  /// Empty for an event of the graph. The graph and each domain number their events separately.
  std::string domain;
  Sequence sequence;
  /// "graph", with the commit's version; or "non_graph", with version 0.
  std::string version_scope;
  Version version;
  /// For example "kv.put".
  std::string kind;
  friend bool operator==(const OutboxRow&, const OutboxRow&) = default;
};

}  // namespace braid
