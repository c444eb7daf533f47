// SPDX-License-Identifier: Apache-2.0
// The storage that a domain gets: ordered byte keys and values in named scopes. Entries live in the
// state store with one version for each commit, so a snapshot reads them at its own position.
// Threads: a DomainView may be used from any thread; a DomainWrites belongs to one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/state/state_view.h"

namespace braid::base {
class Budget;
}  // namespace braid::base

namespace braid::commit {

struct DomainReads;

/// The entries of one domain as of one position.
class DomainView {
 public:
  /// With `reads`, the view adds to it what it reads. With `budget`, its scans poll that. With
  /// either, it belongs to one thread.
  DomainView(state::StateView state, std::string_view domain, Position position,
             DomainReads* reads = nullptr, base::Budget* budget = nullptr)
      : state_(std::move(state)),
        domain_(domain),
        position_(position),
        reads_(reads),
        budget_(budget) {}

  Result<std::optional<std::string>> get(std::string_view scope, std::string_view key) const;
  /// The record that last wrote the entry; nullopt if there is no such entry.
  Result<std::optional<Position>> written_at(std::string_view scope, std::string_view key) const;

  struct Range {
    std::string_view prefix = {};
    /// Only keys greater than this one.
    std::optional<std::string_view> after = {};
    /// Only keys less than this one. The scan does not step over the removed entries beyond it.
    std::optional<std::string_view> before = {};
  };
  using Visitor = std::function<Result<bool>(std::string_view key, std::string_view value)>;
  /// Visits a scope's entries in byte order of the keys, until `visit` fails or returns false.
  Status scan(std::string_view scope, const Range& range, const Visitor& visit) const;
  /// Counts a part of a result that no page size limits, until the budget ends.
  Status keep(std::uint64_t bytes) const;
  /// The scopes that have at least one entry, in byte order.
  Result<std::vector<std::string>> scopes() const;

 private:
  state::StateView state_;
  std::string domain_;
  Position position_;
  DomainReads* reads_;
  base::Budget* budget_;
};

/// Collects what one record writes to one domain. The last write to a key wins.
class DomainWrites {
 public:
  DomainWrites(std::string_view domain, Position position, std::vector<state::StateWrite>& out)
      : domain_(domain), position_(position), out_(out) {}

  void put(std::string_view scope, std::string_view key, std::string_view value);
  void remove(std::string_view scope, std::string_view key);

 private:
  std::string state_key(std::string_view scope, std::string_view key) const;

  std::string_view domain_;
  Position position_;
  std::vector<state::StateWrite>& out_;
};

/// Whether this value of a `domain_entry` key marks the entry as removed.
bool is_domain_tombstone(std::string_view stored);

}  // namespace braid::commit
