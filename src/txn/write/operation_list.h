// SPDX-License-Identifier: Apache-2.0
// Applies the operations of Graph::apply() to a snapshot.
// Threads: a pure function.
#pragma once

#include <span>

#include "braid/ids.h"
#include "braid/operations.h"
#include "storage/table/mutation_builder.h"

namespace braid::write {

/// `fresh_ids`: one for each operation. The detail `row` of an error is the operation's index.
Status apply_in_order(std::span<const GraphOperation> operations, std::span<const Ulid> fresh_ids,
                      const table::Image& image, table::MutationBuilder& builder);

}  // namespace braid::write
