// SPDX-License-Identifier: Apache-2.0
// Checks the files of a graph in S3 or PostgreSQL where they are stored, because the other checks
// read the cache. It changes nothing there, and removes no intact copy. Threads: any.
#pragma once

#include <string>
#include <vector>

#include "base/env/caching_file_system.h"
#include "braid/graph_types.h"
#include "txn/history/store.h"

namespace braid::verify {

/// The files of the root that the back end has lost or damaged. Requires: shared storage.
Result<std::vector<env::DamagedFile>> check_back_end(const history::Store& store,
                                                     const manifest::Root& root,
                                                     const std::string& directory);
/// Adds a finding for each file that the report does not name yet.
void add_lost_files(VerifyReport& report, const std::vector<env::DamagedFile>& lost);

}  // namespace braid::verify
