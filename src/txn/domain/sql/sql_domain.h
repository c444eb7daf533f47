// SPDX-License-Identifier: Apache-2.0
// The domain of SQL user tables (docs/formats/sql.md). It commits entries that the SQL front end
// has computed, and neither reads nor changes them for any other request.
// Threads: any.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/hash.h"
#include "txn/commit/domain.h"

namespace braid::domain {

inline constexpr const char* kSqlDomain = "sql";

struct SqlChange {
  /// The sql_revision() from which the change was computed.
  std::string revision;
  /// nullopt removes the entry.
  std::map<std::string, std::optional<std::string>> entries = {};
  /// Unless it is empty, all entries with this prefix are removed first.
  std::string removed_prefix = {};
  std::uint64_t rows = 0;
};

const commit::DomainHandler* sql_handler();

/// Changes with each commit to the scope.
Result<std::string> sql_revision(const commit::DomainView& view, std::string_view scope);
/// The request for write::commit_resolved(), and what it resolves to.
DomainRequest sql_request(const std::string& scope, const base::Digest& statement);
DomainRequest resolved_sql_request(DomainRequest request, const SqlChange& change);
/// A read without rows, which succeeds if the scope is readable in a snapshot.
DomainRequest sql_access_check(const std::string& scope);

}  // namespace braid::domain
