// SPDX-License-Identifier: Apache-2.0
// Removes every trace of deleted entries from the files of a RocksDB database.
// Threads: concurrently with readers and the writer.
#pragma once

#include <rocksdb/db.h>

namespace braid::state {

/// Requires: the deletions are flushed.
rocksdb::Status purge_files(rocksdb::DB& db);

}  // namespace braid::state
