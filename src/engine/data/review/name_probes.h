// SPDX-License-Identifier: Apache-2.0
// A misspelt name in a check of a schemaless graph matches nothing, so the check always passes.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>

#include "query/plan/relation.h"

namespace braid::engine {

/// For each label, edge type and property of the statement: a warning, and a Cypher query that
/// returns no row if the warning is due.
std::map<std::string, std::string> name_probes(const algebra::Statement& statement);

}  // namespace braid::engine
