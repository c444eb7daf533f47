// SPDX-License-Identifier: Apache-2.0
// The topology of each edge type of a schemaless graph, in the appendix of the topology file of all
// its edges (docs/formats/adjacency.md).
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <map>

#include "base/env/crew.h"
#include "storage/index/fragment_topology.h"

namespace braid::index {

class IndexStore;

class EdgesByType {
 public:
  struct Type {
    std::uint64_t edges = 0;
    // Each of these has the sources first.
    /// The labels that all nodes at this end have.
    std::array<std::vector<std::string>, 2> labels;
    NodeSpans spans;
    /// Empty if all edges have this type.
    columnar::arrow::Buffer file;
  };

  /// `all`: the topology of the fragments of `image`. Leaves out small types if there are many.
  static Result<std::string> encode(const table::Image& image, const TopologyArrays& all,
                                    const TopologyKey& key, IndexStore& store,
                                    const table::MayGoOn& may_go_on, const env::Crew& crew);
  /// Verifies only the list of types. Null if that is missing or damaged.
  static std::shared_ptr<const EdgesByType> open(const columnar::arrow::Buffer& appendix,
                                                 const TopologyKey& key);

  /// Null unless there is one name, and its type is stored.
  const Type* find(std::span<const std::string> names) const;
  /// Null if they are damaged. Requires: the type has a file.
  std::shared_ptr<const FragmentTopology> lists_of(const Type& type) const;

 private:
  TopologyKey key_;
  std::map<std::string, Type> types_;
};

}  // namespace braid::index
