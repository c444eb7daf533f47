// SPDX-License-Identifier: Apache-2.0
// Durable work queues (docs/user/data/work.md).
//
//   braid::work::Queues queues(graph);
//   auto id = queues.submit({.queue = "mail", .payload = "order/17"});
//   auto claim = queues.claim({.queue = "mail", .max_tenant_in_flight = 8});
//   auto receipt = graph.commit({{braid::work::finish_request(claim->ticket)}, mutation});
//
// Layer: data.
// Threads: any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "braid/work_types.h"

namespace braid::work {

struct Claim {
  enum class Outcome : std::uint8_t {
    kClaimed,
    kEmpty,
    kTenantQuota,
    /// More overdue items remain to be processed; claim again. Only for a claim with an idempotency
    /// key or an expected version, which is limited to one commit.
    kCatchingUp,
  };
  Outcome outcome = Outcome::kEmpty;
  Receipt receipt = {};
  /// These are set for kClaimed.
  Ticket ticket = {};
  std::string queue = {};
  std::string payload = {};
  std::uint64_t attempt = 0;
  std::int64_t lease_until_ms = 0;
};

struct Backlog {
  /// Whether a claim would lease an item or process an overdue one.
  bool should_claim = false;
  /// The items of the queue, resource class and fairness group that are not in a final state. It is
  /// 0 if they all wait for a person to merge a request.
  std::uint64_t unfinished = 0;
};

struct ListOptions {
  std::string queue = {};
  std::optional<State> state = {};
  /// Only items submitted after the one with this id.
  std::string after = {};
  /// 0: no limit.
  std::uint64_t limit = 0;
  /// Only the open items that would be cancelled with the item of this id.
  std::string dependants_of = {};
};

struct PruneOptions {
  /// Only items that ended at least this long ago.
  std::uint64_t older_than_ms = 0;
  std::string queue = {};
  /// A final state; by default all of them.
  std::optional<State> state = {};
  std::string actor = "unknown";
};

struct QueueStats {
  std::string tenant = {};
  std::string queue = {};
  std::array<std::uint64_t, kStateNames.size()> counts = {};
  /// The leased and running items whose lease has expired.
  std::uint64_t expired = 0;

  std::uint64_t count(State state) const { return counts[static_cast<std::size_t>(state)]; }
};

/// Every queue of every tenant, ordered by tenant and queue.
Result<std::vector<QueueStats>> stats(const Graph& graph);

/// The queues of one tenant. Shares the graph handle. Errors: those of Graph::commit() and of the
/// operations in work_types.h.
class Queues {
 public:
  explicit Queues(Graph graph, std::string_view tenant = kDefaultTenant)
      : graph_(std::move(graph)), tenant_(tenant) {}

  /// Returns the item's id.
  Result<std::string> submit(const NewItem& item, const WriteOptions& write = {});
  Result<Claim> claim(const ClaimOptions& options, const WriteOptions& write = {});
  Result<Receipt> renew(const Ticket& ticket, std::uint64_t lease_ms,
                        const WriteOptions& write = {}) {
    return commit(renew_request(ticket, lease_ms, tenant_), write);
  }
  Result<Receipt> finish(const Ticket& ticket, const Finish& how = {},
                         const WriteOptions& write = {}) {
    return commit(finish_request(ticket, how, tenant_), write);
  }
  Result<Receipt> defer(const Ticket& ticket, std::uint64_t delay_ms, std::string_view reason = {},
                        const WriteOptions& write = {}) {
    return commit(defer_request(ticket, delay_ms, reason, tenant_), write);
  }
  Result<Receipt> cancel(std::string_view id, std::string_view reason = {},
                         const WriteOptions& write = {}) {
    return commit(cancel_request(id, reason, tenant_), write);
  }

  /// Removes final items, in as many commits as it takes, and returns their number.
  Result<std::uint64_t> prune(const PruneOptions& options);

  /// Creates the branch for one attempt, and returns its name.
  Result<std::string> create_branch(const Ticket& ticket, const BranchOptions& options = {});
  /// Merges `source` and finishes the item in one record. If the merge has conflicts, the error is
  /// `merge_conflicts` and the lease stays valid. The manual strategy is `unsupported`.
  Result<Receipt> finish_with_merge(const Ticket& ticket, std::string_view source,
                                    const Finish& how = {}, const MergeOptions& options = {});
  /// Deletes the branches from create_branch() whose lease has ended. A lease that has expired
  /// ends at the next claim.
  Status remove_dead_branches(std::string_view actor = "unknown");

  Result<Item> show(std::string_view id) const;
  /// Ordered by queue.
  Result<std::vector<QueueStats>> stats() const;
  /// In order of submission, without `depends_on`. Scans the tenant's items to apply the filters.
  Result<std::vector<Item>> list(const ListOptions& options = {}) const;
  /// Lets an idle worker watch a queue through a read-only handle. The queue is required.
  Result<Backlog> poll(const ClaimOptions& options) const;

 private:
  Result<Receipt> commit(DomainRequest request, const WriteOptions& write);

  Graph graph_;
  std::string tenant_;
};

}  // namespace braid::work
