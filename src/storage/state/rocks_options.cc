// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_options.h"

#include <algorithm>
#include <cerrno>
#include <cstdarg>
#include <cstdint>
#include <memory>
#include <optional>
#include <system_error>

#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/merge_operator.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>

#include "base/env/system_error.h"
#include "base/util/assert.h"
#include "storage/state/keys.h"
#include "storage/state/rocks_env.h"
#include "storage/state/rocks_releases.h"

namespace braid::state {
namespace {

constexpr std::uint64_t kMebibyte = 1ull << 20;
constexpr double kFilterBitsPerKey = 10;
constexpr std::size_t kBlockBytes = 4096;
// A cleanup leaves a tombstone for each version that it erases. Every scan of that table reads
// them, and their blocks fill the cache (S14). So a file is compacted without waiting for others
// if it has this many among twice as many entries in a row.
constexpr std::size_t kDenseTombstones = 16'384;

// Errors reach the caller as statuses; a file of messages would be one more file in the graph.
class SilentLogger final : public rocksdb::Logger {
 public:
  using rocksdb::Logger::Logv;
  void Logv(const char*, std::va_list) override {}
};

// A key of a versioned family without its position. The name is stored with each table file, and
// files of another transform get no prefix filter: change the function, change the name.
class VersionPrefixTransform final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "braid.version_prefix.1"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return {key.data(), key.size() - kVersionSuffixBytes};
  }
  bool InDomain(const rocksdb::Slice& key) const override {
    return version_prefix_of(key.ToStringView()).has_value();
  }
};

// What keys share that are mostly written near one another: the write buffer looks for a key's
// place from that of the last such key. Nothing that is stored depends on it.
class NeighbourhoodTransform final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "braid.neighbourhood"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    if (key_family_of(key[0]) == KeyFamily::branch) return key;
    return {key.data(), table_of_versioned_key(key.ToStringView()) ? kTablePrefixBytes : 1};
  }
  bool InDomain(const rocksdb::Slice& key) const override {
    return !key.empty() && key_family_of(key[0]) != KeyFamily::idempotency;  // digests
  }
};

// Of kCoveredKey and kBulkSumKey. False makes RocksDB report damage.
class PositionSum final : public rocksdb::AssociativeMergeOperator {
 public:
  const char* Name() const override { return "braid.position_sum"; }
  bool Merge(const rocksdb::Slice& /*key*/, const rocksdb::Slice* so_far,
             const rocksdb::Slice& added, std::string* sum, rocksdb::Logger*) const override {
    const Result<Position> left =
        so_far == nullptr ? Position{} : decode_position_value(so_far->ToStringView());
    const Result<Position> right = decode_position_value(added.ToStringView());
    if (!left || !right) return false;
    *sum = position_value({left->value + right->value});
    return true;
  }
};

// RocksDB 7.8 keeps the blocks of files that a compaction has replaced until others push them out:
// a small graph that is changed for long would fill the whole cache with them (S14). It cannot drop
// just those. So all go, after a compaction that has read more than the cache holds: to read the
// others again costs less than that did.
class CacheSweeper final : public rocksdb::EventListener {
 public:
  explicit CacheSweeper(std::shared_ptr<rocksdb::Cache> blocks) : blocks_(std::move(blocks)) {}
  const char* Name() const override { return "braid.cache_sweeper"; }
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& job) override {
    const std::uint64_t read_bytes =
        job.stats.total_input_raw_key_bytes + job.stats.total_input_raw_value_bytes;
    const std::size_t pinned_bytes = blocks_->GetPinnedUsage();
    if (read_bytes + pinned_bytes >= blocks_->GetUsage()) blocks_->EraseUnRefEntries();
  }

 private:
  const std::shared_ptr<rocksdb::Cache> blocks_;
};

// After a flush has failed, RocksDB would wait until the disk has space for a whole write buffer,
// and refuse Resume() meanwhile. The cleanup that frees that space needs the state.
class ManualResume final : public rocksdb::EventListener {
 public:
  const char* Name() const override { return "braid.manual_resume"; }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status error,
                            bool* auto_recovery) override {
    if (error.IsNoSpace() && error.severity() >= rocksdb::Status::kHardError)
      *auto_recovery = false;
  }
};

rocksdb::BlockBasedTableOptions table_options(const RocksOptions& options) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(options.cache_bytes, 4);
  table.block_size = kBlockBytes;
  table.cache_index_and_filter_blocks = true;  // so that the cache bounds them too
  // Whole, those of one file take megabytes: they push one another out of the cache, and each
  // look-up reads them again.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.metadata_block_size = kBlockBytes;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(kFilterBitsPerKey));
  table.whole_key_filtering = true;
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  return table;
}

bool is_lock_conflict(const std::string& text) {
  // RocksDB 7.8 gives these no code of their own (env/fs_posix.cc).
  return text.find("lock hold by current process") != std::string::npos ||
         text.find("While lock file") != std::string::npos;
}

// What the system refused, if that is why: RocksDB has no codes for it and puts the system's words
// at the end (env/io_posix.cc), often in a status of another kind that quotes the first.
std::optional<int> error_number_of(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \n") + 1);
  for (const int number : {EACCES, EPERM, EMFILE, ENFILE, ENOMEM, ENOSPC, EDQUOT, EFBIG, EROFS}) {
    if (text.ends_with(": " + std::generic_category().message(number))) {
      return number;
    }
  }
  return std::nullopt;
}

ErrorCode code_of(const rocksdb::Status& status, const std::string& text) {
  if (status.IsIOError() && is_lock_conflict(text)) return ErrorCode::locked;
  if (const auto number = error_number_of(text)) return env::code_of_system_error(*number);
  if (status.IsNoSpace()) return ErrorCode::no_space;
  if (status.IsCorruption() || status.IsPathNotFound() || status.IsNotFound()) {
    return ErrorCode::corrupt;  // a file that must be there is damaged or gone
  }
  if (status.IsIOError()) return ErrorCode::io_error;
  if (status.IsNotSupported()) return ErrorCode::format_mismatch;
  if (status.IsInvalidArgument()) return ErrorCode::corrupt;  // stored options are not ours
  if (status.IsBusy() || status.IsTryAgain() || status.IsTimedOut() || status.IsAborted() ||
      status.IsIncomplete() || status.IsShutdownInProgress()) {
    return ErrorCode::unavailable;
  }
  return ErrorCode::internal;
}

std::string_view what_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::locked: return "the state is open elsewhere";
    case ErrorCode::no_space: return "no space for the state";
    case ErrorCode::corrupt: return "the state is damaged";
    case ErrorCode::permission: return "the state may not be read or written by this user";
    case ErrorCode::resource_limit: return "the system gives the state no more files or memory";
    case ErrorCode::read_only: return "the state is on a read-only file system";
    case ErrorCode::io_error: return "the state cannot be read or written";
    case ErrorCode::format_mismatch: return "the state was written in another format";
    default: return "the state does not answer";
  }
}

}  // namespace

rocksdb::Options writer_options(const RocksOptions& options) {
  rocksdb::Options out;
  out.env = rocks_env();
  out.create_if_missing = false;
  out.paranoid_checks = true;
  // One column family: a flush is one edit of the manifest, whole or absent (S1). RocksDB's own
  // atomic_flush would add nothing, and in 7.8 it can wait for ever after a flush that failed.
  out.atomic_flush = false;
  out.info_log = std::make_shared<SilentLogger>();
  out.info_log_level = rocksdb::FATAL_LEVEL;
  out.max_background_jobs = 2;
  out.stats_dump_period_sec = 0;
  out.stats_persist_period_sec = 0;
  out.max_open_files = static_cast<int>(options.open_files_max);
  out.max_file_opening_threads = 1;
  out.max_manifest_file_size = 128 << 10;      // purge_files() fills it
  out.manifest_preallocation_size = 64 << 10;  // a small graph stays small
  keep_manifest_limit(out);
  out.write_buffer_size = options.write_buffer_bytes;
  out.max_write_buffer_number = 2;
  out.memtable_insert_with_hint_prefix_extractor = std::make_shared<NeighbourhoodTransform>();
  out.allow_concurrent_memtable_write = false;  // such writes go without hints
  out.bytes_per_sync = kMebibyte;  // no burst at the end of a flush, which commits would feel
  out.target_file_size_base = 16 * kMebibyte;
  out.max_bytes_for_level_base = 64 * kMebibyte;
  out.level_compaction_dynamic_level_bytes = true;
  out.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(2 * kDenseTombstones, kDenseTombstones));
  out.compression = rocksdb::kLZ4Compression;
  out.prefix_extractor = std::make_shared<VersionPrefixTransform>();
  out.merge_operator = std::make_shared<PositionSum>();
  const rocksdb::BlockBasedTableOptions table = table_options(options);
  out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  out.listeners.push_back(std::make_shared<ManualResume>());
  out.allow_fallocate = false;  // a flush would take the size of the write buffer from a full disk
  out.listeners.push_back(std::make_shared<CacheSweeper>(table.block_cache));
  return out;
}

rocksdb::Options reader_options(const RocksOptions& options) {
  rocksdb::Options out = writer_options(options);
  out.max_open_files = -1;
  return out;
}

rocksdb::Cache& block_cache_of(const rocksdb::Options& options) {
  return *options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->block_cache;
}

Error error_of(const rocksdb::Status& status, std::string_view directory,
               std::string_view system_path) {
  BRAID_ASSERT(!status.ok());
  std::string text = status.ToString();
  for (std::size_t at = 0; (at = text.find(system_path, at)) != std::string::npos;) {
    text.replace(at, system_path.size(), directory);
    at += directory.size();
  }
  const ErrorCode code = code_of(status, text);
  Error error = Error(code, std::string(what_of(code)) + ": " + text)
                    .with("directory", std::string(directory))
                    .with("reason", text);
  if (const auto number = error_number_of(text)) {
    const Error cause = env::system_error(*number, "use", directory);
    if (const std::string* remedy = cause.detail("remedy")) return error.with("remedy", *remedy);
  }
  if (code != ErrorCode::corrupt) return error;
  return error.with("remedy", "nothing is lost: remove this directory, and it is made again");
}

}  // namespace braid::state
