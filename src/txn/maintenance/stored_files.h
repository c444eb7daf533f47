// SPDX-License-Identifier: Apache-2.0
// The files that a graph cannot do without, with their digests: what a step that deletes checks in
// the place where it is stored. `directory` is the graph's. Threads: any.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/env/caching_file_system.h"
#include "txn/history/store.h"

namespace braid::maintenance {

using ExpectedFiles = std::vector<env::ExpectedFile>;

env::ExpectedFile deletes_file(const std::string& directory, const table::DeletesPin& deletes);
/// The fragments and their deletion vectors. No list has a file twice.
ExpectedFiles data_files(const std::string& directory,
                         std::span<const table::PinnedFragment> fragments);
/// The chunks of the fragments' large Blob values. Reads the footers of those that can have any.
Result<ExpectedFiles> value_chunks(env::FileSystem& files, const std::string& directory,
                                   std::span<const table::PinnedFragment> fragments);
/// The chunks of the blob domain.
Result<ExpectedFiles> blob_chunks(const std::string& directory, const manifest::Root& root);
ExpectedFiles archive_files(const log::CommitLog& log);

using FileCheck = std::function<Status(const ExpectedFiles&)>;
/// Passes all of these files to `check`, a fragment before its chunks. `log` may be null.
Status check_graph_files(env::FileSystem& files, const std::string& directory,
                         const manifest::Root& root, const log::CommitLog* log,
                         const FileCheck& check);
/// env::ensure_stored() of all of them. Requires: the graph is not in memory.
Status ensure_graph_stored(const history::Store& store, const manifest::Root& root,
                           const std::string& directory, env::Recheck recheck);

}  // namespace braid::maintenance
