// SPDX-License-Identifier: Apache-2.0
// Finds the derived ids that could confirm a guess of an erased value.
//
// An id is a hash of the whole pattern of its MERGE. Erasing any node of the pattern, even one that
// existed before, erases a row that the MERGE created. So only the ids of an incomplete pattern can
// depend on an erased row.
// Threads: one.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "base/value/derived_id.h"
#include "engine/admin/erase/erased_entity.h"

namespace braid::engine {

class PatternRows {
 public:
  /// For every retained version of every row.
  void add(TableId table, std::string_view id);
  /// The rows of the patterns that are incomplete without `erased`.
  std::vector<RowName> left_over(const ErasedEntity& erased, const manifest::Root& root) const;

 private:
  std::map<columnar::DerivedId::Hash, std::set<TableRow>> patterns_;
};

}  // namespace braid::engine
