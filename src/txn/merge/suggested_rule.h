// SPDX-License-Identifier: Apache-2.0
// Guesses, from the name and the values of a property, the merge rule that would avoid a conflict.
// Threads: pure functions.
#pragma once

#include <string>

#include "txn/merge/merged_table.h"

namespace braid::merge {

/// MergeConflict::suggested_rule. `rows` are the versions of the conflict's row. It is empty if the
/// property has a rule or cannot have one, or if the rule would not combine these values.
std::string suggest_rule(const MergedTable& table, const Sides<MaybeRow>& rows,
                         const MergeConflict& conflict, bool is_replay);

}  // namespace braid::merge
