// SPDX-License-Identifier: Apache-2.0
// A NewGraph in a directory. Its format file is called FORMAT.partial until finish() renames it,
// so an unfinished graph never opens and is never mistaken for a damaged one.
// Threads: one.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/directory/new_graph.h"

namespace braid::backend {

inline constexpr std::string_view kPartialFormatName = "FORMAT.partial";

/// Takes the writer's lock until finish(), and deletes what an interrupted attempt left. `start` is
/// the record before the first one. `already_exists` if the directory holds anything else.
Result<std::unique_ptr<NewGraph>> create_graph(env::Env& env, const std::string& path,
                                               FormatStamp stamp, const log::LogTail& start,
                                               const LockRequest& request);

}  // namespace braid::backend
