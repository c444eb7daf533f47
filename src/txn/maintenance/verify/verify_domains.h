// SPDX-License-Identifier: Apache-2.0
// Checks that the transactions of a log continue each other: the chain of each domain, its outbox
// sequence, and the version and fence of each scope. Replay takes these values from the records.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "txn/commit/record.h"
#include "txn/maintenance/verify/scratch.h"

namespace braid::verify {

class VerifiedDomains {
 public:
  explicit VerifiedDomains(std::shared_ptr<Scratch> scratch = std::make_shared<Scratch>())
      : scopes_(std::move(scratch)) {}

  /// Call for each transaction in log order. `corrupt` if it does not continue the earlier ones.
  Status add(const commit::CommitRecord& record, Position position);

 private:
  bool add_scopes(const commit::DomainSection& section, const manifest::StoredFence& fence);
  /// Returns the previous head.
  commit::ScopeHead exchange(std::string_view domain, std::string_view scope,
                             const commit::ScopeHead& head);

  std::map<std::string, commit::DomainHead> domains_;
  ScratchMap scopes_;
};

}  // namespace braid::verify
