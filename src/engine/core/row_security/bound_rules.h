// SPDX-License-Identifier: Apache-2.0
// Decides which row rules apply to each table of one schema. Where a rule does not fit the schema,
// rows are hidden, never revealed.
// Layer: core. Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/core/row_security/row_condition.h"
#include "storage/manifest/root.h"

namespace braid::engine {

/// By type name or label. A row must satisfy one condition for each of its names, so a name without
/// conditions hides all of its rows.
using TableRules = std::map<std::string, std::vector<RowCondition>>;
using BoundRules = std::map<TableId, TableRules>;

/// `present` supplies the graph's other schemas, which show what was renamed. `denied` if a rule
/// names a type that none of them has.
Result<BoundRules> bind_row_rules(const RowPolicy& policy, const schema::Schema& schema,
                                  const manifest::Root& present);

}  // namespace braid::engine
