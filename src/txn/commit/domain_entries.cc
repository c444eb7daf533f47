// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/domain_entries.h"

#include <algorithm>

#include "base/budget/budget.h"
#include "base/env/cap.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "txn/commit/domain_reads.h"

namespace braid::commit {
namespace {

// The first byte of a stored value.
constexpr char kEntryRemoved = 0;
constexpr char kEntryPresent = 1;

// After this many old versions of one key, a seek to the next key is cheaper than stepping on.
constexpr env::Cap kSkippedVersionsMax{16, 1, env::Beyond::kSpills};

/// The entry's value; nullopt for a tombstone.
Result<std::optional<std::string_view>> entry_value(std::string_view stored) {
  if (is_domain_tombstone(stored)) return std::optional<std::string_view>();
  if (stored.starts_with(kEntryPresent)) return std::optional(stored.substr(1));
  return Error(ErrorCode::corrupt, "a domain entry in the state store cannot be read")
      .with("remedy", "close the graph and delete its state directory");
}

/// The first state key after all keys that begin with `prefix`, which contains an id terminator.
std::string past(std::string_view prefix) { return *state::range_end(prefix); }

}  // namespace

bool is_domain_tombstone(std::string_view stored) {
  return stored.size() == 1 && stored.front() == kEntryRemoved;
}

Result<std::optional<std::string>> DomainView::get(std::string_view scope,
                                                   std::string_view key) const {
  const std::string prefix = state::domain_version_prefix(domain_, scope, key);
  if (reads_ != nullptr) reads_->domains[domain_].keys.insert(prefix);
  // The overlay holds the latest commits, so the state store cannot have a later visible version.
  const auto recent = state_.overlay().seek(prefix + state::version_suffix(position_), prefix);
  if (recent && recent->value) {
    BRAID_ASSIGN(const auto value, entry_value(*recent->value));
    return std::optional<std::string>(value);
  }
  BRAID_ASSIGN(const auto found, state::newest_at(state_, prefix, position_));
  if (!found) return std::optional<std::string>();
  BRAID_ASSIGN(const auto value, entry_value(found->value));
  return std::optional<std::string>(value);
}

Result<std::optional<Position>> DomainView::written_at(std::string_view scope,
                                                       std::string_view key) const {
  const std::string prefix = state::domain_version_prefix(domain_, scope, key);
  if (reads_ != nullptr) reads_->domains[domain_].keys.insert(prefix);
  BRAID_ASSIGN(const auto found, state::newest_at(state_, prefix, position_));
  if (!found || is_domain_tombstone(found->value)) return std::optional<Position>();
  return std::optional(found->position);
}

Status DomainView::scan(std::string_view scope, const Range& range, const Visitor& visit) const {
  const std::string prefix = state::domain_entry_prefix(domain_, scope, range.prefix);
  std::optional<std::string> from = prefix;
  if (range.after) {
    from = std::max(prefix, past(state::domain_version_prefix(domain_, scope, *range.after)));
  }
  const std::string begin = *from;
  std::string end = past(prefix);
  if (range.before)
    end = std::min(end, state::domain_version_prefix(domain_, scope, *range.before));
  std::string visited;  // version prefix of the last key whose visible version was found
  std::uint64_t skipped = 0;
  Status outcome = Unit{};  // of the visitor; what it saw counts as read even if it fails
  const auto step = [&](std::string_view key, std::string_view stored) -> Result<bool> {
    if (key >= end) return false;
    if (budget_ != nullptr) BRAID_TRY(budget_->step(4));
    if (!visited.empty() && key.starts_with(visited)) {
      if (++skipped == kSkippedVersionsMax()) from = past(visited);
      return !from;
    }
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    if (entry.position > position_) return true;
    visited = key.substr(0, key.size() - state::kVersionSuffixBytes);
    skipped = 0;
    BRAID_ASSIGN(const auto value, entry_value(stored));
    if (!value) return true;
    const Result<bool> wants_more = visit(entry.key, *value);
    if (wants_more && *wants_more) return true;
    if (!wants_more) outcome = wants_more.error();
    end = past(visited);
    return false;
  };
  while (from) {
    const std::string start = *std::exchange(from, std::nullopt);
    Status status = Unit{};
    BRAID_TRY(state_.scan(start, prefix, [&](std::string_view key, std::string_view stored) {
      const Result<bool> goes_on = step(key, stored);
      if (!goes_on) status = goes_on.error();
      return goes_on && *goes_on;
    }));
    BRAID_TRY(std::move(status));
  }
  if (reads_ != nullptr) reads_->domains[domain_].ranges.emplace(begin, end);
  return outcome;
}

Status DomainView::keep(std::uint64_t bytes) const {
  return budget_ == nullptr ? Status(Unit{}) : budget_->hold(bytes);
}

Result<std::vector<std::string>> DomainView::scopes() const {
  std::vector<std::string> names;
  const std::string prefix = state::domain_prefix(domain_);
  if (reads_ != nullptr) reads_->domains[domain_].ranges.emplace(prefix, past(prefix));
  for (std::string from = prefix;;) {
    BRAID_ASSIGN(const auto found, state_.seek(from, prefix));
    if (!found) return names;
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(found->first));
    BRAID_TRY(scan(entry.scope, {}, [&](std::string_view, std::string_view) {
      names.push_back(entry.scope);
      return false;
    }));
    BRAID_TRY(keep(sizeof(std::string) + entry.scope.size()));
    from = past(state::domain_entry_prefix(domain_, entry.scope, {}));
  }
}

std::string DomainWrites::state_key(std::string_view scope, std::string_view key) const {
  return state::domain_version_prefix(domain_, scope, key) + state::version_suffix(position_);
}

void DomainWrites::put(std::string_view scope, std::string_view key, std::string_view value) {
  out_.push_back({state_key(scope, key), std::string(1, kEntryPresent).append(value)});
}

void DomainWrites::remove(std::string_view scope, std::string_view key) {
  out_.push_back({state_key(scope, key), std::string(1, kEntryRemoved)});
}

}  // namespace braid::commit
