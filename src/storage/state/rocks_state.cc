// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_state.h"

#include <algorithm>

#include <fmt/format.h>
#include <rocksdb/db.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/write_batch.h>

#include "base/env/caching_file_system.h"
#include "base/util/assert.h"
#include "base/util/text_order.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "storage/state/rocks_memory.h"
#include "storage/state/rocks_options.h"
#include "storage/state/rocks_purge.h"
#include "storage/state/rocks_releases.h"
#include "storage/state/state_files.h"

namespace braid::state {
namespace {

using Found = std::optional<std::pair<std::string, std::string>>;

// A writer may remove a file between our reading its name and opening it.
constexpr int kReaderAttemptsMax = 5;
constexpr std::uint64_t kWriteBufferBytesMin = 64ull << 10;
constexpr std::uint64_t kCacheBytesMin = 1ull << 20;
constexpr std::uint32_t kOpenFilesMin = 16;
/// Of an open writer: a timer, and those that flush and compact.
constexpr int kRocksThreads = 4;

rocksdb::WriteOptions without_log() {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  return options;
}

// RocksDB inserts neighbours one after another at half the cost; writes of one key keep their
// order.
std::vector<const StateWrite*> in_key_order(const std::vector<StateWrite>& writes) {
  std::vector<const StateWrite*> ordered;
  ordered.reserve(writes.size());
  const auto key_at = [&](std::size_t i) { return std::string_view(writes[i].key); };
  for (const std::size_t i : base::order_of_texts(writes.size(), key_at)) {
    ordered.push_back(&writes[i]);
  }
  return ordered;
}

// RocksDB ends the process where the system has no thread to give: so that is found out before it
// is asked, by the exception of Workers::start().
void try_threads(env::Workers& workers) {
  std::vector<std::unique_ptr<env::Job>> jobs;
  for (int i = 0; i < kRocksThreads; ++i) {
    jobs.push_back(workers.start("state-threads", [] { return env::NextStep::when_woken(); }));
  }
}

// Commits are looked for seldom, and then mostly found: they would only fill the filter.
bool is_filtered(std::string_view key) {
  return !is_meta_key(key) && !key.starts_with(static_cast<char>(KeyFamily::commit));
}

Error with_directory(const Error& error, std::string_view directory) {
  return error.with("directory", std::string(directory));
}

}  // namespace

// RocksDB's handle and where it stands.
struct RocksState::Database {
  enum class Access : std::uint8_t { kRead, kWrite };
  Database(env::FileSystem& file_system, std::string_view path, const RocksOptions& options,
           Access access)
      : owner(file_system),
        directory(path),
        system_path(file_system.system_path(path)),
        writable(access == Access::kWrite),
        cache_bytes(options.cache_bytes),
        settings(writable ? writer_options(options) : reader_options(options)) {}

  /// RocksDB does not write through it, but it can make room on a full disk.
  env::FileSystem& owner;
  const std::string directory;
  /// Of the same directory, for RocksDB.
  const std::string system_path;
  const bool writable;
  const std::uint64_t cache_bytes;
  rocksdb::Options settings;
  std::unique_ptr<rocksdb::DB> db;
  std::unique_ptr<RocksMemory> memory;
  /// Whether the last batch had bulk entries. Only apply() uses it.
  bool follows_bulk = false;

  rocksdb::Status open() {
    // A secondary instance needs a directory only for its messages, which are not written.
    rocksdb::Status status = open_database(db, [&](auto* opened) {
      return writable ? rocksdb::DB::Open(settings, system_path, opened)
                      : rocksdb::DB::OpenAsSecondary(settings, system_path, "", opened);
    });
    // If the writer has just replaced the manifest, the next attempt succeeds.
    if (status.IsTryAgain()) return rocksdb::Status::Corruption("the manifest is missing");
    return status;
  }

  Error error(const rocksdb::Status& status) const {
    return error_of(status, directory, system_path);
  }
  Status require_writable() const {
    if (writable) return Unit{};
    return Error(ErrorCode::read_only, "the state is open for reading only")
        .with("directory", directory);
  }
  Result<std::optional<std::string>> get(std::string_view key) const {
    std::string value;
    const rocksdb::Status status = db->Get(rocksdb::ReadOptions(), key, &value);
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return error(status);
    return std::optional<std::string>(std::move(value));
  }
  /// A flush may consist of bulk batches alone. The next batch repeats their count, so that the
  /// loss of that flush is noticed (S13).
  Status count_bulk_batches(rocksdb::WriteBatch& batch, bool is_bulk) const {
    BRAID_ASSIGN(const auto stored, get(kBulkCountKey));
    BRAID_ASSIGN(const Position count, decode_position_value(stored.value_or(position_value({}))));
    rocksdb::Status status =
        batch.Put(kBulkCountKey, position_value(is_bulk ? count.next() : count));
    if (status.ok() && is_bulk) status = batch.Merge(kBulkSumKey, position_value({1}));
    if (!status.ok()) return error(status);
    return Unit{};
  }

  Status check_covered(Position applied) const {  // S13
    BRAID_ASSIGN(const auto stored, get(kCoveredKey));
    BRAID_ASSIGN(const auto bulk_count, get(kBulkCountKey));
    BRAID_ASSIGN(const auto bulk_sum, get(kBulkSumKey));
    if (stored == position_value(applied) && bulk_count == bulk_sum) return Unit{};
    return error(rocksdb::Status::Corruption("a flush is missing"));
  }
  /// What the state says about itself (S10).
  Result<Applied> check_stamp(const GraphId& graph) const {
    BRAID_ASSIGN(const auto stored_stamp, get(kStampKey));
    BRAID_ASSIGN(const auto stored_applied, get(kAppliedKey));
    if (!stored_stamp || !stored_applied) {
      return Error(ErrorCode::corrupt, "the state carries no stamp").with("directory", directory);
    }
    const auto stamp = decode_stamp_value(*stored_stamp);
    if (!stamp) return with_directory(stamp.error(), directory);
    if (stamp->graph != graph) {
      return Error(ErrorCode::corrupt, "the state belongs to another graph")
          .with("directory", directory)
          .with("expected", graph.to_string())
          .with("actual", stamp->graph.to_string());
    }
    const auto applied = decode_applied_value(*stored_applied);
    if (!applied) return with_directory(applied.error(), directory);
    BRAID_TRY(check_covered(applied->position));
    return *applied;
  }
  /// After an exception, RocksDB would block all later writes.
  rocksdb::Status write(rocksdb::WriteBatch& batch) const noexcept {
    return db->Write(without_log(), &batch);
  }
  rocksdb::Status flush() const { return db->Flush(rocksdb::FlushOptions()); }
  Status copy_live_file(env::FileSystem& files, std::string_view name, std::string_view to,
                        std::uint64_t end) const {
    const std::string path = env::join(directory, name);
    BRAID_TRY(check_file_to_copy(files, path));
    const Status copied = env::copy_file(files, path, env::join(to, name), end);
    if (copied || copied.error().code() != ErrorCode::not_found) return copied;
    const std::string* const missing = copied.error().detail("file");
    if (missing == nullptr || *missing != path) return copied;
    return error(rocksdb::Status::Corruption("a file is missing", name));
  }
  // Not by rocksdb::Checkpoint: it asks for the log's files, of which there are none, and in 7.8
  // can then wait for ever for a reader that tidies up (facebook/rocksdb#14069).
  // Requires: deletions are disabled. Resuming after a failed write enables them again: a file that
  // goes then is taken for lost, which costs the checkpoint and at worst a renewal of the state.
  Status copy_live_files(env::FileSystem& files, std::string_view to) const {
    std::vector<std::string> live;
    std::uint64_t manifest_bytes = 0;
    const rocksdb::Status status = db->GetLiveFiles(live, &manifest_bytes, false);
    if (!status.ok()) return error(status);
    std::string manifest;
    for (const std::string& path : live) {
      const std::string name = path.substr(path.rfind('/') + 1);
      if (name == kCurrentFile) continue;  // it may name a newer manifest by now
      const bool is_manifest = name.starts_with(kManifestPrefix);  // it grows on
      if (is_manifest) manifest = name;
      BRAID_TRY(copy_live_file(files, name, to, is_manifest ? manifest_bytes : UINT64_MAX));
    }
    BRAID_TRY(env::replace_file(files, env::join(to, kCurrentFile), manifest + "\n"));
    return files.sync_directory(env::parent_of(to));
  }
};

namespace {

enum class Cache : std::uint8_t { kFill, kLeaveAlone };

// An iterator over the keys with a prefix, from a key on, with what it borrows.
class PrefixIterator {
 public:
  PrefixIterator(rocksdb::DB& db, std::string_view from, std::string_view prefix, Cache cache)
      : begin_(range_begin(from, prefix)), end_(range_end(prefix)) {
    rocksdb::ReadOptions options;
    // There are none. Looking for them, RocksDB 7.8 drops a level whose next file cannot be read,
    // and reports success (facebook/rocksdb#11782).
    options.ignore_range_deletions = true;
    options.fill_cache = cache == Cache::kFill;
    if (end_) {
      end_slice_ = *end_;
      options.iterate_upper_bound = &end_slice_;
    }
    // The prefix filter may answer only where every key of the range has this very prefix.
    const bool one_version_group =
        begin_.size() == prefix.size() + kVersionSuffixBytes && is_version_prefix(prefix);
    options.total_order_seek = !one_version_group;
    options.prefix_same_as_start = one_version_group;
    iterator_.reset(db.NewIterator(options));
    iterator_->Seek(begin_);
  }
  PrefixIterator(const PrefixIterator&) = delete;
  PrefixIterator& operator=(const PrefixIterator&) = delete;

  bool valid() const { return iterator_->Valid(); }
  std::string_view key() const { return iterator_->key().ToStringView(); }
  std::string_view value() const { return iterator_->value().ToStringView(); }
  void next() { iterator_->Next(); }
  rocksdb::Status status() const { return iterator_->status(); }
  /// Goes on to the end, or until `visit` has had enough.
  rocksdb::Status visit_all(const EntryVisitor& visit) {
    for (; valid(); next()) {
      if (!visit(key(), value())) return rocksdb::Status::OK();
    }
    return status();
  }

 private:
  std::string begin_;
  std::optional<std::string> end_;
  rocksdb::Slice end_slice_;
  std::unique_ptr<rocksdb::Iterator> iterator_;
};

}  // namespace

Status validate(const RocksOptions& options) {
  if (options.write_buffer_bytes < kWriteBufferBytesMin) {
    return Error(ErrorCode::bad_request, "write_buffer_bytes is too small")
        .with("minimum", kWriteBufferBytesMin);
  }
  if (options.cache_bytes < kCacheBytesMin) {
    return Error(ErrorCode::bad_request, "cache_bytes is too small")
        .with("minimum", kCacheBytesMin);
  }
  if (options.open_files_max < kOpenFilesMin || options.open_files_max > INT32_MAX) {
    return Error(ErrorCode::bad_request, "open_files_max is out of bounds")
        .with("minimum", std::uint64_t{kOpenFilesMin});
  }
  return Unit{};
}

Result<std::unique_ptr<RocksState>> RocksState::create(env::Env& env, std::string_view directory,
                                                       const GraphId& graph,
                                                       const RocksOptions& options) {
  BRAID_TRY(validate(options));
  BRAID_TRY(env::ensure_directory(env.files, directory));
  BRAID_ASSIGN(const auto names, env.files.list(directory));
  if (!names.empty()) {
    return Error(ErrorCode::already_exists, "the directory is not empty")
        .with("directory", std::string(directory));
  }

  try_threads(env.workers);
  std::unique_ptr<Database> database;
  BRAID_TRY(env::with_room(env.files, [&]() -> Status {
    if (database != nullptr) {  // an earlier attempt found no room
      database.reset();
      BRAID_TRY(destroy(env, directory));
      BRAID_TRY(env::ensure_directory(env.files, directory));
    }
    database = std::make_unique<Database>(env.files, directory, options, Database::Access::kWrite);
    database->settings.create_if_missing = true;
    database->settings.error_if_exists = true;
    rocksdb::Status status = database->open();
    rocksdb::WriteBatch batch;
    if (status.ok()) status = batch.Put(kStampKey, stamp_value({.graph = graph}));
    if (status.ok()) status = batch.Put(kAppliedKey, applied_value({}));
    if (status.ok()) status = batch.Put(kCoveredKey, position_value({}));
    if (status.ok()) status = database->db->Write(without_log(), &batch);
    if (status.ok()) status = database->flush();
    return status.ok() ? Status(Unit{}) : database->error(status);
  }));
  auto state = std::make_unique<RocksState>(Token{}, env, std::move(database), Applied{});
  state->filter_.mark_complete();  // S12: nothing is there yet
  return state;
}

namespace {

// What a writer that died left half written. RocksDB looks for such files every few hours only.
Status remove_unfinished(env::FileSystem& files, std::string_view directory) {
  BRAID_ASSIGN(const auto names, files.list(directory));
  for (const std::string& name : names) {
    if (name.ends_with(".dbtmp")) BRAID_TRY(files.remove(env::join(directory, name)));
  }
  return Unit{};
}

}  // namespace

Result<std::unique_ptr<RocksState>> RocksState::open(env::Env& env, std::string_view directory,
                                                     const GraphId& graph,
                                                     const RocksOptions& options) {
  BRAID_TRY(validate(options));
  BRAID_TRY(check_state_directory(env.files, directory));
  BRAID_TRY(remove_unfinished(env.files, directory));
  try_threads(env.workers);
  auto database =
      std::make_unique<Database>(env.files, directory, options, Database::Access::kWrite);
  BRAID_TRY(env::with_room(env.files, [&database] {
    const rocksdb::Status status = database->open();
    return status.ok() ? Status(Unit{}) : database->error(status);
  }));
  BRAID_ASSIGN(const Applied applied, database->check_stamp(graph));
  auto state = std::make_unique<RocksState>(Token{}, env, std::move(database), applied);
  state->filter_job_ =
      env.workers.start("state-filter", [raw = state.get()] { return raw->fill_filter_step(); });
  state->filter_job_->wake();
  return state;
}

Result<std::unique_ptr<RocksState>> RocksState::open_read_only(env::Env& env,
                                                               std::string_view directory,
                                                               const GraphId& graph,
                                                               const RocksOptions& options) {
  BRAID_TRY(validate(options));
  BRAID_TRY(check_state_directory(env.files, directory));
  auto database =
      std::make_unique<Database>(env.files, directory, options, Database::Access::kRead);
  // Without a lock (S11), what the writer does meanwhile is met by trying again.
  for (int attempt = 1;; ++attempt) {
    const rocksdb::Status status = database->open();
    const Result<Applied> applied =
        status.ok() ? database->check_stamp(graph) : database->error(status);
    if (applied) return std::make_unique<RocksState>(Token{}, env, std::move(database), *applied);
    if (attempt == kReaderAttemptsMax) return applied.error();
  }
}

Status check_table_files(env::FileSystem& files, std::string_view directory) {
  const std::string path = files.system_path(directory);
  std::unique_ptr<rocksdb::DB> db;
  const rocksdb::Status status = open_database(db, [&](auto* opened) {
    return rocksdb::DB::OpenForReadOnly(reader_options({}), path, opened);
  });
  if (status.ok()) return Unit{};
  return error_of(status, directory, path);
}

Status RocksState::destroy(env::Env& env, std::string_view directory) {
  const auto names = list_state(env.files, directory);
  if (!names) {
    if (names.error().code() != ErrorCode::not_found) return names.error();
    // Nothing, or a file or a link that leads nowhere, in the directory's place.
    const Status removed = env.files.remove(directory);
    return removed || removed.error().code() == ErrorCode::not_found ? Status(Unit{}) : removed;
  }
  const auto remove = [&](std::string_view name) -> Status {
    const std::string path = env::join(directory, name);
    const auto info = env.files.stat(path);  // fails for a link that leads nowhere
    if (!info || !info->is_directory) return env.files.remove(path);
    BRAID_ASSIGN(const bool is_link, env.files.is_link(path));
    return is_link ? env.files.remove(path) : destroy(env, path);
  };
  // First the file without which the rest is no state: a crash in between leaves nothing that
  // opens.
  if (std::binary_search(names->begin(), names->end(), kCurrentFile)) {
    BRAID_TRY(remove(kCurrentFile));
    BRAID_TRY(env.files.sync_directory(directory));
  }
  for (const std::string& name : *names) {
    if (name != kCurrentFile) BRAID_TRY(remove(name));
  }
  return env.files.remove_directory(directory);
}

RocksState::RocksState(Token, env::Env& env, std::unique_ptr<Database> database,
                       const Applied& applied)
    : env_(env),
      database_(std::move(database)),
      filter_(database_->cache_bytes / 2),
      applied_(applied) {
  database_->memory =
      std::make_unique<RocksMemory>(*database_->db, block_cache_of(database_->settings));
}

RocksState::~RocksState() { static_cast<void>(close()); }

Applied RocksState::applied() const {
  const env::Lock lock(mutex_);
  return applied_;
}

Status RocksState::recover_from_failure() {
  {
    const env::Lock lock(mutex_);
    if (!failure_) return Unit{};
  }
  const rocksdb::Status status = database_->db->Resume();
  const env::Lock lock(mutex_);
  if (status.IsBusy()) return *failure_;  // RocksDB is waiting for room by itself
  if (!status.ok()) return remember(status);
  failure_.reset();
  return Unit{};
}

Error RocksState::remember(const rocksdb::Status& status) {
  failure_ = database_->error(status);
  return *failure_;
}

template <class Write>
Status RocksState::attempt(const Write& write) {
  BRAID_TRY(recover_from_failure());
  const rocksdb::Status status = write();
  if (status.ok()) return Unit{};
  const env::Lock lock(mutex_);
  return remember(status);
}

Status RocksState::apply(const std::vector<StateWrite>& writes, const Applied& applied) {
  BRAID_TRY(database_->require_writable());
  const Position before = this->applied().position;
  const bool is_bulk = applied == this->applied() && applied != kLoading && !writes.empty();
  BRAID_ASSERT(applied.position > before || is_bulk || applied == kLoading);  // S2
  rocksdb::WriteBatch batch;
  rocksdb::Status status;
  for (const StateWrite* write : in_key_order(writes)) {
    BRAID_ASSERT(!is_meta_key(write->key));                // S1
    if (is_filtered(write->key)) filter_.add(write->key);  // before it can be found (S12)
    status = write->value ? batch.Put(write->key, *write->value) : batch.Delete(write->key);
    if (!status.ok()) return database_->error(status);
  }
  charge_filter();
  database_->memory->measure();
  if (is_bulk || database_->follows_bulk) BRAID_TRY(database_->count_bulk_batches(batch, is_bulk));
  status = batch.Put(kAppliedKey, applied_value(applied));
  const Position added{applied.position.value - before.value};
  if (status.ok()) status = batch.Merge(kCoveredKey, position_value(added));  // S13
  rocksdb::SetPerfLevel(rocksdb::kDisable);  // of this thread: nobody reads what it would count
  if (!status.ok()) return database_->error(status);
  BRAID_TRY(env::with_room(database_->owner,
                           [&] { return attempt([&] { return database_->write(batch); }); }));
  const env::Lock lock(mutex_);
  applied_ = applied;
  database_->follows_bulk = is_bulk;
  return Unit{};
}

void RocksState::charge_filter() {  // S14
  if (filter_.memory_bytes() == charged_bytes_) return;
  const env::Lock lock(mutex_);  // the applier and the filter's job may come at once
  charged_bytes_ = filter_.memory_bytes();
  block_cache_of(database_->settings).SetCapacity(database_->cache_bytes - charged_bytes_);
}

std::uint64_t RocksState::cached_bytes() const {
  return block_cache_of(database_->settings).GetUsage() + filter_.memory_bytes();
}

Status RocksState::erase(const std::vector<std::string>& keys) {
  BRAID_TRY(database_->require_writable());
  rocksdb::WriteBatch batch;
  for (const std::string& key : keys) {
    BRAID_ASSERT(!is_meta_key(key));  // S1
    const rocksdb::Status status = batch.Delete(key);
    if (!status.ok()) return database_->error(status);
  }
  return env::with_room(database_->owner,
                        [&] { return attempt([&] { return database_->write(batch); }); });
}

env::NextStep RocksState::fill_filter_step() {
  constexpr std::size_t kEntriesAStep = 16'384;
  PrefixIterator iterator(*database_->db, filter_from_, "", Cache::kLeaveAlone);
  for (std::size_t i = 0; i < kEntriesAStep && iterator.valid(); ++i, iterator.next()) {
    if (is_filtered(iterator.key())) filter_.add(iterator.key());
  }
  charge_filter();
  if (iterator.valid() && !filter_.is_full()) {
    filter_from_ = iterator.key();
    return env::NextStep::now();
  }
  // A scan that failed proves nothing: the filter stays incomplete and is never asked.
  if (iterator.status().ok()) filter_.mark_complete();
  return env::NextStep::when_woken();
}

Result<std::optional<std::string>> RocksState::get(std::string_view key) const {
  if (filter_.is_complete() && is_filtered(key) && !filter_.may_contain_key(key)) {
    return std::optional<std::string>();
  }
  database_->memory->note_read();
  return database_->get(key);
}

Result<Found> RocksState::seek(std::string_view from, std::string_view prefix) const {
  if (filter_.is_complete() && is_version_prefix(prefix) && !filter_.may_contain_prefix(prefix)) {
    return Found();
  }
  database_->memory->note_read();
  const PrefixIterator iterator(*database_->db, from, prefix, Cache::kFill);
  if (iterator.valid()) {
    return Found({std::string(iterator.key()), std::string(iterator.value())});
  }
  if (!iterator.status().ok()) return database_->error(iterator.status());
  return Found();
}

Result<std::optional<std::string>> RocksState::key_before(std::string_view end,
                                                          std::string_view prefix) const {
  const std::string limit = range_limit(end, prefix);
  if (limit <= prefix) return std::optional<std::string>();
  const rocksdb::Slice lower(prefix);
  const rocksdb::Slice upper(limit);
  rocksdb::ReadOptions read;
  read.total_order_seek = true;
  read.ignore_range_deletions = true;  // see PrefixIterator
  read.iterate_lower_bound = &lower;
  read.iterate_upper_bound = &upper;
  const std::unique_ptr<rocksdb::Iterator> iterator(database_->db->NewIterator(read));
  iterator->SeekToLast();
  if (iterator->Valid()) return std::optional(iterator->key().ToString());
  if (!iterator->status().ok()) return database_->error(iterator->status());
  return std::optional<std::string>();
}

Status RocksState::scan(std::string_view from, std::string_view prefix,
                        const EntryVisitor& visit) const {
  database_->memory->note_read();
  const auto status = PrefixIterator(*database_->db, from, prefix, Cache::kFill).visit_all(visit);
  if (!status.ok()) return database_->error(status);
  return Unit{};
}

Status RocksState::scan_uncached(std::string_view from, std::string_view prefix,
                                 const EntryVisitor& visit) const {
  const auto status =
      PrefixIterator(*database_->db, from, prefix, Cache::kLeaveAlone).visit_all(visit);
  if (!status.ok()) return database_->error(status);
  return Unit{};
}

Status RocksState::flush() {
  BRAID_TRY(database_->require_writable());
  return env::with_room(database_->owner,
                        [this] { return attempt([this] { return database_->flush(); }); });
}

Status RocksState::purge() {
  BRAID_TRY(flush());
  Status purged = env::with_room(
      database_->owner, [this] { return attempt([this] { return purge_files(*database_->db); }); });
  block_cache_of(database_->settings).EraseUnRefEntries();  // S14
  return purged;
}

Status RocksState::checkpoint(std::string_view directory) {
  BRAID_TRY(database_->require_writable());
  BRAID_TRY(flush());
  BRAID_TRY(env_.files.create_directory(directory));
  const rocksdb::Status kept = database_->db->DisableFileDeletions();
  BRAID_ASSERT(kept.ok());  // it only counts
  const Status copied = database_->copy_live_files(env_.files, directory);
  // It tells only of files that could not be removed; those go later.
  enable_file_deletions(*database_->db).PermitUncheckedError();
  if (!copied) static_cast<void>(destroy(env_, directory));
  return copied;
}

Status RocksState::close() {
  if (database_->db == nullptr) return Unit{};
  if (filter_job_ != nullptr) filter_job_->stop();
  database_->memory.reset();
  Status flushed = Unit{};
  // It makes no room, because the state may outlive its file system.
  if (database_->writable) flushed = attempt([this] { return database_->flush(); });
  const rocksdb::Status status = database_->db->Close();
  database_->db.reset();
  BRAID_TRY(std::move(flushed));
  if (!status.ok()) return database_->error(status);
  return Unit{};
}

}  // namespace braid::state
