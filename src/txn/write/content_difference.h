// SPDX-License-Identifier: Apache-2.0
// Computes the changes that turn a snapshot into the content given to Graph::replace().
// Threads: a pure function.
#pragma once

#include <span>

#include "braid/ids.h"
#include "braid/operations.h"
#include "storage/table/mutation_builder.h"

namespace braid::write {

/// `fresh_ids` and the detail `row` of an error count the nodes, then the edges.
Status apply_difference(const GraphContent& content, std::span<const Ulid> fresh_ids,
                        const table::Image& image, table::MutationBuilder& builder);

}  // namespace braid::write
