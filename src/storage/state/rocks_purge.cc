// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_purge.h"

#include <string>

#include "storage/state/registry.h"

namespace braid::state {
namespace {

rocksdb::Status compact_keys(rocksdb::DB& db, rocksdb::Slice first, const rocksdb::Slice* last) {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  return db.CompactRange(options, &first, last);
}

// Adds a file to the manifest and removes it again, without changing any entry.
rocksdb::Status touch_manifest(rocksdb::DB& db, const std::string& unused_key) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  rocksdb::Status status = db.Delete(options, unused_key);
  if (status.ok()) status = db.Flush(rocksdb::FlushOptions());
  return status.ok() ? compact_keys(db, unused_key, nullptr) : status;
}

}  // namespace

rocksdb::Status purge_files(rocksdb::DB& db) {
  // Commit ids and idempotency keys grow with the history and are never erased.
  const std::string after_commits(1, static_cast<char>(KeyFamily::domain_entry));
  const std::string keys(1, static_cast<char>(KeyFamily::idempotency));
  const std::string after_keys(1, static_cast<char>(keys.front() + 1));
  const rocksdb::Slice end(keys);
  rocksdb::Status status = compact_keys(db, after_commits, &end);
  if (status.ok()) status = compact_keys(db, after_keys, nullptr);
  // The manifest still has the first and last key of each deleted file, and RocksDB starts a new
  // one only when it is full. A long key fills it; the second edit leaves that key behind too.
  const std::string padding(db.GetDBOptions().max_manifest_file_size, '\xff');
  if (status.ok()) status = touch_manifest(db, padding);
  return status.ok() ? touch_manifest(db, "\xff") : status;
}

}  // namespace braid::state
