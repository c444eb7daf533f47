// SPDX-License-Identifier: Apache-2.0
// Holds a load under row rules to the keys and foreign keys of the plan. The load itself reads only
// the rows that its actor may see, so that its counts and warnings reveal no others.
// Layer: table. Threads: pure functions.
#pragma once

#include <cstdint>
#include <set>

#include "base/util/poll.h"
#include "braid/result.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"

namespace braid::table {

/// `resource_limit` if rows of these types need bind_hidden_nodes() for a foreign key, and so
/// cannot be loaded in pieces. The answer depends on no stored row.
Status check_pieces_bind(const Image& image, const std::set<const schema::RecordType*>& loaded);

/// Adds the edges between the nodes of `built` and hidden nodes, and does not count them. Errors:
/// `key_conflict` if a hidden node has a loaded key; `denied` if a hidden edge would have to
/// change.
Status bind_hidden_nodes(const Image& image, std::uint64_t hash_salt, const base::Poll& poll,
                         BuiltChanges& built);

}  // namespace braid::table
