// SPDX-License-Identifier: Apache-2.0
// What is probably a mistake in a statement that nevertheless runs, such as a comparison that the
// schema shows can never be true, or a name that no row of a schemaless graph has. Cypher and
// SPARQL have warnings.
//
// Layer: statements.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/warning.h"

namespace braid {

// A warning of a comparison begins with its line and column. There are none for a statement that
// does not compile, or that the caller may not run. Neither function runs the statement.

std::vector<Warning> query_warnings(const Snapshot& snapshot, std::string_view text,
                                    const Parameters& parameters, Language language);
/// For a statement that is given to Graph::execute() with these options.
std::vector<Warning> mutation_warnings(const Graph& graph, std::string_view text,
                                       const Parameters& parameters, const MutateOptions& options);

}  // namespace braid
