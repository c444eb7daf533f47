// SPDX-License-Identifier: Apache-2.0
// Reads what is intact in a file log that may be too damaged to open. It changes no file.
// Threads: any.
#pragma once

#include <optional>
#include <string>

#include "base/env/file_system.h"
#include "storage/log/log.h"

namespace braid::log {

/// The graph that the intact segment headers name: `expected` if any of them does, or if there is
/// none.
Result<std::optional<GraphId>> find_log_owner(env::FileSystem& files, const std::string& directory,
                                              std::optional<GraphId> expected);

/// Visits the records of all intact frames in order. Damage leaves gaps in the positions.
Status read_intact_records(env::FileSystem& files, const std::string& directory,
                           const GraphId& graph, const RecordVisitor& visit);

}  // namespace braid::log
