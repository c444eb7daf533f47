// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/domain_reads.h"

#include "storage/state/keys.h"
#include "txn/commit/transaction.h"

namespace braid::commit {
namespace {

Result<bool> has_newer_entry(const state::StateView& latest, const std::string& domain,
                             const DomainReads::Entries& read, Position snapshot) {
  const std::string suffix = state::version_suffix(snapshot);
  // Newer versions of an entry sort first.
  const auto is_newer = [&](std::string_view key) {
    return key.size() >= suffix.size() && key.substr(key.size() - suffix.size()) < suffix;
  };
  for (const std::string& key : read.keys) {
    BRAID_ASSIGN(const auto newest, latest.seek(key, key));
    if (newest && is_newer(newest->first)) return true;
  }
  const std::string prefix = state::domain_prefix(domain);
  for (const auto& range : read.ranges) {
    bool is_changed = false;
    BRAID_TRY(latest.scan(range.first, prefix, [&](std::string_view key, std::string_view) {
      if (key >= range.second) return false;
      is_changed = is_newer(key);
      return !is_changed;
    }));
    if (is_changed) return true;
  }
  return false;
}

}  // namespace

void DomainReads::add(DomainReads other) {
  has_other_data = has_other_data || other.has_other_data;
  has_file = has_file || other.has_file;
  for (auto& [domain, read] : other.domains) {
    domains[domain].keys.merge(read.keys);
    domains[domain].ranges.merge(read.ranges);
  }
}

Result<std::string> DomainReads::changed_domain(const state::StateView& latest) const {
  for (const auto& [domain, read] : domains) {
    BRAID_ASSIGN(const DomainHead head, domain_head(latest, domain));
    if (head.position <= position) continue;
    BRAID_ASSIGN(const bool is_changed, has_newer_entry(latest, domain, read, position));
    if (is_changed) return domain;
  }
  return std::string();
}

}  // namespace braid::commit
