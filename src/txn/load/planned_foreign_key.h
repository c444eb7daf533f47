// SPDX-License-Identifier: Apache-2.0
// What a load knows and counts about each foreign key of its plan.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "txn/load/planned_rows.h"
#include "txn/load/planned_targets.h"

namespace braid::write {

struct PlannedReference : schema::Reference {
  /// Null if the values are the ids or the `@key` of the target.
  std::shared_ptr<TargetColumn> targets = {};
  /// The stored nodes were loaded without it.
  bool is_new = false;
  bool is_first_load = false;
  /// The load has edges of this type, or even overwrites all of them.
  bool has_loaded_edges = false;
  bool loses_edges = false;
  /// A key may name another node after the load.
  bool has_other_targets = false;
  std::uint64_t dangling_rows = 0;
  DanglingKey first_dangling = {};
  std::string dangling_file = {};
};

/// Leaves out those for which the schema has no edges, with a warning. The result borrows `plan`
/// and `stored`.
Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         const schema::Bindings& plan,
                                                         table::NodeFinder& stored);

}  // namespace braid::write
