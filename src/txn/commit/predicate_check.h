// SPDX-License-Identifier: Apache-2.0
// Whether rows that came or changed since a change was prepared are such as it has looked for: then
// it would have found them. What it did find is in its footprint by key.
//
// Invariants
//   C20 Histories are serializable: a change that looked for rows by what they are like is
//       committed only if it would have found the same ones right before its commit.
// Threads: a pure function.
#pragma once

#include <string>

#include "storage/schema/schema.h"
#include "storage/table/footprint.h"
#include "storage/table/image.h"
#include "txn/commit/recent_writes.h"

namespace braid::commit {

/// Positions behind `since`, up to and with `up_to`.
struct Since {
  Position since;
  Position up_to;
};

/// Names the table of a predicate that a row of `branch`, written in between, meets or may meet;
/// empty if there is none. It may where this cannot be told, or by too much to look at (C2).
std::string met_predicate(const RecentWrites& recent, const table::Footprint& footprint,
                          BranchIncarnation branch, Since range, const table::ChangeSource& changes,
                          const schema::Schema& schema);

}  // namespace braid::commit
