// SPDX-License-Identifier: Apache-2.0
// Checks that the transactions of a log continue each other: the chain of each domain, its outbox
// sequence, and the version and fence of each scope. Replay takes these values from the records.
// Threads: one.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "txn/commit/record.h"

namespace braid::verify {

class VerifiedDomains {
 public:
  /// Call for each transaction in log order. `corrupt` if it does not continue the earlier ones.
  Status add(const commit::CommitRecord& record, Position position);

 private:
  bool add_scopes(const commit::DomainSection& section, const manifest::StoredFence& fence);

  std::map<std::string, commit::DomainHead> domains_;
  std::map<std::pair<std::string, std::string>, commit::ScopeHead> scopes_;
};

}  // namespace braid::verify
