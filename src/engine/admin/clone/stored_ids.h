// SPDX-License-Identifier: Apache-2.0
// Lists the ids of rows that a clone stores in any form, so that it can find those to erase.
// Layer: admin. Threads: any.
#pragma once

#include <functional>
#include <string_view>

#include "storage/manifest/root.h"
#include "txn/history/store.h"

namespace braid::engine {

struct IdPlace {
  /// That of the record or the file that has the id, or table::kNoLimit.
  Position position = table::kNoLimit;
  /// The id is that of a node which an edge has left.
  bool is_former_endpoint = false;
};
using PlacedIdVisitor = std::function<void(TableId table, std::string_view id, IdPlace place)>;

/// Visits the ids in the log, the data files of main and the state store, most of them repeatedly.
Status visit_placed_ids(const history::Store& store, const manifest::Root& root,
                        const PlacedIdVisitor& visit);

}  // namespace braid::engine
