// SPDX-License-Identifier: Apache-2.0
// What differs between the releases 7 to 11 of RocksDB, behind one interface. Including this also
// completes rocksdb::Cache. Threads: as the functions of RocksDB that are called.
#pragma once

#include <memory>
#include <string>

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>
#endif

namespace braid::state {

/// Calls `open` with the place for the new handle: a std::unique_ptr, or in older releases a plain
/// pointer.
template <typename Db, typename Opener>
rocksdb::Status open_database(std::unique_ptr<Db>& db, const Opener& open) {
  if constexpr (requires { Db::Open(rocksdb::Options(), std::string(), &db); }) {
    return open(&db);
  } else {
    Db* opened = nullptr;
    rocksdb::Status status = open(&opened);
    db.reset(opened);
    return status;
  }
}

/// Undoes one DisableFileDeletions(). By default, older releases undo all of them.
template <typename Db>
rocksdb::Status enable_file_deletions(Db& db) {
  if constexpr (requires { db.EnableFileDeletions(false); }) {
    return db.EnableFileDeletions(/*force=*/false);
  } else {
    return db.EnableFileDeletions();
  }
}

/// Newer releases let the manifest grow to a multiple of its live part, whatever its limit is.
/// purge_files() could then not fill it, and erased keys would stay in it.
template <typename Options>
void keep_manifest_limit(Options& options) {
  if constexpr (requires { options.max_manifest_space_amp_pct; }) {
    options.max_manifest_space_amp_pct = 0;
  }
}

}  // namespace braid::state
