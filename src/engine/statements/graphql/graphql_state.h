// SPDX-License-Identifier: Apache-2.0
// What GraphQL keeps in memory for one graph: generated schemas and staged transactions. A graph
// belongs to one tenant, so an actor and an id identify a transaction.
//
// A transaction holds its requests, but no snapshot, lock or permission. Each use runs them again
// on the head of the branch for the present caller, and fails if a response would differ.
// Threads: any.
#pragma once

#include <memory>
#include <utility>

#include "base/env/mutex.h"
#include "base/util/hash.h"
#include "query/lang/graphql/bind.h"
#include "storage/schema/catalog.h"

namespace braid::engine {

inline constexpr std::int64_t kStagedLifetimeMs = 600'000;
inline constexpr std::size_t kStagedRequestsMax = 100;
inline constexpr std::size_t kStagedPerActorMax = 16;
inline constexpr std::size_t kStagedPerGraphMax = 1'024;
inline constexpr std::uint64_t kStagedActorBytesMax = std::uint64_t{64} << 20U;
inline constexpr std::uint64_t kStagedGraphBytesMax = std::uint64_t{512} << 20U;

struct GraphqlRequest {
  std::shared_ptr<const graphql::TypeSystem> types;
  graphql::BoundOperation operation;
  /// For each root field, the first id that it generates, so that every run makes the same rows.
  std::vector<Ulid> first_ids = {};
  /// MutateOptions::all.
  bool all = false;
};

struct StagedRequest {
  GraphqlRequest request;
  std::string key;
  base::Digest request_digest{};
  base::Digest response_digest{};
};

struct StagedTransaction {
  BranchIncarnation branch;
  std::shared_ptr<const schema::Catalog> catalog;
  std::vector<StagedRequest> requests = {};
  /// Removes the transaction when its present use ends.
  bool has_ended = false;
};

class GraphqlState {
 public:
  /// The actor and the id.
  using Name = std::pair<std::string, std::string>;
  using Lease = std::shared_ptr<StagedTransaction>;

  Result<std::shared_ptr<const graphql::TypeSystem>> types(const schema::Catalog& catalog);

  /// `already_exists`, `resource_limit`.
  Status begin(const Name& name, StagedTransaction transaction, std::int64_t now_ms);
  /// Exclusive use, until the lease is destroyed. `not_found`, `busy`.
  Result<Lease> acquire(const Name& name, std::int64_t now_ms);
  /// Requires: a lease. `resource_limit`.
  Status reserve(const Name& name, std::uint64_t bytes);

 private:
  struct Entry {
    StagedTransaction transaction;
    std::int64_t expires_ms = 0;
    std::uint64_t bytes = 0;
    bool is_leased = false;
  };

  void expire(std::int64_t now_ms) BRAID_REQUIRES(mutex_);
  Result<StagedTransaction*> mark_leased(const Name& name, std::int64_t now_ms);

  env::Mutex mutex_;
  std::map<std::string, std::shared_ptr<const graphql::TypeSystem>> types_ BRAID_GUARDED_BY(mutex_);
  std::map<Name, Entry> entries_ BRAID_GUARDED_BY(mutex_);
};

struct GraphqlSlot {
  /// A Session replaces it before the first use.
  std::shared_ptr<GraphqlState> state = std::make_shared<GraphqlState>();
};

}  // namespace braid::engine
