// SPDX-License-Identifier: Apache-2.0
// Checkpoints of the state store in the object store, from which a new machine starts. They are
// checked against the log like local ones, so a bad or missing one costs only time.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "braid/ids.h"
#include "storage/remote/store/object_store.h"

namespace braid::shared {

/// The position in `checkpoints/POSITION`.
std::optional<Position> checkpoint_named(std::string_view name);

/// Also removes all older checkpoints but one, which a starting process may be reading.
Status upload_checkpoint(env::FileSystem& files, const std::string& directory,
                         store::ObjectStore& objects, Position position);
/// The newest whole one that is not after `last`; 0 if there is none.
Result<Position> newest_checkpoint(store::ObjectStore& objects, Position last);
/// Into `root`/checkpoints/POSITION, replacing what is there.
Status download_checkpoint(store::ObjectStore& objects, Position position, env::FileSystem& files,
                           const std::string& root);
Status remove_checkpoints_before(store::ObjectStore& objects, Position end);

}  // namespace braid::shared
