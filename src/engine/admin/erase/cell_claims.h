// SPDX-License-Identifier: Apache-2.0
// Finds what sources have said about the cells of erased rows. Such a claim has hashes of values,
// and stands under a hash of the row and the source (docs/formats/marks.md#refreshes).
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "storage/table/marks.h"

namespace braid::engine {

class CellClaims {
 public:
  /// Call it for each record of the log.
  Status read(const log::Record& record);
  /// Adds the claims on the entity's rows to ErasedEntity::marked. `salt` is content_hash_salt().
  Status add_to(ErasedEntity& entity, const state::State& state, std::uint64_t salt);

 private:
  void note(const std::vector<table::Mark>& marks);

  std::set<std::uint64_t> sources_;
  std::map<TableId, std::set<std::uint64_t>> claims_;
};

}  // namespace braid::engine
