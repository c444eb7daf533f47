// SPDX-License-Identifier: Apache-2.0
// Saves what is intact in a damaged graph. Both functions fill in the report, and write a new graph
// only if RepairOptions::into is given. They never change the damaged one.
// Threads: one.
#pragma once

#include <string>

#include "braid/backup.h"

namespace braid::engine::transfer {

/// Keeps the history up to the last record for which the log and all data files are intact. False
/// if there is no such record.
Result<bool> salvage_history(const std::string& location, const RepairOptions& options,
                             RepairReport& report);

/// Keeps the current rows of one branch, for the types whose data is intact.
Status salvage_rows(const std::string& location, const RepairOptions& options,
                    RepairReport& report);

}  // namespace braid::engine::transfer
