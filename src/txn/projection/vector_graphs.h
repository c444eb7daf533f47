// SPDX-License-Identifier: Apache-2.0
// Decides which graphs one vector index keeps, and builds them (decision 0035).
// Threads: one.
#pragma once

#include <map>
#include <set>

#include "storage/search/segment_files.h"
#include "txn/projection/projection.h"

namespace braid::projection {

class VectorGraphs {
 public:
  /// The fragments of a branch head.
  using Head = std::set<base::Digest>;

  /// The arguments outlive it. Earlier heads get their graphs first, and later ones share them.
  VectorGraphs(const Folder& folder, const search::Field& field, const std::vector<Head>& heads);

  /// Verifies all files, and returns the fragments that still lack a segment or a graph.
  Result<std::set<base::Digest>> pending();
  /// Requires: the segments exist. Returns the names of the graphs to keep.
  Result<std::set<std::string>> advance(const MayGoOn& may_go_on, search::Tally& tally);

 private:
  struct Cover {
    /// The name of each chosen graph, and the fragments that it contributes.
    std::vector<std::pair<std::string, search::GraphMembers>> graphs;
    /// The other fragments, by the length of their vectors.
    std::map<std::size_t, search::GraphMembers> rest;
  };

  Status list_graphs();
  Result<search::VectorSegment::Pointer> vectors_of(const base::Digest& fragment);
  Result<search::VectorGraph::Pointer> open(const std::string& name);
  Result<Cover> cover_of(const Head& head);
  Status absorb(Cover& cover, search::GraphMembers& members);
  /// Rewrites a graph whose beam an earlier release measured.
  Status measure_if_outdated(const std::string& name, const MayGoOn& may_go_on);
  Status build(const search::GraphMembers& members, const MayGoOn& may_go_on, search::Tally& tally);

  const Folder& folder_;
  const search::SegmentFiles files_;
  const search::Field& field_;
  const std::vector<Head>& heads_;
  std::set<base::Digest> needed_;
  std::map<base::Digest, search::VectorSegment::Pointer> segments_;
  std::vector<search::GraphMembers> graphs_;
  /// Those whose members are all needed. Any other would keep expired vectors on disk.
  std::vector<search::GraphMembers> current_;
  std::set<std::string> kept_;
};

}  // namespace braid::projection
