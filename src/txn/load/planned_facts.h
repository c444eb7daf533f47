// SPDX-License-Identifier: Apache-2.0
// What every load adds to the plan, with or without inference: the units of its amounts, and which
// edge types have no direction.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <map>
#include <string>

#include "txn/load/planned_rows.h"

namespace braid::write {

/// Sets PlannedRows::changed_directions. Errors: `type_error` if one edge type would get directed
/// and undirected edges; `unsupported` if the load cannot store its plan.
Status settle_directions(PlannedRows& load, const table::Image& image);

/// Errors: `read_set_changed` if another commit has stored another unit meanwhile.
Result<schema::NamedList> with_facts(schema::NamedList list, const PlannedRows& load);

/// For tabular::KnownValues::sample. Only a refresh looks at more than a few thousand rows.
Result<std::map<std::string, Value>> sample_values(const PlannedRows& load,
                                                   const table::Image& image, bool is_edge,
                                                   const std::string& label, const std::string& id);

}  // namespace braid::write
