// SPDX-License-Identifier: Apache-2.0
// Spreads the nodes and edges of a result over columns, for data frames.
// Layer: capi. Threads: any.
#pragma once

#include "clients/capi/table.h"

namespace braid::capi {

/// Replaces each column `n` that has only nodes, edges and nulls by a column `n.MEMBER` for each
/// member that has a value in some row. A name that is taken gets a suffix such as `_1`.
Table with_element_columns(const Table& table);

}  // namespace braid::capi
