// SPDX-License-Identifier: Apache-2.0
// Shows a shared graph as a directory. Files in `objects/`, `archive/`, `names/` and `projections/`
// are uploaded when they get their final name, and downloaded when they are opened, whole or in
// ranges. A finished checkpoint is uploaded too. All other paths are local.
// Threads: as FileSystem.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/env/caching_file_system.h"
#include "storage/remote/cache_copies.h"
#include "storage/remote/cache_space.h"
#include "storage/remote/remote_files.h"
#include "storage/remote/shared_log.h"

namespace braid::shared {

/// What the open graph knows about its files. Threads: any; a call may read files.
class FileUsers {
 public:
  virtual ~FileUsers() = default;
  /// Whether retained data is in this file, or is indexed by it. Threads: one.
  using IsNeeded = std::function<Result<bool>(const std::string& name)>;
  /// The result answers for the graph as it is at its first call, and holds that snapshot.
  virtual IsNeeded needed_files() = 0;
  /// Whether a cleanup may have deleted this file while a read of this handle was in progress.
  virtual bool may_be_reclaimed(const std::string& name) = 0;
  /// Grows with each truncation and erasure; 0 before the first.
  virtual std::uint64_t generation() = 0;
  /// Whether this handle still has a snapshot or log entries from before that generation.
  virtual bool has_older_data(std::uint64_t generation) = 0;
};

class SharedFiles final : public env::CachingFileSystem {
 public:
  /// `log` is used only while the graph is open.
  SharedFiles(const env::Env& env, std::string root, store::ObjectStore& objects, SharedLog& log,
              CacheSpace& space, bool is_writer, std::uint64_t cache_bytes_max);
  /// Removes the copies of actor names, which can be erased while the cache is idle.
  ~SharedFiles() override;
  SharedFiles(const SharedFiles&) = delete;
  SharedFiles& operator=(const SharedFiles&) = delete;

  Result<std::unique_ptr<env::File>> open(std::string_view path, env::OpenMode mode) override;
  Result<std::shared_ptr<const env::MappedFile>> map(std::string_view path) override;
  Result<std::vector<std::string>> list(std::string_view directory) override;
  Result<env::FileInfo> stat(std::string_view path) override;
  Status create_directory(std::string_view path) override {
    return with_room([&] { return local_.create_directory(path); });
  }
  Status remove(std::string_view path) override;
  Status remove_directory(std::string_view path) override;
  Status rename(std::string_view from, std::string_view to) override;
  Status sync_directory(std::string_view path) override;
  Result<std::unique_ptr<env::FileLock>> try_lock(std::string_view path,
                                                  std::string_view holder) override {
    return local_.try_lock(path, holder);
  }
  Result<std::unique_ptr<env::FileLock>> try_share(std::string_view path,
                                                   env::Sharing sharing) override {
    return local_.try_share(path, sharing);
  }
  Result<std::string> canonical(std::string_view path) override { return local_.canonical(path); }
  Result<bool> is_link(std::string_view path) override { return local_.is_link(path); }
  Status check_place() const override { return is_writer_ ? log_.check_lease() : Status(Unit{}); }
  bool is_reusable(std::string_view path) override;

  Result<std::shared_ptr<const env::MappedFile>> map_expected(
      const env::ExpectedFile& file) override;
  Result<env::RemovedFiles> remove_all(std::span<const std::string> paths) override;
  Status with_room(const std::function<Status()>& write) override {
    return space_.with_room(write);
  }

  // partial_files.cc
  Result<std::shared_ptr<const env::MappedFile>> map_partly(
      std::string_view path, const env::ExpectedFile* expected) override;

  // stored_copies.cc
  Result<std::vector<env::DamagedFile>> check_stored(std::span<const env::ExpectedFile> files,
                                                     env::Recheck recheck) override;
  Status repair(const env::ExpectedFile& file) override;

  // cache_eviction.cc
  /// Call it once, when the graph is open. Until then nothing is pruned.
  void set_users(std::unique_ptr<FileUsers> users);
  std::shared_ptr<const void> pause_eviction() override;
  void prune() override;
  /// As prune(), but only once a second unless the generation has changed.
  void prune_if_due();
  /// Removes the copies of indexes and actor names, so that the next reads come from the back end.
  void drop_derived_copies();
  /// CacheSpace::Evictors::copies.
  bool evict_for_room();

 private:
  struct Download {
    std::uint64_t size_bytes = 0;
    CacheCopies::Checksum sum;
  };

  /// The path within the graph, if the file belongs in the object store.
  std::optional<std::string> name_of(std::string_view path) const;
  env::Mutex& mutex_of(const std::string& name);
  /// Whether the cached copy is current and intact. `expected` may be null, here and below.
  bool is_usable(const std::string& name, const env::ExpectedFile* expected);
  /// Calls `read` with the path of a usable local copy, if the back end or the cache has one.
  template <class Read>
  auto read_copy(const std::string& name, const env::ExpectedFile* expected, const Read& read)
      -> decltype(read(name));
  /// The same, followed by the steps that must not hold the file's mutex.
  template <class Read>
  auto with_copy(const std::string& name, const env::ExpectedFile* expected, const Read& read)
      -> decltype(read(name));
  /// Reads the stored file, into `to` unless that is null. `not_found` if it is absent.
  Result<Download> download(const std::string& name, const env::ExpectedFile* expected,
                            env::File* to);
  /// Replaces the cached copy, but only after a whole download. Requires: mutex_of(name).
  Result<Download> fetch(const std::string& name, const env::ExpectedFile* expected);
  /// Gives `not_found` its cause, if a cleanup has deleted the file under this reader.
  Error explained(const std::string& name, const Error& error);
  Status write_format_file();
  Status make_folders(const std::string& path);

  /// `not_found` if the file is absent.
  Result<store::ObjectRange> download_range(const std::string& name, std::uint64_t offset,
                                            std::uint64_t size);
  PartialCopy::Origin origin_of(const std::string& name, const env::ExpectedFile* expected);
  /// Null if the file must be downloaded whole.
  Result<std::shared_ptr<PartialCopy>> open_partial(const std::string& name,
                                                    const env::ExpectedFile* expected);

  /// `corrupt` unless the stored copy is intact. With `fills_cache` it also replaces a damaged
  /// cached copy, and adds one if the cache has room.
  Status read_stored(const env::ExpectedFile& file, bool fills_cache);
  /// An intact copy in any of this machine's cache directories, which is then marked; or null.
  std::shared_ptr<const env::MappedFile> keep_cached_copy(const env::ExpectedFile& file);
  /// This machine's cache directories for the graph, each with a final '/'.
  std::vector<std::string> cache_roots();

  /// Brings the cache within its limit, but keeps what may be the last copy of a needed file.
  void evict();
  /// The part of that which sends no request and reads no file, for use in the middle of a read.
  void evict_partial_copies();
  /// Returns whether it has evicted any. Without `is_needed`, every file counts as needed.
  bool evict_copies(const FileSizes& victims, const FileUsers::IsNeeded& is_needed);
  Result<FileSizes> stored_sizes(const std::vector<std::string>& names);
  /// Returns whether it could tell for each copy if it is needed.
  bool drop_unneeded(CacheCopies& copies);
  void prune_idle(const std::string& root, std::uint64_t generation);

  env::FileSystem& local_;
  const env::Clock& clock_;
  const std::string root_;
  store::ObjectStore& objects_;
  SharedLog& log_;
  CacheSpace& space_;
  const bool is_writer_;
  RemoteFiles remote_;
  CacheCopies copies_;
  env::Workers& workers_;
  std::unique_ptr<FileUsers> owned_users_;
  std::atomic<FileUsers*> users_{nullptr};
  /// By the hash of a name, so that a file is downloaded once.
  std::array<env::Mutex, 1024> file_mutexes_;
  /// Set once the back end has answered a range with a whole object.
  std::atomic<bool> ignores_ranges_{false};
  /// Lets a partial copy, which may outlive this object, tell that the graph is closed.
  const std::shared_ptr<SharedFiles> self_{this, [](SharedFiles* /*unowned*/) {}};
  /// An eviction pauses the others.
  std::atomic<int> eviction_pauses_{0};
  std::atomic<std::int64_t> prune_at_ns_{0};
  std::atomic<std::uint64_t> seen_generation_{0};
  env::Mutex prune_mutex_;  // held while the cache is pruned
  env::Mutex mutex_;
  std::uint32_t written_format_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::shared
