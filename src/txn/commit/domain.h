// SPDX-License-Identifier: Apache-2.0
// The extension point for new kinds of data. A domain implements DomainHandler and is listed in
// src/txn/domain/registry.cc. Idempotency, fences, audit, outbox rows, replay, cleanup, `verify`
// and `show` need no code of the domain (docs/domains.md).
//
// Invariants
//   C23 A record or a state that names an unregistered domain is an error, never skipped.
// Threads: a handler has no mutable state and is called from any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/env/random.h"
#include "braid/domain.h"
#include "braid/query_types.h"
#include "txn/commit/batch.h"
#include "txn/commit/domain_entries.h"

namespace braid::table {
class BlobSource;
}  // namespace braid::table

namespace braid::commit {

class IdCounters;
class Promise;
class RecordTimes;
struct CommitFacts;

struct DecideContext {
  /// Includes every earlier commit and the earlier operations of this transaction.
  const DomainView& view;
  /// The wall clock at the commit. It may be earlier than a time that an earlier commit stored.
  std::int64_t time_ms;
  env::Random& random;
  /// Tells which blobs are staged. Null without a chunk store.
  const table::BlobSource* blobs = nullptr;
  /// Only for a step of a multi-graph transaction: the encoded receipt of its rows.
  std::string_view receipt = {};
  /// Tells which stored times came from a wrong clock. If null, they are taken as they are.
  const RecordTimes* times = nullptr;
  /// Only for the domain `review`, and only in the sequencer (protection.h).
  const CommitFacts* facts = nullptr;
  /// For start_ms() and next_id() of promise.h. The first is set only in the sequencer.
  IdCounters* counters = nullptr;
  Promise* promise = nullptr;
};

struct Decision {
  /// Stored in the log, passed to apply() and printed by `show`. Absent if nothing changes.
  std::optional<Value::Object> effect;
  /// Stored in the receipt and returned to the caller and to every retry.
  Value::Object result = {};
  /// Whether an effect writes the outbox row "<domain>.<operation>".
  bool emits_event = true;
};

class DomainHandler {
 public:
  virtual ~DomainHandler() = default;

  /// The name in requests and in the log. It never changes.
  virtual std::string_view name() const = 0;
  /// The durability domain that batches record for its operations.
  virtual Domain durability_domain() const = 0;

  /// Checks an operation without reading any data. Runs on the caller's thread.
  virtual Status validate(const DomainRequest& request) const = 0;
  /// Works out what a validated operation does. An error refuses the whole transaction. This runs
  /// under the sequencer's lock and may run again after a failed append, so it must be short and
  /// have no side effects.
  virtual Result<Decision> decide(const DomainRequest& request,
                                  const DecideContext& context) const = 0;
  /// Turns an effect into entries. Commit, replay and `verify` all call it, so it must depend on
  /// its arguments alone and accept every effect that any release wrote. `corrupt` for anything
  /// else.
  virtual Status apply(std::string_view scope, const Value::Object& effect,
                       DomainWrites& writes) const = 0;
  /// Answers Snapshot::read().
  virtual Result<QueryResult> read(const DomainRequest& request, const DomainView& view) const = 0;
};

/// The domains that a graph is opened with. The handlers outlive it.
class DomainSet {
 public:
  DomainSet() = default;
  explicit DomainSet(std::span<const DomainHandler* const> handlers) : handlers_(handlers) {}

  /// For a name that a caller gave: `unsupported` {domain}.
  Result<const DomainHandler*> requested(std::string_view name) const;
  /// For a name found in the log or the state: `format_mismatch` {domain}.
  Result<const DomainHandler*> stored(std::string_view name) const;
  /// `format_mismatch` {domain} if the state holds data of a domain that is not in this set.
  Status check_state(const state::StateView& view) const;

 private:
  const DomainHandler* find(std::string_view name) const;

  std::span<const DomainHandler* const> handlers_;
};

/// `bad_request` or `resource_limit` unless the request's scope name and arguments are well formed.
Status check_request(const DomainRequest& request);

}  // namespace braid::commit
