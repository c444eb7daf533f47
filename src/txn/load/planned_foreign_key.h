// SPDX-License-Identifier: Apache-2.0
// What a load knows and counts about each foreign key of its plan, and the ids of its new edges.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "txn/load/planned_rows.h"
#include "txn/load/planned_targets.h"

namespace braid::write {

/// The stored edges of a foreign key at one row, by their other ends.
using LinkedEdges = std::multimap<std::string, table::RowImage>;

struct PlannedReference : schema::Reference {
  /// Null if the values are the ids or the `@key` of the target.
  std::shared_ptr<TargetColumn> targets = {};
  /// The stored nodes were loaded without it.
  bool is_new = false;
  bool is_first_load = false;
  /// The load has edges of this type, or even overwrites all of them.
  bool has_loaded_edges = false;
  bool loses_edges = false;
  /// Those edges are an export, which has all that the rows should get.
  bool has_exported_edges = false;
  /// A key may name another node after the load.
  bool has_other_targets = false;
  std::uint64_t dangling_rows = 0;
  DanglingKey first_dangling = {};
  std::string dangling_file = {};

  /// The ids that the stored node with this key may have.
  Result<std::vector<std::string>> ids_before(const std::string& key) const;
  Result<LinkedEdges> edges_of(const table::Image& image, const std::string& node) const;
  /// A single key that the load states replaces an edge that a statement has left or written. It
  /// moves one such edge from `others` to `outdated`. `earlier` is the stored row.
  Status give_way(const table::Image& image, const RowFields& earlier, LinkedEdges& others,
                  std::vector<table::RowImage>& outdated) const;
  /// `denied` if the row gives up a key whose edge row rules may hide, because that edge would
  /// stay.
  Status check_visible(const table::Image& image, const RowFields& earlier,
                       const std::vector<std::string>& keys, std::size_t ordinal) const;
};

/// Leaves out those for which the schema has no edges, with a warning. The result borrows `plan`
/// and `stored`.
Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         const schema::Bindings& plan,
                                                         table::NodeFinder& stored);

/// Chooses the ids of the edges that a load makes of foreign keys.
class ReferenceEdgeIds {
 public:
  /// Both outlive it.
  ReferenceEdgeIds(const PlannedRows& load, const table::Image& image)
      : load_(load), image_(image), patterns_(image.schema(), *load.id_basis) {}

  /// In a refresh, the edge that only the target has between the nodes. The result is otherwise
  /// absent.
  Result<std::optional<std::string>> find_in_target(const PlannedReference& reference,
                                                    const std::string& owner,
                                                    const std::string& target) const;
  /// The result is absent if the edge has a key, or may keep a generated id.
  Result<std::optional<std::string>> new_id(const PlannedReference& reference,
                                            const std::string& owner, const std::string& target);

 private:
  const PlannedRows& load_;
  const table::Image& image_;
  table::PatternIds patterns_;
};

bool has_values(const RowFields& edge);
/// Makes the load depend on all nodes of the kind.
void rely_on(const NodeKind& kind, table::Footprint& reads);

}  // namespace braid::write
