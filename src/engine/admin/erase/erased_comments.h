// SPDX-License-Identifier: Apache-2.0
// Deletes the comments of merge requests that are about erased rows, because they hold their keys.
// Threads: one, while nothing is committed.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "txn/commit/transaction.h"

namespace braid::engine {

class ErasedComments {
 public:
  /// Includes the earlier versions of deleted comments. Requires: as find_entity().
  static Result<ErasedComments> find(const history::Store& store, const manifest::Root& root,
                                     const ErasedEntity& entity, std::span<const NamedRow> names);

  bool empty() const { return keys_.empty(); }
  bool mention(const TableRow& row) const { return mentioned_.contains(row); }

  /// For a section of the domain `review`.
  Status redact(commit::DomainSection& section) const;
  /// Replaces the current entries of the comments, and removes their earlier versions.
  Status append_writes(const state::State& state, std::vector<state::StateWrite>& writes) const;

 private:
  /// Within the scope of requests.
  std::set<std::string, std::less<>> keys_;
  std::set<TableRow> mentioned_;
};

}  // namespace braid::engine
