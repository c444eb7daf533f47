// SPDX-License-Identifier: Apache-2.0
// Graph::load().
// Threads: any.
#pragma once

#include <vector>

#include "braid/graph_types.h"
#include "txn/write/gateway.h"

namespace braid::write {

Result<Receipt> commit_load(const Writer& writer, std::vector<LoadSource> sources,
                            const LoadOptions& options);

}  // namespace braid::write
