// SPDX-License-Identifier: Apache-2.0
// The machine as RocksDB gets to see it.
#pragma once

#include <rocksdb/env.h>

namespace braid::state {

/// RocksDB's own environment, but for clocks of before 1970 and for the owner of new files
/// (env/as_owner.h). One for all databases, and for as long as the process lives. Any thread.
rocksdb::Env* rocks_env();

}  // namespace braid::state
