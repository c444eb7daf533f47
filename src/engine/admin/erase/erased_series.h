// SPDX-License-Identifier: Apache-2.0
// Removes the time series of erased nodes, also those that an earlier erasure or a deletion left.
// Threads: one, while nothing is committed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "engine/admin/erase/erased_entity.h"
#include "txn/commit/transaction.h"

namespace braid::engine {

class ErasedSeries {
 public:
  /// Includes the series that were deleted. Requires: as find_entity().
  static Result<ErasedSeries> find(const history::Store& store, const manifest::Root& root,
                                   const ErasedEntity& entity, std::span<const NamedRow> names);

  std::uint64_t count() const { return count_; }
  /// Whether the name at this place has a series.
  bool belong_to(std::size_t name) const { return names_.contains(name); }

  /// For a section of the domain `series`. It empties effects as a cleanup does.
  void redact(commit::DomainSection& section) const;
  /// For an entry of the family `domain_entry`.
  Result<bool> has_entry(std::string_view key) const;

 private:
  /// The element ids under which the series are stored.
  std::set<std::string, std::less<>> nodes_;
  std::set<std::size_t> names_;
  std::uint64_t count_ = 0;
};

}  // namespace braid::engine
