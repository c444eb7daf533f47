// SPDX-License-Identifier: Apache-2.0
// Checkpoints of the state store in the object store, from which a new machine starts. They are
// checked against the log like local ones, so a bad or missing one costs only time.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/ids.h"
#include "storage/remote/store/object_store.h"

namespace braid::shared {

inline constexpr std::string_view kCheckpointsFolder = "checkpoints/";

/// The position in `checkpoints/POSITION`.
std::optional<Position> checkpoint_named(std::string_view name);

/// Also removes all older checkpoints but one, which a starting process may be reading.
Status upload_checkpoint(env::FileSystem& files, const std::string& directory,
                         store::ObjectStore& objects, Position position);
/// Their objects, and the bundles of log entries (log_bundles.h).
Result<std::vector<store::ObjectInfo>> list_checkpoints(store::ObjectStore& objects);
/// The newest whole one that is not after `last`; 0 if there is none.
Position newest_checkpoint(const std::vector<store::ObjectInfo>& found, Position last);
/// Into `root`/checkpoints/POSITION, replacing what is there.
Status download_checkpoint(store::ObjectStore& objects, Position position, env::FileSystem& files,
                           const std::string& root);
Status remove_checkpoints_before(store::ObjectStore& objects, Position end);

}  // namespace braid::shared
