// SPDX-License-Identifier: Apache-2.0
// Follows the rows to erase across joins, which gave them other ids.
// Threads: one, while nothing is committed.
#pragma once

#include <span>
#include <vector>

#include "engine/admin/erase/written_key.h"
#include "txn/commit/revision_change.h"
#include "txn/history/store.h"

namespace braid::engine {

/// Adds the other ids of each named row. One that may belong to another entity is a namesake.
Status follow_joins(const history::Store& store, const manifest::Root& root,
                    std::span<NamedRow> names);

}  // namespace braid::engine
