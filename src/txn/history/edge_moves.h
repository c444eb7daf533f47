// SPDX-License-Identifier: Apache-2.0
// Finds the keyed edges that a commit moved. An edge whose key has an endpoint gets a new id when
// it moves, so the commit deletes it with one or both of its nodes, and inserts an edge that is
// otherwise equal.
// Threads: any.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/schema/schema.h"
#include "storage/table/marks.h"
#include "txn/history/ancestry.h"

namespace braid::history {

bool has_endpoint_in_key(const schema::RecordType& type);

/// Whether moves_in() can find anything. Reads no rows.
bool may_move_edges(const manifest::Root& root, const CommitLinks& links);

/// A kMoved mark for each such edge, with the commit as its origin. Any of several equal edges may
/// be the successor. Nothing if the commit or its parent has expired.
Result<std::vector<table::Mark>> moves_in(const Store& store, const manifest::Root& root,
                                          Position commit);

/// The row hashes in the detail of a kMoved mark.
std::vector<std::uint64_t> successors_in(std::string_view detail);

}  // namespace braid::history
