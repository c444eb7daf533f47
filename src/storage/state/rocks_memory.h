// SPDX-License-Identifier: Apache-2.0
// Charges the block cache and the write buffers of a database to the pool of the caches, and
// empties them when the pool evicts that charge. Threads: any.
#pragma once

#include <cstdint>

#include <rocksdb/cache.h>
#include <rocksdb/db.h>

#include "base/env/cache.h"

namespace braid::state {

class RocksMemory {
 public:
  /// It must be destroyed before the database is closed.
  RocksMemory(rocksdb::DB& db, rocksdb::Cache& blocks)
      : db_(db), blocks_(blocks), charge_({.on_eviction = [this] { release(); }}) {}

  void measure() { charge_.put(0, true, blocks_.GetUsage() + buffered_bytes()); }
  /// Measures after some of the reads.
  void note_read() {
    constexpr std::uint32_t kReadsPerMeasurement = 509;
    thread_local std::uint32_t reads = 0;
    if (++reads % kReadsPerMeasurement == 0) measure();
  }

 private:
  std::uint64_t buffered_bytes() {
    std::uint64_t bytes = 0;
    db_.GetIntProperty(rocksdb::DB::Properties::kCurSizeActiveMemTable, &bytes);
    return bytes;
  }
  void release() {
    blocks_.EraseUnRefEntries();
    rocksdb::FlushOptions in_background;
    in_background.wait = false;
    in_background.allow_write_stall = true;
    db_.Flush(in_background).PermitUncheckedError();  // the next write reports a failure
  }

  rocksdb::DB& db_;
  rocksdb::Cache& blocks_;
  env::Cache<int, bool> charge_;
};

}  // namespace braid::state
