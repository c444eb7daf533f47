// SPDX-License-Identifier: Apache-2.0
// Resolves the `reference` clauses of a plan against a schema, and reads their keys from rows.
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

struct PlannedReference {
  std::string name;
  const NodeKind* owner = nullptr;
  const NodeKind* target = nullptr;
  /// Null if the schema has no such edges.
  const schema::EdgeType* table = nullptr;
  std::vector<std::string> properties = {};
  char separator = 0;
  /// Null if the values are keys of the target.
  std::shared_ptr<TargetColumn> column = {};
  /// Inference made the key of the target an integer, so 007 is not 7.
  bool has_guessed_key = false;
  /// Its edges lead from the target to the owner.
  bool is_reversed = false;
  /// The stored nodes were loaded without it.
  bool is_new = false;
  bool is_first_load = false;
  /// The load has edges of this type, or even states all of them.
  bool has_loaded_edges = false;
  bool is_stated = false;
  std::uint64_t dangling_rows = 0;
  DanglingKey first_dangling = {};
  std::string dangling_file = {};

  /// `fallback` has the values that `node` does not state.
  std::vector<std::string> keys_in(const RowFields& node, const RowFields* fallback) const;
  bool is_list(const RowFields& node) const;
};

/// Leaves out those for which the schema has no edges, with a warning. The result borrows `kinds`.
Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         NodeKinds& kinds);

}  // namespace braid::write
