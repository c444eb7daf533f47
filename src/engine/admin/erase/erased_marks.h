// SPDX-License-Identifier: Apache-2.0
// The marks that name an erased row. They hold a hash of its id, which can confirm a guess.
// Threads: one.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "storage/table/marks.h"

namespace braid::engine {

class ErasedMarks {
 public:
  /// Includes the named rows whose versions have all expired. `entity` outlives it.
  ErasedMarks(const GraphId& graph, const ErasedEntity& entity);

  /// A section `marks` without them. It has no bytes if no mark remains.
  Result<std::string> redacted(std::string_view section) const;
  /// Whether an entry of the family `mark` has one.
  Result<bool> is_in_entry(std::string_view key, std::string_view value) const;
  /// Appends the removals of those entries, and the footprints without the rows.
  Status append_removals(const state::State& state, std::vector<state::StateWrite>& writes) const;

 private:
  bool contains(const table::Mark& mark) const;
  bool is_looked_up(const table::PatternPart& part, std::uint64_t key) const;
  /// Removes the rows, and the look-ups of them, from the footprints among the marks. Returns
  /// whether one had any.
  Result<bool> redact_footprints(std::vector<table::Mark>& marks) const;

  const ErasedEntity& entity_;
  std::uint64_t salt_;
  /// By the part of a pattern, the keys that find an erased row.
  mutable std::map<table::PatternPart, std::set<std::uint64_t>> keys_;
  std::set<TableId> tables_;
  std::set<std::pair<TableId, std::uint64_t>> rows_;
};

}  // namespace braid::engine
