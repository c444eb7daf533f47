// SPDX-License-Identifier: Apache-2.0
// Converts the rows of a schemaless branch to a typed schema. Every row keeps its id, which is how
// erasure, row history and time series connect it with its earlier versions.
// Threads: one.
#pragma once

#include "braid/merge.h"
#include "txn/merge/draft.h"

namespace braid::merge {

inline constexpr std::size_t kMisfitsListed = 1'000;

/// Inserts the stored rows into the typed tables of the draft. The plan gets the rows that do not
/// fit as violations, and as dropped data everything that would not read as it did before.
Status convert_rows(Draft& draft, SchemaPlan& plan);

}  // namespace braid::merge
