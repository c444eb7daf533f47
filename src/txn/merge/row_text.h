// SPDX-License-Identifier: Apache-2.0
// Names rows by their values, and says what the resolution of a conflict would delete.
// Threads: any.
#pragma once

#include <string>

#include "txn/merge/constraint_resolver.h"

namespace braid::merge {

/// `(:Person {name: "Ann"})`, or an edge between two such nodes. Empty if the row does not exist.
Result<std::string> row_text(const table::Image& image, schema::TypeRef type,
                             const std::string& id);

/// Sets the members of MergeConflict from `subject` on. Requires: ours and theirs are commits.
Status describe_conflicts(const history::Store& store, const MergeInputs& inputs,
                          const MergedTables& tables, Conflicts& conflicts);

}  // namespace braid::merge
