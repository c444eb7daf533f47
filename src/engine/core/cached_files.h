// SPDX-License-Identifier: Apache-2.0
// Tells the cache of a graph in S3 or PostgreSQL which files the graph needs. Threads: any.
#pragma once

#include <memory>
#include <string>

#include "storage/remote/shared_files.h"
#include "txn/history/store.h"

namespace braid::engine {

/// The arguments outlive every use of the result. `is_past`: the handle was opened at an earlier
/// position, and knows nothing of later files.
std::unique_ptr<shared::FileUsers> make_file_users(const history::Store& store, log::CommitLog& log,
                                                   std::string directory, bool is_past);

/// As FileUsers::needed_files() of a handle at the present. `store` outlives the result.
shared::FileUsers::IsNeeded find_needed_files(const history::Store& store, std::string directory);

}  // namespace braid::engine
