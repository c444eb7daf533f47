// SPDX-License-Identifier: Apache-2.0
// Some edges of a schemaless graph, chosen by their type and the labels of their endpoints. Their
// adjacency arrays take the place of those of a typed graph's edge table.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <memory>
#include <span>

#include "storage/index/labelled_rows.h"
#include "storage/index/topology_patch.h"

namespace braid::index {

struct EdgeSelection {
  /// Null accepts every row.
  LabelledRows::Pointer edges, sources, targets;

  bool has_type(RowNumber edge) const { return edges == nullptr || edges->contains(edge); }
  bool contains(const NumberedEdge& entry) const {
    return has_type(entry.edge) && (sources == nullptr || sources->contains(entry.source)) &&
           (targets == nullptr || targets->contains(entry.target));
  }
  /// The same without unflushed writes.
  EdgeSelection flushed() const;
  /// The entries of `all` that flushed() contains; `all` itself if none is left out.
  Result<std::shared_ptr<const TopologyBase>> filter(const std::shared_ptr<const TopologyBase>& all,
                                                     const table::MayGoOn& may_go_on) const;
};

/// The edges of several topologies together. Requires: no edge is in two of them.
Result<std::shared_ptr<const FragmentTopology>> merged_lists(
    std::span<const std::shared_ptr<const FragmentTopology>> parts,
    const table::MayGoOn& may_go_on);

}  // namespace braid::index
