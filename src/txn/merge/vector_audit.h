// SPDX-License-Identifier: Apache-2.0
// Merges, reverts and schema changes compute no vectors. These functions warn of the texts that
// such a commit leaves without a vector, or with one that may belong to another text.
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "txn/history/store.h"

namespace braid::merge {

/// For a schema that adds indexes to that of `image`, and changes no row.
Status warn_of_existing_texts(const history::Store& store, const table::Image& image,
                              const schema::Schema& planned, std::vector<std::string>& warnings);

/// Compares a commit with its first parent. The commit stands, so a failure is also a warning.
void warn_of_merged_texts(const history::Store& store, const Receipt& receipt,
                          std::vector<std::string>& warnings);

}  // namespace braid::merge
