// SPDX-License-Identifier: Apache-2.0
// The sections that a record of type `transaction` adds to a commit, and the state entries that
// follow from them (docs/formats/records.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/manifest/branch.h"
#include "txn/commit/domain.h"
#include "txn/commit/outbox.h"
#include "txn/commit/revision_change.h"

namespace braid::commit {

/// Section `transaction`.
struct TransactionHeader {
  /// Absent if nothing changed; the record then stores only a receipt or a fence.
  std::optional<CommitId> commit;
  std::int64_t committed_ms = 0;
  friend bool operator==(const TransactionHeader&, const TransactionHeader&) = default;
};

/// What one operation did.
struct DomainEffect {
  std::string operation;
  std::string scope;
  /// After the whole transaction.
  std::uint64_t scope_version = 0;
  std::optional<Value::Object> effect;
  friend bool operator==(const DomainEffect&, const DomainEffect&) = default;
};

/// Section `domain`.
struct DomainSection {
  std::string domain;
  /// The last earlier record that changed the domain; 0 if there is none.
  Position previous;
  /// The domain's last outbox sequence after this record.
  Sequence sequence;
  /// At least one.
  std::vector<DomainEffect> operations;

  bool has_effect() const;
  friend bool operator==(const DomainSection&, const DomainSection&) = default;
};

struct TransactionPart {
  TransactionHeader header;
  /// Each domain once. Empty only if `revision` is not.
  std::vector<DomainSection> sections;
  /// They follow the graph's events in the `outbox` section.
  std::vector<OutboxEvent> events;
  /// Only with a graph commit.
  RevisionChange revision = {};

  bool has_effect() const;
};

std::string encode(const TransactionHeader& header);
Result<TransactionHeader> decode_transaction_header(std::string_view bytes);
std::string encode(const DomainSection& section);
Result<DomainSection> decode_domain_section(std::string_view bytes);

/// The value of a `domain_head` key.
struct DomainHead {
  /// The last record that changed the domain.
  Position position;
  Sequence sequence;
};
/// The value of a `scope_head` key.
struct ScopeHead {
  std::uint64_t version = 0;
  manifest::StoredFence fence = {};
};
/// Zeros for a domain or scope that was never written. Heads have no versions: the view may show a
/// later one than its root has.
Result<DomainHead> domain_head(const state::StateView& view, std::string_view domain);
Result<ScopeHead> scope_head(const state::StateView& view, std::string_view domain,
                             std::string_view scope);

/// Appends the state writes of a transaction. Commit and replay both call it (C4).
/// `format_mismatch` for an unknown domain (C23); errors of DomainHandler::apply().
Status append_domain_effects(const DomainSet& domains, const TransactionPart& part,
                             const MutationBatch& batch, Position position,
                             std::vector<state::StateWrite>& writes);

}  // namespace braid::commit
