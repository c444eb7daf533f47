// SPDX-License-Identifier: Apache-2.0
// Finds the values of a graph that its triples do not show.
// Layer: sparql. Threads: one.
#pragma once

#include <optional>
#include <string>

#include "query/lang/sparql/rdf/mapping.h"

namespace braid::rdf {

/// Whether the edge has properties besides those that the mapping keeps in it.
bool has_own_properties(const schema::EdgeType& type, const table::RowImage& edge);

/// Fails with `unsupported` {type, id} at the first such value. `graph` selects the triples as
/// RdfExportOptions::graph does.
Status check_lossless(const Mapping& mapping, const std::optional<std::string>& graph,
                      datum::Budget& budget);

}  // namespace braid::rdf
