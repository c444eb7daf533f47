// SPDX-License-Identifier: Apache-2.0
// Builds the topology of an edge table from the endpoint columns of its fragments.
// Layer: index. Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "base/env/crew.h"
#include "storage/index/topology_file.h"

namespace braid::index {

/// Maps endpoints to the live rows of a node table.
class NodeResolver {
 public:
  /// Builds a hash table if that pays off for about `lookups` lookups.
  static Result<NodeResolver> of(std::shared_ptr<const table::FragmentRows> nodes,
                                 std::uint64_t lookups, const table::MayGoOn& may_go_on);

  table::RowNumber end() const { return nodes_->end(); }
  /// Writes the node of each edge of the block, or kNoRow.
  Status resolve(const table::RowBlock& edges, table::IdColumn column, table::RowNumber* out) const;
  /// The same for decoded ids, which is faster unless they are numbers.
  Status resolve(const columnar::arrow::Array& ids, table::RowNumber* out) const;

 private:
  struct KeySlot {
    std::uint64_t key = 0;
    table::RowNumber row = table::kNoRow;
  };

  /// `id` is needed only if the key is a hash, or if there is no hash table.
  table::RowNumber find(std::uint64_t key, std::string_view id) const;
  /// The row of the first slot with this key, whatever its id.
  table::RowNumber first_with(std::uint64_t key) const;
  std::size_t first_slot_of(std::uint64_t key) const;
  std::size_t next_slot(std::size_t at) const { return at + 1 == slots_.size() ? 0 : at + 1; }

  std::shared_ptr<const table::FragmentRows> nodes_;
  env::LargeVector<KeySlot> slots_;
  /// By row, the ids that are no numbers. It is empty unless most of them will be compared.
  env::LargeVector<std::string_view> ids_;
};

/// Takes about 16 bytes for each edge.
Result<TopologyArrays> build_topology(const table::FragmentRows& edges, const NodeResolver& sources,
                                      const NodeResolver& targets, const table::MayGoOn& may_go_on,
                                      const env::Crew& crew = {});

}  // namespace braid::index
