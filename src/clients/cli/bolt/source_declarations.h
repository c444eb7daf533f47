// SPDX-License-Identifier: Apache-2.0
// Declares what SHOW CONSTRAINTS and SHOW INDEXES of a Bolt database list. Their column
// `createStatement` is never run: its syntax varies, and the source must not choose what runs here.
// Layer: cli. Threads: one.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"

namespace braid::cli {

/// Something that the source has and the copy lacks.
struct Omission {
  /// "constraint", "index", "setting", "plan" or "schema".
  std::string kind;
  std::string name;
  std::string reason;
};

// Both return how many they have declared, and add the others to `omissions`.
Result<std::uint64_t> copy_constraints(std::span<const Value::Object> rows, Graph& graph,
                                       const WriteOptions& write, std::vector<Omission>& omissions);
/// Skips the indexes that belong to constraints.
Result<std::uint64_t> copy_indexes(std::span<const Value::Object> rows, Graph& graph,
                                   const WriteOptions& write, std::vector<Omission>& omissions);
/// Removes the rows of SHOW CONSTRAINTS for the keys that copy_load_plans() declares.
void remove_planned_keys(std::string_view schema, std::vector<Value::Object>& constraints);
/// Declares the load plans in the `.pg` text of a schemaless Braid graph. Cypher does not list
/// them.
Status copy_load_plans(std::string_view schema, Graph& graph, const WriteOptions& write);

}  // namespace braid::cli
