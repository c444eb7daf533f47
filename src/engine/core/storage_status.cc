// SPDX-License-Identifier: Apache-2.0
#include "engine/core/storage_status.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/archive/archived_log.h"
#include "storage/remote/storage.h"
#include "txn/maintenance/failure_counts.h"

namespace braid::engine {

Result<StorageStatus> storage_status(const Graph& graph) {
  return Permit(graph).run({}, [](GraphCore& core) -> Result<StorageStatus> {
    BRAID_TRY(core.check_open());
    const shared::Storage* const storage = core.shared_storage();
    StorageStatus status{storage != nullptr ? storage->cache().graph_path : core.path()};
    const std::uint64_t last = core.log().tail().last.value;
    status.unpacked_records = last - std::min(last, archive::image_position(core.log()).value);
    maintenance::FailureCounts::Entries entries;
    if (core.maintenance() != nullptr) entries = core.maintenance()->failures().entries();
    for (std::size_t task = 0; task < entries.size(); ++task) {
      status.failures.push_back({maintenance::kTaskNames.at(task), entries.at(task).count,
                                 std::move(entries.at(task).last_error)});
    }
    return status;
  });
}

}  // namespace braid::engine
