// SPDX-License-Identifier: Apache-2.0
// Holds a load under row rules to the keys and foreign keys of the plan. The load itself reads only
// the rows that its actor may see, so that its counts and warnings reveal no others.
// Layer: table. Threads: pure functions.
#pragma once

#include <set>

#include "base/util/poll.h"
#include "braid/result.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"

namespace braid::table {

/// `resource_limit` if rows of these types need build_bound_changes() for a foreign key, and so
/// cannot be loaded in pieces. The answer depends on no stored row.
Status check_pieces_bind(const Image& image, const std::set<const schema::RecordType*>& loaded);

/// As build_changes(), and adds the edges between the loaded nodes and hidden ones without counting
/// them. Further errors: `key_conflict` if a hidden node has a loaded key, and `denied` if a hidden
/// edge would have to change.
Result<BuiltChanges> build_bound_changes(const RowSource& rows, const BuildOptions& options,
                                         const Image& image, const base::Poll& poll);

}  // namespace braid::table
