// SPDX-License-Identifier: Apache-2.0
// Finds the edges that apoc.refactor.mergeNodes has folded into an edge, or moved to its id. Before
// format 16 they got no marks, so it compares each commit that absorbed an endpoint with its
// parent.
// Threads: one, while nothing is committed.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "storage/table/marks.h"

namespace braid::engine {

struct AbsorbedNode {
  std::string id;
  std::string survivor;
  table::CommitPlace origin;
};

/// An edge to erase, and the nodes that its ends have absorbed, directly or not.
struct FoldingEdge {
  schema::TypeRef type;
  /// A version that is no deletion.
  table::RowImage row;
  std::vector<AbsorbedNode> at_source = {};
  std::vector<AbsorbedNode> at_target = {};
};

struct FoldedEdge {
  std::string id;
  table::CommitPlace origin;
  /// Otherwise the origin has expired, and the edge may have been deleted instead.
  bool is_certain = false;
};

/// `versions` has all versions of the edges of that table at the source and its absorbed nodes.
Result<std::vector<FoldedEdge>> find_folded_edges(const history::Store& store,
                                                  const manifest::Root& root,
                                                  const FoldingEdge& edge,
                                                  std::span<const table::RowImage* const> versions);

/// Whether a stored version of an edge has its ends and its type.
bool is_whole_edge(schema::TypeRef type, const table::RowImage& row);

}  // namespace braid::engine
