// SPDX-License-Identifier: Apache-2.0
// The parts of the summary that follows a statement's last record.
// Layer: bolt. Threads: pure functions.
#pragma once

#include <span>
#include <string>

#include "braid/graph_types.h"
#include "braid/warning.h"
#include "server/packstream/packstream.h"

namespace braid::bolt {

void add_counts(Value::Object& summary, const StatementCounts& counts);

/// A plan as a tree whose root is the last operator.
Value plan_tree(std::span<const QueryResult::PlanStep> steps);

enum class Completion : std::uint8_t { kWithRows, kWithoutRows, kWithoutColumns };
/// Returns Neo4j's category of the warning, such as UNRECOGNIZED.
std::string_view category_of(const Warning& warning);

/// Adds `statuses`, or before version 5.6, `notifications`.
void add_statuses(Value::Object& summary, packstream::ProtocolVersion version,
                  Completion completion, std::span<const Warning> warnings);

}  // namespace braid::bolt
