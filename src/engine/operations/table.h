// SPDX-License-Identifier: Apache-2.0
// The table of operations. The group NAME is the file groups/NAME.cc, which defines
// NAME_group::declare().
// Layer: operations.
// Threads: any thread.
#pragma once

#include "engine/operations/operation.h"

// In the order of the help.
// clang-format off
#define BRAID_OPERATION_GROUPS(X) \
  X(init) X(load) X(source) X(query) X(search) X(multi_graph) X(embed) X(history) X(blame) \
  X(diff) X(backup) X(verify) X(maintenance) X(erase) X(projection) X(projection_reads) \
  X(export) X(branch) X(merge) X(protection) X(review) X(clone) X(fence) X(tag) X(kv) \
  X(blob) X(outbox) X(work) X(job) X(broker) X(series) X(access) X(recovery) X(activity) \
  X(schema) X(doctor) X(work_step)
// clang-format on

namespace braid::ops {

#define BRAID_DECLARE_GROUP(name)     \
  namespace name##_group {            \
    void declare(Operations & table); \
  }
BRAID_OPERATION_GROUPS(BRAID_DECLARE_GROUP)
#undef BRAID_DECLARE_GROUP

/// The rows of all groups.
const Operations& all_operations();

// The permissions that many operations share.
Access reads_graph();
Access reads_domain();
/// With an optional mutation of the graph.
Access changes_domain();

/// Null if there is none.
const Operation* row_named(std::string_view name);
/// Whether a server runs it, and neither it nor its group gives a reason against this interface.
bool is_offered(const Operation& row, std::string_view Omissions::* interface);

constexpr Omissions not_in_mcp_or_cypher(std::string_view reason) {
  return {.mcp = reason, .cypher = reason};
}
inline constexpr std::string_view kAdministration = "it is for operators";
inline constexpr Omissions kForOperators = not_in_mcp_or_cypher(kAdministration);
inline constexpr Omissions kIrreversible =
    not_in_mcp_or_cypher("it destroys data that no revert restores");

}  // namespace braid::ops
