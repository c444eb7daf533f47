// SPDX-License-Identifier: Apache-2.0
// Names what keeps data that the options of a cleanup would let expire.
// Threads: any.
#pragma once

#include <optional>
#include <vector>

#include "braid/graph_types.h"
#include "txn/maintenance/kept_versions.h"
#include "txn/write/writer.h"

namespace braid::maintenance {

/// CleanupReport::held_by, without projections. `reader` is the position of the oldest reader that
/// is known to keep data; the readers of this process are found here.
Result<std::vector<CleanupHolder>> list_holders(const write::Writer& writer,
                                                const RetentionPlan& plan,
                                                const CleanupOptions& options,
                                                std::optional<Position> reader);

}  // namespace braid::maintenance
